package io.levee.leveldb.tools.repair;

import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.ProducerRecord;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.store.Bytes;
import java.util.HashMap;
import java.util.Map;

/**
 * Rebuilds the producer table from the identity index of the new store. The store skips the
 * duplicate check above a producer's last sequence number, so that must not be too low.
 */
final class ProducerRebuilder {

  private final Rebuild rebuild;
  private final Map<Bytes, ProducerRecord> producers = new HashMap<>();

  ProducerRebuilder(Rebuild rebuild) {
    this.rebuild = rebuild;
  }

  /** Reads the table and the index. Returns how many identities each destination id has. */
  Map<Integer, Long> load() {
    Map<Integer, Long> identities = new HashMap<>();
    rebuild
        .source()
        .scan(
            Keys.family(KeyFamily.PRODUCER),
            ProducerRecord::fromBytes,
            (key, record, stored) -> {
              producers.put(Bytes.wrap(key), record);
              rebuild.head().sawCommit(record.commitNumber());
            });
    rebuild.target().flush();
    long[] visited = {0};
    rebuild
        .target()
        .forEachKey(
            Keys.family(KeyFamily.IDENTITY),
            key -> {
              identities.merge(Keys.destinationOfIdentity(key), 1L, Long::sum);
              advance(key);
              rebuild.progress().progress("Rebuilding the producer table", ++visited[0], 0);
            });
    return identities;
  }

  void write() {
    producers.forEach((key, record) -> rebuild.target().put(key.toArray(), record::toBytes));
  }

  /** Notes an identity that the new store has. */
  void advance(byte[] identityKey) {
    Bytes producer = Bytes.wrap(KeyShapes.producerOfIdentity(identityKey));
    long sequence = KeyShapes.sequenceOfIdentity(identityKey);
    ProducerRecord known = producers.get(producer);
    if (known == null) {
      if (rebuild.head().hadEvictedProducers() || producers.size() >= Rebuild.MAX_PRODUCERS) {
        rebuild.head().noteUnknownProducer();
      } else {
        producers.put(producer, new ProducerRecord(sequence, 0, true));
      }
    } else if (known.complete() && sequence > known.lastSequence()) {
      producers.put(producer, new ProducerRecord(sequence, known.commitNumber(), true));
    }
  }
}
