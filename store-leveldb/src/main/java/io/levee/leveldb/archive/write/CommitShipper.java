package io.levee.leveldb.archive.write;

import io.levee.engine.Batch;
import io.levee.leveldb.archive.files.ArchiveFile;
import io.levee.leveldb.archive.files.ArchiveFile.Kind;
import io.levee.leveldb.archive.files.CommitFile;
import io.levee.leveldb.archive.files.Layout;
import io.levee.leveldb.engine.ReplicaKey;
import io.levee.leveldb.engine.log.DamagedSegmentException;
import io.levee.leveldb.engine.log.LogFollower;
import io.levee.leveldb.engine.log.LogHistory.FreedSegmentException;
import io.levee.leveldb.engine.log.LogPosition;
import io.levee.leveldb.key.TimelineRecord;
import io.levee.leveldb.key.TimelineRecord.Commit;
import io.levee.leveldb.key.TimelineRecord.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Copies commits from the store's log into the archive. It begins after the last commit that the
 * store has recorded as archived, so it also copies what an earlier owner has left.
 */
final class CommitShipper {

  /** A file ends after the commit that takes it past this size. */
  private static final int FILE_BYTES = 32 << 20;

  private static final String PURPOSE = "commits";

  private static final String OVERRUN =
      "it fell further behind than the backlog limit or the store's free disk space allows";

  private final ArchivedStore store;
  private final ArchiveDisk disk;
  private final ArchiveProgress progress;

  /** At or before the record of the next commit. */
  private volatile LogPosition cursor;

  /** The newest commit at the last loss. The gap stays open until the archive has got that far. */
  private final AtomicLong lostThrough = new AtomicLong();

  private Path lastFile; // null before the first
  private boolean found;

  CommitShipper(ArchivedStore store, ArchiveDisk disk) {
    this.store = store;
    this.disk = disk;
    this.progress = store.progress;
    cursor = store.history.end().get();
    found = progress.archivedCommit() == store.stamper.start().number();
  }

  /** Whether the store has freed commits that were still to be copied. For any thread. */
  private boolean isOverrun() {
    return store.history.newestDropped().getAsLong() > cursor.segment();
  }

  /** Whether commits after the archived one are lost, which no listing shows. For any thread. */
  boolean hasLossAhead() {
    return isOverrun() || progress.archivedCommit() < lostThrough.get();
  }

  private void reportLoss(long through, String reason) {
    lostThrough.accumulateAndGet(through, Math::max);
    progress.doubt();
    store.reportGap(reason);
  }

  /** Reports the gap at once, because {@link #ship} may hang. For any thread. */
  void watch() {
    if (isOverrun()) {
      reportLoss(store.confirmedCommit(), OVERRUN);
    }
  }

  /** Archives every commit that was confirmed before the call, or records a gap. */
  void ship() throws IOException {
    long began = store.clock.millis();
    long target = store.syncedCommit();
    while (progress.archivedCommit() < target) {
      store.requireRunning();
      try {
        if (!found) {
          cursor = find(progress.archivedCommit());
          found = true;
        }
        shipFile(target);
      } catch (FreedSegmentException e) {
        if (!found) {
          throw e;
        }
        found = false; // the segment may have had nothing left to copy
      } catch (DamagedSegmentException e) {
        skipToNewest(e.getMessage());
      }
    }
    LogPosition end = store.history.end().get();
    if (store.stamper.latest().number() == progress.archivedCommit()) {
      cursor = end;
    }
    progress.archived(progress.archivedCommit(), began, 0);
  }

  /** The start of the newest segment that begins no later than the commit after {@code last}. */
  private LogPosition find(long last) throws IOException {
    LogPosition oldest = store.history.end().get();
    for (long segment = oldest.segment(); ; segment--) {
      Optional<LogPosition> start = store.history.startOf(segment);
      if (start.isEmpty() && segment == oldest.segment()) {
        // No gap: the store's new owner has the commits.
        throw new IOException("the store's newest segment is gone, as it is after a takeover");
      }
      if (start.isEmpty()) {
        return oldest;
      }
      oldest = start.get();
      try (LogFollower log = store.history.follow(oldest)) {
        Optional<TimelineRecord> first = next(log, 0, segment);
        if (first.filter(stamp -> stamp.commit().number() <= last + 1).isPresent()) {
          return oldest;
        }
      }
    }
  }

