package io.levee.faults.archive;

import java.util.Locale;

/** What happens to an archive's disk. All but {@link #DAMAGE} are outages, which lose nothing. */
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
  DAMAGE;

  /** Returns whether the archive needs a file system of its own. */
  public boolean needsDisk() {
    return this == FULL || this == HUNG || this == POWER_CUT;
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
