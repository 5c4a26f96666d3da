package io.levee.leveldb.commit;

import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;

/** Rejects transactions that would use up the disk reserve or go below the floor. */
final class DiskReserve {

  private final long reserveBytes;
  private final long floorBytes;

  DiskReserve(long reserveBytes, long floorBytes) {
    this.reserveBytes = reserveBytes;
    this.floorBytes = floorBytes;
  }

  /**
   * Returns what is left of {@code usable} after {@code bytes}, or throws if that is too little.
   */
  long require(Commit commit, long bytes, long usable) {
    long left = left(bytes, usable);
    if (commit.grows() && left < keptFrom(commit)) {
      throw new StoreException(
          Code.DISK_RESERVE,
          diskText(usable, "the reserve of " + reserveBytes)
              + " Acknowledgements are still accepted. Free disk space or consume messages.");
    }
    if (left < floorBytes) {
      throw new StoreException(
          Code.DISK_FULL,
          diskText(usable, "the floor of " + floorBytes)
              + " All writes are rejected. Free disk space.");
    }
    return left;
  }

  /** Whether {@code bytes} leave the whole reserve. */
  boolean isKept(long bytes, long usable) {
    return left(bytes, usable) >= reserveBytes;
  }

  private static long left(long bytes, long usable) {
    return usable - 2 * bytes; // in the commit log, and perhaps in the index
  }

  /** Even a commit that may use the reserve leaves part of it for acknowledgements. */
  private long keptFrom(Commit commit) {
    return commit.usesReserve() ? (reserveBytes + floorBytes) / 2 : reserveBytes;
  }

  private static String diskText(long usable, String bound) {
    return "Not enough disk space: "
        + usable
        + " bytes are free, and "
        + bound
        + " bytes must remain after the write.";
  }
}
