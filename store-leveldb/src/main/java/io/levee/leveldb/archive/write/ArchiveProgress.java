package io.levee.leveldb.archive.write;

import io.levee.leveldb.key.TimelineRecord.Location;
import io.levee.leveldb.key.TimelineRecord.Progress;
import io.levee.store.ArchiveStatus;

/** The state that the archive's threads share. Thread-safe; no lock is held during I/O. */
final class ArchiveProgress {

  private volatile Progress current;
  private boolean located;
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
        progress.isRestorableNow(),
        error.isEmpty() && progress.has(Progress.MISSING)
            ? "the store cannot find its files in the archive's directory"
            : error);
  }

  Progress current() {
    return current;
  }

  /** As {@link #current}, but promises nothing before this opening has looked for its files. */
  synchronized Progress reported() {
    return located ? current : current.withFlag(Progress.UNCHECKED, true);
  }

  /** Notes that the store has files of the run that begins with {@code run} in a directory. */
  synchronized void locate(int directory, long run) {
    Location known = current.location();
    if (known.directory() != directory || known.newestRun() < run) {
      current = current.withLocation(new Location(directory, run));
    }
  }

  /** Notes the result of looking for the store's files. What comes back has to be checked. */
  synchronized void setMissing(boolean missing) {
    located = true;
    current = current.withFlag(Progress.MISSING, missing);
    if (missing) {
      distrust();
    }
  }

  long archivedCommit() {
    return current.archivedCommit();
  }

  /** Notes that everything up to {@code commit}, and from before {@code timeMillis}, is done. */
  synchronized void archived(long commit, long timeMillis, long fileBytes) {
    current = current.at(commit, timeMillis);
    bytes += fileBytes;
    notifyAll();
  }

  /** Like {@link #archived}, for commits that were left out. */
  synchronized void skipped(long commit, long timeMillis) {
    skips++;
    distrust();
    archived(commit, timeMillis, 0);
  }

  /** Promises nothing until a base that begins after this call is complete. */
  synchronized void requireNewBase() {
    skips++;
    distrust();
    current = current.withFlag(Progress.NEEDS_BASE, true);
  }

  synchronized void baseWritten(long skipsBefore) {
    if (skipsBefore == skips) {
      current = current.withFlag(Progress.NEEDS_BASE, false);
    }
  }

  /** Counts {@link #skipped} and {@link #requireNewBase}, which void a running base. */
  synchronized long skips() {
    return skips;
  }

  /** Asks for a new check of the archive, and voids one that is running. */
  synchronized void doubt() {
    doubts++;
  }

  /** As {@link #doubt}, and promises nothing until that check. */
  synchronized void distrust() {
    doubt();
    current = current.withFlag(Progress.UNCHECKED, true);
  }

  synchronized long doubts() {
    return doubts;
  }

  /** The disk space of the commit files that this opening has written. */
  synchronized long bytes() {
    return bytes;
  }

  /** Notes that a new base is needed. Returns whether that is a new gap. */
  synchronized boolean broken() {
    boolean isNew = current.restorable();
    int gaps = current.gaps() + (isNew ? 1 : 0);
    current = current.withGaps(gaps, false);
    return isNew;
  }

  /** Notes that the archive was found restorable. Returns whether it was not before. */
  synchronized boolean restorable(long doubtsBefore) {
    if (doubtsBefore != doubts || current.has(Progress.NEEDS_BASE)) {
      return false;
    }
    boolean isNew = !current.restorable();
    doubtsAtCheck = doubts;
    current = current.withGaps(current.gaps(), true).withFlag(Progress.UNCHECKED, false);
    notifyAll();
    return isNew;
  }

  /** Whether this opening has found the archive restorable, and nothing has been lost since. */
  synchronized boolean isChecked() {
    return current.isRestorableNow() && doubtsAtCheck == doubts;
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
