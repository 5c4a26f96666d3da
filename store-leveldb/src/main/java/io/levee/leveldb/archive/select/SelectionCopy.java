package io.levee.leveldb.archive.select;

import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.read.CommitRange;
import io.levee.leveldb.key.CollectionRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Seal;
import io.levee.store.Bytes;
import io.levee.store.ProgressListener;
import java.time.Instant;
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
}
