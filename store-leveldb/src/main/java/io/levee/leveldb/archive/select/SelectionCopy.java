package io.levee.leveldb.archive.select;

import io.levee.engine.Engine;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.archive.read.CommitRange;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Seal;
import io.levee.store.ProgressListener;
import java.time.Instant;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Writes the selected ones of the messages that a {@link RangeRecorder} kept, as a store's keys.
 */
final class SelectionCopy {

  final MessageQuery query;
  final Engine source;
  final BiConsumer<byte[], byte[]> target;

  private final long olderSinceMillis;
  private final ProgressListener progress;
  private long visited;

  SelectionCopy(
      MessageQuery query,
      CommitRange range,
      Engine source,
      BiConsumer<byte[], byte[]> target,
      ProgressListener progress) {
    this.query = query;
    this.source = source;
    this.target = target;
    this.progress = progress;
    olderSinceMillis =
        range.startsAtBase()
            ? query.since().flatMap(RestorePoint::time).map(Instant::toEpochMilli).orElse(0L)
            : Long.MAX_VALUE;
  }

  void write(RangeRecorder recorded) {
    unchanged(Keys.store(FormatRecord.NAME));
    unchanged(Keys.store(HeadRecord.NAME));
    recorded.destinations.values().stream()
        .collect(Collectors.groupingBy(history -> history.destination))
        .values()
        .forEach(same -> new DestinationCopy(this, same.get(0).record.id()).write(same));
    recorded.logs.entrySet().stream()
        .collect(Collectors.groupingBy(log -> log.getValue().first().name()))
        .forEach((name, same) -> new LogTopicCopy(this, same.get(0).getKey()).write(name, same));
  }

  /** Whether a message from before the range is selected by its arrival. */
  boolean takesOlder(long arrivedAtMillis) {
    return arrivedAtMillis >= olderSinceMillis;
  }

  void unchanged(byte[] key) {
    target.accept(
        key, source.get(key).orElseThrow(() -> Seal.corrupt(key, "the archive lacks it")));
  }

  void step() {
    progress.progress("Selecting messages", ++visited, 0);
  }
}
