package io.levee.cli.admin;

import io.levee.engine.Engine;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.DeadLetterRecord;
import io.levee.leveldb.key.Keys;
import io.levee.store.DestinationInfo;
import io.levee.store.ProgressListener;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts the dead letters of a channel by origin. It scans their index, because the store's pages
 * read each message and skip those that an in-doubt branch holds.
 */
final class DeadLetterScan {

  private DeadLetterScan() {}

  static Map<String, Long> of(Engine engine, DestinationInfo channel, ProgressListener progress) {
    byte[] countersKey = Keys.counters(channel.id());
    CountersRecord counters =
        CountersRecord.fromBytes(countersKey, engine.get(countersKey).orElseThrow());
    long purgedBelow = counters.lanes().get(0).low();
    Map<String, Long> counts = new TreeMap<>();
    long[] counted = {0};
    engine.scan(
        Keys.deadLettersOf(channel.id(), 0),
        (key, value) -> {
          long sequence = Keys.sequenceOfDeadLetter(key);
          if (sequence != Keys.FENCE && sequence >= purgedBelow) {
            counts.merge(DeadLetterRecord.fromBytes(key, value).origin().toString(), 1L, Long::sum);
            progress.progress("Counting dead letters", ++counted[0], channel.messageCount());
          }
          return true;
        });
    return counts;
  }
}
