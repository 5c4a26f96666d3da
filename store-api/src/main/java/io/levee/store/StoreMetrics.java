package io.levee.store;

import java.util.List;
import java.util.Map;

/**
 * What a store has measured of itself since it was opened. What counts only goes up, so that rates
 * can be made of it; nothing of it survives a close. Read while the store works, the figures may
 * lie a moment apart.
 *
 * <p>The store's own upkeep commits transactions and moves messages as callers do, and is counted
 * with them.
 *
 * @param status the figures of the whole
 * @param refusals how many transactions were refused, whatever the reason; they changed nothing
 * @param in messages that came to lie in a destination, also those that were moved there
 * @param out messages that left one: acknowledged, settled by the last subscription, moved, expired
 *     or purged
 * @param commits how long transactions took from being handed over to their answer, refused ones
 *     included
 * @param syncs how long writes took that were forced to the disk; several transactions share one
 * @param pages how long it took to read a page of messages, or to look for some
 * @param openPages how many of those are being read now; each keeps what was deleted since on disk
 * @param stallTimes the time that callers stood still, by the cause; a cause that never came up is
 *     there with zeros
 * @param longestStalls the longest of those that are over, at most ten, the longest first
 * @param compactions what was done to give disk space back
 * @param branchesInDoubt how many prepared branches wait for their outcome
 * @param scrub the scrubber's progress and findings. Its findings do survive a close
 */
public record StoreMetrics(
    StoreStatus status,
    long refusals,
    Volume in,
    Volume out,
    Latency commits,
    Latency syncs,
    Latency pages,
    int openPages,
    Map<Stall.Cause, StallTime> stallTimes,
    List<Stall> longestStalls,
    Compactions compactions,
    long branchesInDoubt,
    ScrubStatus scrub) {

  /**
   * An amount of messages.
   *
   * @param messages how many
   * @param bytes the bytes of their headers and bodies
   */
  public record Volume(long messages, long bytes) {}

  /**
   * The time that callers stood still for one cause. It passes once, however many of them wait.
   *
   * @param count how often that began
   * @param millis how long it lasted in all, up to now
   * @param now whether they stand still at this moment
   */
  public record StallTime(long count, long millis, boolean now) {}

  /**
   * Compactions that the store asked for. What LevelDB merges on its own account is not seen.
   *
   * @param running whether one runs now
   * @param count how many ranges were compacted
   * @param millis how long that took
   * @param bytes about how many bytes the ranges took on disk before
   */
  public record Compactions(boolean running, long count, long millis, long bytes) {}

  public StoreMetrics {
    stallTimes = Map.copyOf(stallTimes);
    longestStalls = List.copyOf(longestStalls);
  }

  /** For a store without a scrubber. */
  public StoreMetrics(
      StoreStatus status,
      long refusals,
      Volume in,
      Volume out,
      Latency commits,
      Latency syncs,
      Latency pages,
      int openPages,
      Map<Stall.Cause, StallTime> stallTimes,
      List<Stall> longestStalls,
      Compactions compactions,
      long branchesInDoubt) {
    this(
        status,
        refusals,
        in,
        out,
        commits,
        syncs,
        pages,
        openPages,
        stallTimes,
        longestStalls,
        compactions,
        branchesInDoubt,
        ScrubStatus.NONE);
  }
}
