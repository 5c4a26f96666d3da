package io.levee.leveldb.archive.select;

import io.levee.leveldb.archive.read.CommitRange;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.DestinationRecord;
import io.levee.leveldb.key.EditMark;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.SubscriptionRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * Replays a range into a store that keeps every message which existed during it, without the chunks
 * of its body. Within the range a delete is not applied, and at most becomes a {@linkplain
 * RemovalMarks mark}. The heap holds only the metadata of destinations and log topics.
 */
final class RangeRecorder {

  /** The wanted ones, by id and thus in the order of their creation. */
  final Map<Integer, DestinationHistory> destinations = new TreeMap<>();

  final Map<Integer, LogTopicDiff> logs = new TreeMap<>();

  /** What the wanted edit removed. Without one, what purges took from consumers. */
  final EditedKeys edited = new EditedKeys();

  /** The names of the wanted topics' subscriptions by id. */
  final Map<Integer, Bytes> subscriptions = new HashMap<>();

  final boolean takesJobs;

  /** The labels of the purged messages that are left out because consumers had them. */
  final Set<Long> dispatched = new TreeSet<>();

  private final MessageQuery query;
  private final CommitRange range;

  // A message can precede the name of its destination, so only ids known as unwanted are skipped.
  private final BitSet otherDestinations = new BitSet();
  private final BitSet otherLogs = new BitSet();

  // Take effect at the end of a commit, because its keys come in any order.
  private final Map<Destination, DestinationRecord> declared = new HashMap<>();
  private final Map<Integer, CountersRecord> counters = new HashMap<>();
  private final Map<Integer, TopicRecord> topics = new HashMap<>();

  private BiConsumer<byte[], byte[]> target;
  private long timeMillis;

  RangeRecorder(MessageQuery query, CommitRange range) {
    this.query = query;
    this.range = range;
    takesJobs = query.ofEdit() && query.addresses().test(MessageQuery.JOBS);
  }

  void writeTo(BiConsumer<byte[], byte[]> changes) {
    target = changes;
    range.forEachEarlierChange(this::earlierChange);
    declared.forEach((name, record) ->
        destinations.put(
            record.id(), new DestinationHistory(name, record, counters.get(record.id()))));
    topics.values().removeIf(TopicRecord::removed);
    topics.forEach((id, topic) -> logs.put(id, new LogTopicDiff(topic, topic)));
    clearMetadata();
    range.forEachCommit(
        commit -> {
          endCommit();
          timeMillis = commit.timeMillis();
        },
        this::change);
    endCommit();
  }

  private void earlierChange(byte[] key, byte[] value) {
    KeyFamily family = KeyFamily.of(key).orElse(null);
    if (family == KeyFamily.STORE) {
      target.accept(key, value);
    } else if (isWantedMessage(family, key)) {
      if (query.removed() || range.startsAtBase()) {
        target.accept(key, value);
      }
    } else if (value != null) {
      noteMetadata(family, key, value);
    } else if (family == KeyFamily.DESTINATION) {
      declared.remove(Keys.destinationOf(key));
    } else if (family == KeyFamily.COUNTERS) {
      counters.remove(Keys.idOf(key));
    } else if (family == KeyFamily.TOPIC) {
      topics.remove(Keys.idOf(key));
    }
  }

  private void change(byte[] key, byte[] value) {
    KeyFamily family = KeyFamily.of(key).orElse(null);
    if (family == KeyFamily.STORE) {
      EditMark.fromKey(key).ifPresent(this::note);
    } else if (!isWantedMessage(family, key)) {
      if (value != null) {
        noteMetadata(family, key, value);
      }
    } else if (family == KeyFamily.MESSAGE_PACK && isAppended(key)) {
      mark(key, value == null ? timeMillis : RemovalMarks.KEPT);
    } else if (value != null) {
      target.accept(key, value);
    } else if (query.ofEdit()) {
      if (family == KeyFamily.ENTRY || family == KeyFamily.DELAYED_ENTRY) {
        mark(key, timeMillis);
      }
    } else if (family == KeyFamily.ENTRY) {
      DestinationHistory history = destinations.get(Keys.idOf(key));
      if (history != null && history.delete(Keys.positionOf(key))) {
        mark(key, timeMillis);
      }
    }
  }

