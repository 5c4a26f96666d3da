package io.levee.leveldb.read;

import io.levee.engine.Engine;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.ProducerRecord;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import java.util.List;
import java.util.OptionalLong;

/** Reads the last sequence number stored for a producer of queue or JMS topic messages. */
public final class ProducerReader {

  private final StoreGateway gateway;
  private final Engine engine;

  public ProducerReader(StoreGateway gateway, Engine engine) {
    this.gateway = gateway;
    this.engine = engine;
  }

  public OptionalLong lastSequence(Bytes producer) {
    byte[] key = Keys.producer(producer);
    OptionalLong last =
        gateway.reading(() ->
            engine
                .get(key)
                .map(stored -> ProducerRecord.fromBytes(key, stored))
                .map(ProducerRecord::lastSequence)
                .map(OptionalLong::of)
                .orElse(OptionalLong.empty()));
    if (gateway.mayWait()) {
      // A write can be readable while its sync is still running, and could yet be lost. Wait for
      // it.
      gateway.execute(List.of(), CommitDurability.BUFFERED);
    }
    return last;
  }
}
