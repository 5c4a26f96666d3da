package io.levee.leveldb.tools.repair;

import io.levee.engine.KeyRange;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.SettledRecord;
import io.levee.leveldb.key.SubscriptionRecord;
import io.levee.leveldb.tools.repair.context.LossCount;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.leveldb.tools.repair.context.TargetWriter;
import io.levee.store.NameResolver;
import io.levee.store.RepairReport.Entry;
import io.levee.store.RepairReport.Kind;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** One durable subscription: what it has settled, and which copied messages it waits for. */
final class SubscriptionState {

  final int id;

  /** Empty for a subscription that replaces a lost one. */
  final Optional<SubscriptionRecord> old;

  private final NavigableMap<Long, Long> ranges = new TreeMap<>();
  private final LossCount pending = new LossCount();
  private final boolean recordCurrent;
  private final boolean rangesComplete;
  private long settledThrough;
  private long pendingBytes;

  SubscriptionState(int topicId, int id, Optional<SubscriptionRecord> old, SourceRecords source) {
    this.id = id;
    this.old = old;
    settledThrough = old.map(SubscriptionRecord::settledThrough).orElse(0L);
    recordCurrent = old.isPresent() && !source.isUncertain(Keys.subscription(topicId, id));
    KeyRange keys = KeyShapes.ofConsumer(KeyFamily.SETTLED, topicId, id);
    long damaged =
        source.scan(
            keys,
            SettledRecord::fromBytes,
            (key, range, stored) -> addRange(Keys.firstOfSettled(key), range.last()));
    rangesComplete = damaged == 0 && !source.isUncertain(keys);
  }

  /** An outdated range is still true, but may overlap others. Ranges arrive in order. */
  private void addRange(long first, long last) {
    Map.Entry<Long, Long> previous = ranges.lastEntry();
    if (first <= settledThrough + 1) {
      settledThrough = Math.max(settledThrough, last);
    } else if (previous != null && first <= previous.getValue() + 1) {
      ranges.put(previous.getKey(), Math.max(previous.getValue(), last));
    } else {
      ranges.put(first, last);
    }
  }

  long highestSettled() {
    return ranges.isEmpty() ? settledThrough : ranges.lastEntry().getValue();
  }

  boolean waitsFor(long sequence) {
    if (sequence <= settledThrough) {
      return false;
    }
    Map.Entry<Long, Long> range = ranges.floorEntry(sequence);
    return range == null || sequence > range.getValue();
  }

  void addPending(long count, long bytes, boolean doubtful) {
    pending.add(count, doubtful);
    pendingBytes += bytes;
  }

  void write(int topicId, NameResolver.Subscriber who, CountersRecord topic, TargetWriter target) {
    SubscriptionRecord record =
        new SubscriptionRecord(
            who.name(),
            who.data(),
            settledThrough,
            topic.addedCount() - pending.saved(),
            topic.addedBytes() - pendingBytes);
    target.put(Keys.subscription(topicId, id), record::toBytes);
    ranges.forEach((first, last) ->
        target.put(Keys.settled(topicId, id, first), new SettledRecord(last)::toBytes));
  }

  /** The outcome, given that of the topic and its counters if they are current. */
  Entry outcome(String name, Entry topic, Optional<CountersRecord> counters) {
    long saved = pending.saved();
    boolean topicWhole = topic.exact() && topic.lost() == 0;
    if (old.isEmpty()) {
      pending.note(
          "It replaces a lost subscription and keeps the topic's messages. Consume or export them,"
              + " then remove it, or the topic will grow without limit.");
    }
    if (!recordCurrent || counters.isEmpty()) {
      long again = recordCurrent && rangesComplete ? pending.doubtful() : saved;
      return new Entry(Kind.SUBSCRIPTION, name, saved, 0, topicWhole, again, pending.notes());
    }
    long recorded = counters.get().addedCount() - old.get().settledCount();
    long again = Math.max(pending.doubtful(), saved - recorded);
    if (!rangesComplete) {
      // Each lost message can hide one lost acknowledgement.
      again = topic.exact() ? Math.min(saved, Math.max(0, saved - recorded + topic.lost())) : saved;
    }
    long lost = Math.max(0, recorded - saved);
    return new Entry(
        Kind.SUBSCRIPTION, name, saved, lost, topicWhole || again == 0, again, pending.notes());
  }
}
