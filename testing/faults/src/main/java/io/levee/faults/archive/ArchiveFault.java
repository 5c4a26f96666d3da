package io.levee.faults.archive;

import java.util.Locale;

/** What happens to an archive's disk. An outage loses nothing. */
public enum ArchiveFault {
  /** Another file takes all free space. */
  FULL,
  /** The file system is frozen, so each write blocks. */
  HUNG,
  /** Some or all writes, syncs or renames of the archive's files fail. */
  IO_ERRORS,
  /** Every call fails, and the disk comes back without what was not synced. */
  POWER_CUT,
  /** One complete file is deleted, truncated, flipped or partly zeroed. */
  DAMAGE,
  /** The disk is unmounted, which leaves an empty, writable directory. */
  UNMOUNT,
  /** The same, but while the store is stopped, so that it starts before the mount. */
  LATE_MOUNT,
  /** One bit of a complete file is flipped, and left for the scrubber to find. */
  FLIP;

  public boolean isOutage() {
    return this != DAMAGE && this != FLIP;
  }

  public boolean unmounts() {
    return this == UNMOUNT || this == LATE_MOUNT;
  }

  /** Returns whether the archive needs a file system of its own. */
  public boolean needsDisk() {
    return this == FULL || this == HUNG || this == POWER_CUT || unmounts();
  }

  /** Returns whether the writer's process may neither stop nor die while the fault lasts. */
  public boolean holdsThreads() {
    return this == HUNG || this == IO_ERRORS;
  }

  @Override
  public String toString() {
    return "archive-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