  /** Moves to the first commit after {@code last} that is in no later segment than the given. */
  private static Optional<TimelineRecord> next(LogFollower log, long last, long lastSegment)
      throws IOException {
    while (log.hasRecord() && log.position().segment() <= lastSegment) {
      Optional<TimelineRecord> stamp =
          log.leadingValue(TimelineKey.BYTES)
              .flatMap(TimelineKey::decode)
              .filter(record -> record.commit().isNew() && record.commit().number() > last);
      if (stamp.isPresent()) {
        return stamp;
      }
      log.skip();
    }
    return Optional.empty();
  }

  private void shipFile(long target) throws IOException {
    long archived = progress.archivedCommit();
    Optional<TimelineRecord> first;
    LogPosition position;
    try (LogFollower log = store.history.follow(cursor)) {
      first = next(log, archived, Long.MAX_VALUE);
      position = log.position();
    }
    if (first.isPresent() && first.get().commit().number() == archived + 1) {
      cursor = position;
      write(first.get(), target);
    } else {
      skipTo(first);
    }
  }

  private void write(TimelineRecord first, long target) throws IOException {
    try (ArchiveDisk.NewFile file = disk.create(PURPOSE)) {
      CommitFile.Writer writer = new CommitFile.Writer(file);
      Commit last = first.commit();
      LogPosition end;
      try (LogFollower log = store.history.follow(cursor)) {
        for (long number = last.number();
            number <= target && writer.size() < FILE_BYTES;
            number++) {
          Optional<TimelineRecord> stamp = next(log, number - 1, Long.MAX_VALUE);
          if (stamp.isEmpty()
              || stamp.get().commit().number() != number
              || !stamp.get().run().equals(first.run())
              || stamp.get().commit().timeMillis()
                  < last.timeMillis()) { // a name has the highest time
            break;
          }
          last = stamp.get().commit();
          writer.begin(last);
          log.read(new StoreKeys(writer));
        }
        end = log.position();
      }
      writer.finish();
      Path hour = Layout.ofHour(Layout.ofRun(disk.directory(), first.run()), last.timeMillis());
      Path name = hour.resolve(ArchiveFile.name(Kind.COMMITS, first.commit().number(), last));
      long bytes = file.install(name);
      if (lastFile != null && !Files.exists(lastFile)) {
        progress.distrust(); // unless the retention has deleted it, this is an older copy
      }
      lastFile = name;
      cursor = end;
      if (first.commit().number() == store.stamper.run().firstCommit()) {
        progress.doubt(); // a copy of the store may have continued the timeline already
      }
      progress.archived(last.number(), last.timeMillis(), bytes);
    }
  }

  /**
   * Handles a log that continues with {@code next} instead of the next commit. Commits from before
   * this opening may well be in the archive, so nothing more is given up for them.
   */
  private void skipTo(Optional<TimelineRecord> next) throws IOException {
    Commit start = store.stamper.start();
    store.sync(); // the next opening must continue from the link that the gap names
    if (next.isPresent() && next.get().commit().number() <= start.number() + 1) {
      Commit commit = next.get().commit();
      recordGap(
          next.get().run(),
          new Commit(commit.number() - 1, commit.timeMillis(), 0, commit.previousLink()));
    } else if (next.isEmpty() && progress.archivedCommit() < start.number()) {
      recordGap(store.stamper.run(), start);
    } else {
      skipToNewest(OVERRUN);
    }
  }

  /** A new base needs no older commit, and an archive that is too slow would never catch up. */
  private void skipToNewest(String reason) throws IOException {
    LogPosition end = store.history.end().get();
    Commit newest = store.stamper.latest();
    store.sync();
    reportLoss(newest.number(), reason);
    recordGap(store.stamper.run(), newest);
    cursor = end;
    found = true;
  }

  private void recordGap(Run run, Commit last) throws IOException {
    String name = ArchiveFile.name(Kind.GAP, progress.archivedCommit() + 1, last);
    disk.write(PURPOSE, Layout.ofRun(disk.directory(), run).resolve(name), new byte[0]);
    progress.skipped(last.number(), last.timeMillis());
  }

  /** Leaves out what describes this copy of the store and not its contents. */
  private record StoreKeys(Batch.Visitor target) implements Batch.Visitor {
    @Override
    public void put(byte[] key, byte[] value) {
      if (!TimelineKey.is(key) && !ReplicaKey.is(key)) {
        target.put(key, value);
      }
    }

    @Override
    public void delete(byte[] key) {
      target.delete(key);
    }
  }
}
