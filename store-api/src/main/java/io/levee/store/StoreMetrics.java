package io.levee.store;

import java.util.List;
import java.util.Map;

/**
 * The metrics of a store since it was opened. Counters only increase, so rates can be derived from
 * them, and they restart when the store is reopened. The snapshot is not atomic: on a busy store
 * its values may be from slightly different moments.
 *
 * <p>The transactions and message moves of the store's own housekeeping are included.
 *
 * @param status the store's status
 * @param refusals the number of transactions that were refused for any reason, and so changed
 *     nothing
 * @param in the messages that were added to a destination, including by a move
 * @param out the messages that left a destination: acknowledged, settled by the last subscription,
 *     moved, expired or purged
 * @param commits the latency of transactions from submission to result, including refused ones
 * @param syncs the latency of synced writes; several transactions can share one
 * @param pages the latency of reading a page of messages, or of searching for messages
 * @param openPages the number of page reads in progress. Each keeps data that was deleted since its
 *     start on disk
 * @param stallTimes the stall time for each cause, with zeros for a cause that has not occurred
 * @param longestStalls up to ten of the longest completed stalls, longest first
 * @param compactions the compactions that reclaimed disk space
 * @param branchesInDoubt the number of prepared XA branches that await their outcome
 * @param scrub the scrubber's progress and findings. Findings survive a restart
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
   * A number of messages and their size.
   *
   * @param messages the number of messages
   * @param bytes the total size of their headers and bodies
   */
  public record Volume(long messages, long bytes) {}

  /**
   * The stall time for one cause. It is elapsed time, however many callers were waiting.
   *
   * @param count the number of stalls that have begun
   * @param millis their total duration, including a stall in progress
   * @param now whether a stall is in progress
   */
  public record StallTime(long count, long millis, boolean now) {}

  /**
   * The compactions that the store requested. LevelDB's own background compactions are not
   * included.
   *
   * @param running whether one is running
   * @param count the number of key ranges compacted
   * @param millis their total duration
   * @param bytes the approximate size of those ranges on disk before compaction
   */
  public record Compactions(boolean running, long count, long millis, long bytes) {}

  public StoreMetrics {
    stallTimes = Map.copyOf(stallTimes);
    longestStalls = List.copyOf(longestStalls);
  }
}
