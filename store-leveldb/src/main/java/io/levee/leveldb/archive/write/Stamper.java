package io.levee.leveldb.archive.write;

import io.levee.engine.Batch;
import io.levee.leveldb.commit.BatchStamps;
import io.levee.leveldb.key.TimelineRecord;
import io.levee.leveldb.key.TimelineRecord.Commit;
import io.levee.leveldb.key.TimelineRecord.Progress;
import io.levee.leveldb.key.TimelineRecord.Run;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Random;

/** Begins a run, and puts a {@link TimelineRecord} into each of its batches. */
final class Stamper implements BatchStamps {

  private final InstantSource clock;
  private final Run run;
  private final int writer;
  private final boolean continuesArchive;
  private final Commit start;
  private final ArchiveProgress progress;
  private volatile Commit latest;
  private volatile Progress written; // null if the store's record is missing or out of date

  /**
   * Continues the timeline of {@code stored}. If that is older than {@code commitNumber}, the store
   * has been written without its archive, and those commits become a gap.
   */
  Stamper(Optional<TimelineRecord> stored, long commitNumber, int writer, InstantSource clock) {
    this.writer = writer;
    this.clock = clock;
    Random random = new SecureRandom();
    Optional<TimelineRecord> past = stored.filter(last -> last.commit().number() <= commitNumber);
    Optional<TimelineRecord> current = past.filter(last -> last.commit().number() == commitNumber);
    start =
        current
            .map(TimelineRecord::commit)
            .orElseGet(() -> new Commit(commitNumber, now(), 0, random.nextInt()));
    int timeline = past.map(last -> last.run().timeline()).orElseGet(random::nextInt);
    run = new Run(timeline, commitNumber + 1, start.link(), random.nextInt());
    progress =
        new ArchiveProgress(
            past.map(TimelineRecord::progress)
                .orElseGet(() -> new Progress(commitNumber, now(), 0, false)));
    latest = start;
    continuesArchive = current.isPresent();
    written =
        current.filter(last -> last.writer() == writer).map(TimelineRecord::progress).orElse(null);
  }

  private long now() {
    return Math.max(0, clock.millis());
  }

  @Override
  public void stamp(Batch batch, long commitNumber) {
    int previous = latest.link();
    // The timer sets apart even two clones of one process.
    int link =
        (int) ((((previous ^ run.id()) + System.nanoTime()) * 0x9E37_79B9_7F4A_7C15L) >>> 32);
    latest = new Commit(commitNumber, now(), previous, link == previous ? link + 1 : link);
    put(batch, latest);
  }

  @Override
  public void restamp(Batch batch) {
    if (isOutOfDate()) {
      put(batch, latest.repeated());
    }
  }

  private void put(Batch batch, Commit commit) {
    Progress now = progress.current();
    batch.put(
        TimelineKey.BYTES, new TimelineRecord(run, commit, now, writer).toBytes(TimelineKey.BYTES));
    written = now;
  }

  /** Whether the archive has progressed since the last batch. */
  boolean isOutOfDate() {
    Progress last = written;
    Progress now = progress.current();
    return last == null || !last.equals(now.at(now.archivedCommit(), last.archivedAtMillis()));
  }

  /** Whether the last opening archived too, and on the same timeline. */
  boolean continuesArchive() {
    return continuesArchive;
  }

  Run run() {
    return run;
  }

  /** The last commit before this run. */
  Commit start() {
    return start;
  }

  /** The newest commit, which may be unconfirmed. */
  Commit latest() {
    return latest;
  }

  ArchiveProgress progress() {
    return progress;
  }
}
