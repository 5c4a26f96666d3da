package io.levee.leveldb.archive.write;

import io.levee.leveldb.key.TimelineRecord.Progress;
import io.levee.store.ArchiveStatus;

/** The state that the archive's threads share. Thread-safe; no lock is held during I/O. */
final class ArchiveProgress {

  private volatile Progress current;
  private long bytes;
  private long skips;
  private long doubts;
  private long doubtsAtCheck = -1;

  ArchiveProgress(Progress stored) {
    current = stored;
  }

  static ArchiveStatus status(
      Progress progress, long commitNumber, long nowMillis, long backlogBytes, String error) {
    long lag = Math.max(0, commitNumber - progress.archivedCommit());
    return new ArchiveStatus(
        progress.archivedCommit(),
        lag,
        lag == 0 ? 0 : Math.max(0, nowMillis - progress.archivedAtMillis()),
        backlogBytes,
        progress.gaps(),
        progress.restorable(),
        error);
  }

  Progress current() {
    return current;
  }

  long archivedCommit() {
    return current.archivedCommit();
  }

  /** Notes that everything up to {@code commit}, and from before {@code timeMillis}, is done. */
  synchronized void archived(long commit, long timeMillis, long fileBytes) {
    current = new Progress(commit, timeMillis, current.gaps(), current.restorable());
    bytes += fileBytes;
    notifyAll();
  }

  /** Like {@link #archived}, for commits that were left out. */
  synchronized void skipped(long commit, long timeMillis) {
    skips++;
    doubt();
    archived(commit, timeMillis, 0);
  }

  /** Counts the calls of {@link #skipped}. A base is void if one came in between. */
  synchronized long skips() {
    return skips;
  }

  /** Asks for a new check of the archive, and voids one that is running. */
  synchronized void doubt() {
    doubts++;
  }

  synchronized long doubts() {
    return doubts;
  }

  /** The bytes of the commit files that this opening has written. */
  synchronized long bytes() {
    return bytes;
  }

  /** Notes that a new base is needed. Returns whether that is a new gap. */
  synchronized boolean broken() {
    boolean isNew = current.restorable();
    int gaps = current.gaps() + (isNew ? 1 : 0);
    current = new Progress(current.archivedCommit(), current.archivedAtMillis(), gaps, false);
    return isNew;
  }

  /** Notes that the archive was found restorable. Returns whether it was not before. */
  synchronized boolean restorable(long doubtsBefore) {
    if (doubtsBefore != doubts) {
      return false;
    }
    boolean isNew = !current.restorable();
    doubtsAtCheck = doubts;
    current =
        new Progress(current.archivedCommit(), current.archivedAtMillis(), current.gaps(), true);
    notifyAll();
    return isNew;
  }

  /** Whether this opening has found the archive restorable, and nothing has been lost since. */
  synchronized boolean isChecked() {
    return current.restorable() && doubtsAtCheck == doubts;
  }

  /** Waits once, for at most {@code millis}, and returns whether {@code commit} is safe. */
  @SuppressWarnings("WaitNotInLoop") // the caller loops, and has more reasons to stop
  synchronized boolean await(long commit, long millis) throws InterruptedException {
    if (millis > 0 && !(isChecked() && archivedCommit() >= commit)) {
      wait(millis);
    }
    return isChecked() && archivedCommit() >= commit;
  }
}