  private void note(EditMark mark) {
    if (mark.label() == query.edit()) {
      edited.note(mark, timeMillis, target);
    } else if (mark.isDispatched() && isWantedMessage(KeyFamily.ENTRY, mark.first().toArray())) {
      if (query.removed() && !query.ofEdit()) {
        dispatched.add(mark.label());
        edited.note(mark, timeMillis, target);
      } else if (mark.label() == EditMark.dispatched(query.edit())) {
        dispatched.add(mark.label());
      }
    }
  }

  /** Whether an earlier commit has appended the pack's last position. */
  private boolean isAppended(byte[] pack) {
    LogTopicDiff history = logs.get(Keys.idOf(pack));
    return history != null && Keys.lastOfPack(pack) <= history.last().last();
  }

  private void mark(byte[] key, long millis) {
    if (query.removed() && !edited.isAfterPurge()) {
      RemovalMarks.put(target, key, millis);
    }
  }

  private boolean isWantedMessage(KeyFamily family, byte[] key) {
    if (family == KeyFamily.MESSAGE_PACK) {
      return Keys.lastOfPack(key) != Keys.FENCE && !otherLogs.get(Keys.idOf(key));
    }
    if (family == KeyFamily.DELAYED) {
      return query.ofEdit() && !otherLogs.get(Keys.idOf(key));
    }
    if (family == KeyFamily.ITEM || family == KeyFamily.COLLECTION) {
      return takesJobs;
    }
    return ((family == KeyFamily.ENTRY && Keys.sequenceOf(key) != Keys.FENCE)
            || (family == KeyFamily.DELAYED_ENTRY && query.ofEdit())
            || family == KeyFamily.REDELIVERY
            || family == KeyFamily.DEAD_LETTER)
        && !otherDestinations.get(Keys.idOf(key));
  }

  private void noteMetadata(KeyFamily family, byte[] key, byte[] value) {
    if (family == KeyFamily.DESTINATION) {
      Destination destination = Keys.destinationOf(key);
      DestinationRecord record = DestinationRecord.fromBytes(key, value);
      if (query.addresses().test(destination.toString())) {
        declared.put(destination, record);
      } else {
        otherDestinations.set(record.id());
      }
    } else if (family == KeyFamily.COUNTERS && !otherDestinations.get(Keys.idOf(key))) {
      counters.put(Keys.idOf(key), CountersRecord.fromBytes(key, value));
    } else if (family == KeyFamily.SUBSCRIPTION && !otherDestinations.get(Keys.idOf(key))) {
      subscriptions.computeIfAbsent(
          Keys.subscriptionOf(key), id -> SubscriptionRecord.fromBytes(key, value).name());
    } else if (family == KeyFamily.TOPIC && !otherLogs.get(Keys.idOf(key))) {
      TopicRecord topic = TopicRecord.fromBytes(key, value);
      if (logs.containsKey(Keys.idOf(key))
          || query.addresses().test(MessageQuery.LOG + topic.name())) {
        topics.put(Keys.idOf(key), topic);
      } else {
        otherLogs.set(Keys.idOf(key));
      }
    }
  }

  private void endCommit() {
    edited.endCommit();
    declared.forEach((name, record) ->
        destinations.putIfAbsent(
            record.id(), new DestinationHistory(name, record, CountersRecord.NONE)));
    counters.forEach((id, now) -> {
      if (destinations.containsKey(id)) {
        destinations.get(id).commit(now, timeMillis);
      }
    });
    topics.forEach((id, now) -> {
      if (logs.containsKey(id)) {
        logs.put(id, new LogTopicDiff(logs.get(id).first(), now));
      } else if (!now.removed()) {
        logs.put(id, new LogTopicDiff(TopicRecord.empty(now.name(), now.options(), 0), now));
      }
    });
    clearMetadata();
  }

  private void clearMetadata() {
    declared.clear();
    counters.clear();
    topics.clear();
  }
}
