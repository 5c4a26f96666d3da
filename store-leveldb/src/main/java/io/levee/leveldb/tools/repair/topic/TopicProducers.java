package io.levee.leveldb.tools.repair.topic;

import io.levee.engine.KeyRange;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.TopicProducerRecord;
import io.levee.leveldb.key.TopicProducerRecord.Run;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.leveldb.tools.repair.context.TargetWriter;
import io.levee.store.topic.ProducerSequence;
import java.util.HashMap;
import java.util.Map;

/** The producers of one log topic, brought up to date with its copied messages. */
final class TopicProducers {

  private final PackLayout layout;
  private final Map<String, TopicProducerRecord> byName = new HashMap<>();

  /** Without damage, a producer that has no record was evicted and stays so. */
  private final boolean recreates;

  TopicProducers(Rebuild rebuild, PackLayout layout) {
    this.layout = layout;
    KeyRange keys = KeyShapes.ownedBy(KeyFamily.TOPIC_PRODUCER, layout.id);
    long damaged =
        rebuild
            .source()
            .scan(
                keys,
                TopicProducerRecord::fromBytes,
                (key, record, stored) -> {
                  byName.put(Keys.nameOf(key), record);
                  layout.sawPosition(key, lastPosition(record));
                  rebuild.head().sawCommit(record.commitNumber());
                });
    byName.values().removeIf(record -> lastPosition(record) > layout.last());
    recreates = damaged > 0 || rebuild.source().isUncertain(keys);
  }

  private static long lastPosition(TopicProducerRecord record) {
    return record.position(record.lastSequence());
  }

  void advance(ProducerSequence sequence, long position) {
    TopicProducerRecord known = byName.get(sequence.producer());
    boolean behind =
        known == null
            ? recreates && byName.size() < Rebuild.MAX_PRODUCERS
            : lastPosition(known) < position;
    if (behind) {
      long commit = known == null ? 0 : known.commitNumber();
      byName.put(
          sequence.producer(),
          known != null && sequence.sequence() == known.lastSequence() + 1
              ? known.appended(commit, position, 1)
              : TopicProducerRecord.begin(commit, new Run(sequence.sequence(), position), 1));
    }
  }

  void write(TargetWriter target) {
    byName.forEach(
        (name, record) -> target.put(Keys.topicProducer(layout.id, name), record::toBytes));
  }
}
