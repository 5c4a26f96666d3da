package io.levee.leveldb.archive.select;

import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.read.CommitRange;
import io.levee.leveldb.key.CollectionRecord;
import io.levee.leveldb.key.Compacted;
import io.levee.leveldb.key.DelayedRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.MessagePack;
import io.levee.leveldb.key.PackedMessages;
import io.levee.leveldb.key.ScheduleRecord;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.key.TopicRecord;
import io.levee.store.Bytes;
import io.levee.store.ProgressListener;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicOptions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Writes the selected ones of the messages that a {@link RangeRecorder} kept, as a store's keys.
 */
final class SelectionCopy {

  final MessageQuery query;
  final Engine source;
  final BiConsumer<byte[], byte[]> target;

  final EditedKeys edited;

  private final RangeRecorder recorded;
  private final LongStream.Builder bodies = LongStream.builder();
  private final long olderSinceMillis;
  private final ProgressListener progress;
  private long visited;

  SelectionCopy(
      MessageQuery query,
      CommitRange range,
      RangeRecorder recorded,
      Engine source,
      BiConsumer<byte[], byte[]> target,
      ProgressListener progress) {
    this.query = query;
    this.recorded = recorded;
    edited = recorded.edited;
    this.source = source;
    this.target = target;
    this.progress = progress;
    olderSinceMillis =
        range.startsAtBase()
            ? query.since().flatMap(RestorePoint::time).map(Instant::toEpochMilli).orElse(0L)
            : Long.MAX_VALUE;
  }

  /** Returns the sorted ids of the bodies whose chunks are still to be copied. */
  long[] write() {
    unchanged(Keys.store(FormatRecord.NAME));
    unchanged(Keys.store(HeadRecord.NAME));
    recorded.destinations.values().stream()
        .collect(Collectors.groupingBy(history -> history.destination))
        .values()
        .forEach(same -> new DestinationCopy(this, same.get(0).record.id()).write(same));
    recorded.logs.entrySet().stream()
        .collect(Collectors.groupingBy(log -> log.getValue().first().name()))
        .forEach((name, same) -> new LogTopicCopy(this, same.get(0).getKey()).write(name, same));
    source.scan(
        Keys.family(KeyFamily.COLLECTION),
        (key, value) -> {
          copyJobs(key, CollectionRecord.fromBytes(key, value));
          return true;
        });
    return bodies.build().sorted().toArray();
  }

  private void copyJobs(byte[] name, CollectionRecord scheduler) {
    long[] items = {0};
    forEachEdited(
        Keys.items(Keys.idOf(name), Bytes.EMPTY, Bytes.EMPTY),
        (key, value) -> {
          target.accept(key, value);
          items[0]++;
        });
    if (items[0] > 0) { // a scheduler's count includes one item that belongs to no job
      target.accept(
          name,
          CollectionRecord.empty(scheduler.name(), scheduler.createdAtMillis())
              .with(items[0] + 1, 0)
              .toBytes(name));
    }
  }

  /** Visits the keys of {@code range} that the query's edit removed. */
  void forEachEdited(KeyRange range, BiConsumer<byte[], byte[]> visitor) {
    source.scan(
        range,
        (key, value) -> {
          step();
          if (edited.removedAt(source, key).isPresent()) {
            visitor.accept(key, value);
          }
          return true;
        });
  }

  void needBody(EntryRecord entry) {
    if (entry.chunkCount() > 0) {
      bodies.add(entry.contentId());
    }
  }

  /** Whether a message from before the range is selected by its arrival. */
  boolean takesOlder(long arrivedAtMillis) {
    return arrivedAtMillis >= olderSinceMillis;
  }

  private void unchanged(byte[] key) {
    target.accept(
        key, source.get(key).orElseThrow(() -> Seal.corrupt(key, "the archive lacks it")));
  }

  void step() {
    progress.progress("Selecting messages", ++visited, 0);
  }

  /**
   * Copies the selected messages of one log topic, each into a pack of its own, as in a compacted
   * topic. Positions are kept as {@link DestinationCopy} keeps them.
   */
  private static final class LogTopicCopy {

    private final SelectionCopy copy;
    private final int id;
    private long first = 1;
    private long last;
    private long count;
    private long bytes;
    private ScheduleRecord schedule = ScheduleRecord.NONE;

    LogTopicCopy(SelectionCopy copy, int id) {
      this.copy = copy;
      this.id = id;
    }

    /** Writes the histories of one name, by id and oldest first, as one topic without retention. */
    void write(String name, List<Map.Entry<Integer, LogTopicDiff>> histories) {
      for (Map.Entry<Integer, LogTopicDiff> each : histories) {
        long shift = last;
        copy.forEachEdited(Keys.delayedFrom(each.getKey(), Due.FIRST), this::addDelayed);
        long from = each.getValue().first().first();
        copy.source.scan(
            Keys.packs(each.getKey(), from, Long.MAX_VALUE),
            (key, value) -> {
              MessagePack.fromBytes(key, value)
                  .read(
                      from,
                      message -> {
                        copy.step();
                        if (isSelected(each.getValue(), key, message)) {
                          add(message, message.position() + shift);
                        }
                        return true;
                      });
              return true;
            });
      }
      if (schedule.count() > 0) {
        copy.target.accept(Keys.schedule(id), schedule.toBytes(Keys.schedule(id)));
      }
      long skipped = last - first + 1 - count;
      Compacted sparse = new Compacted(last, last + 1, first, last - count, skipped, 0);
      TopicRecord topic =
          new TopicRecord(
              false, name, 0, TopicOptions.KEEP_ALL, first, last, 0, bytes, first, 0, sparse);
      copy.target.accept(Keys.topic(id), topic.toBytes(Keys.topic(id)));
    }

    private boolean isSelected(LogTopicDiff history, byte[] pack, StoredTopicMessage message) {
      long position = message.position();
      if (!copy.query.removed()) {
        return position > history.first().last() || copy.takesOlder(message.appendedAtMillis());
      }

      byte[] own = Keys.pack(Keys.idOf(pack), position);
      if (!copy.query.ofEdit() && position < history.last().first()) {
        return true;
      }
      // Compaction deletes or rewrites the whole pack, and gives each survivor a pack of its own.
      boolean compacted =
          RemovalMarks.get(copy.source, pack).isPresent()
              && !RemovalMarks.get(copy.source, own).equals(Optional.of(RemovalMarks.KEPT));
      return copy.query.ofEdit() ? copy.edited.isInPurge(own) && !compacted : compacted;
    }

    private void addDelayed(byte[] from, byte[] value) {
      byte[] to = Keys.delayed(id, Keys.dueOf(from));
      PackedMessages pack =
          PackedMessages.of(List.of(DelayedRecord.fromBytes(from, value).message())).get(0);
      copy.target.accept(to, DelayedRecord.toBytes(to, pack));
      schedule = schedule.with(Keys.dueOf(from), pack.bytes());
    }

    private void add(StoredTopicMessage message, long position) {
      byte[] key = Keys.pack(id, position);
      PackedMessages pack = PackedMessages.of(List.of(message.message())).get(0);
      copy.target.accept(key, pack.toBytes(key, message.appendedAtMillis(), bytes));
      first = count == 0 ? position : first;
      last = position;
      count++;
      bytes += pack.bytes();
    }
  }
}
