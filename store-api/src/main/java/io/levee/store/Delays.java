package io.levee.store;

import java.io.InputStream;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Lists the delayed jobs and waiting retries of queues. To change them, use {@link
 * StoreTransaction#cancelJob}, {@link StoreTransaction#runJobNow}, {@link
 * StoreTransaction#moveJob}, {@link StoreTransaction#cancelRetry} and {@link
 * StoreTransaction#retryNow}.
 *
 * <p>A job or retry that is due may still be listed until a commit or a {@link WorkQueue} makes it
 * available. Until that commit is confirmed, a job can be missing both here and in its queue. Other
 * kinds of destination have neither. The methods that take a destination throw {@code
 * UNKNOWN_DESTINATION} if it is not declared.
 */
public interface Delays {

  /** Returns the first page of delayed jobs; see {@link #jobsAfter}. */
  default Page<DelayedJob> jobs(Destination queue, int limit) {
    return jobsAfter(queue, new DelayedJob.Key(0, 0), limit);
  }

  /**
   * Returns the delayed jobs after {@code last}, in order of due time. {@code last} need not be
   * delayed any longer.
   *
   * @param limit the maximum number of jobs, 1 to 100,000. A page also ends at about 1 MiB
   */
  Page<DelayedJob> jobsAfter(Destination queue, DelayedJob.Key last, int limit);

  /** Returns the delayed job with this identity, or empty if no such job is still delayed. */
  Optional<DelayedJob> findJob(Destination queue, MessageIdentity identity);

  /**
   * Opens the body of a delayed job as a stream that reads one chunk at a time. A read throws
   * {@link java.io.IOException} if the body has been removed in the meantime.
   *
   * @return empty if the job is no longer delayed
   */
  Optional<InputStream> openBody(Destination queue, DelayedJob.Key job);

  /**
   * Returns the first messages that wait for a retry, in order of due time. Like {@link
   * MessageStore#browse}, it skips those that a prepared XA branch holds.
   *
   * @param limit the maximum number of messages, 1 to 100,000. A page also ends at about 1 MiB
   */
  Page<WaitingRetry> retries(Destination queue, int limit);

  /** Like {@link #retries}, but continues after {@code last}, which need not wait any longer. */
  Page<WaitingRetry> retriesAfter(Destination queue, WaitingRetry last, int limit);

  /** Returns how many messages wait for a retry, including held ones. Does not access the disk. */
  long retryCount(Destination queue);

  /** Returns when a message's wait for a retry ends, or empty if it is gone or does not wait. */
  OptionalLong retryDueAt(Position position);
}
