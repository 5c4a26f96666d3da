package io.levee.leveldb.read;

import io.levee.leveldb.change.Intent;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.visible.Visible;
import io.levee.store.CommitDurability;
import io.levee.store.DelayedJob;
import io.levee.store.Delays;
import io.levee.store.Destination;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import java.time.InstantSource;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The delayed jobs and waiting retries of queues, for tools that copy or edit a store that no
 * application uses.
 */
public final class DelayedJobs {

  private static final int PAGE_JOBS = 1_000;

  private final StoreGateway gateway;
  private final Visible visible;
  private final Delays delays;
  private final InstantSource clock;
  private final LongSupplier numbers;

  public DelayedJobs(
      StoreGateway gateway,
      Visible visible,
      Delays delays,
      InstantSource clock,
      LongSupplier numbers) {
    this.gateway = gateway;
    this.visible = visible;
    this.delays = delays;
    this.clock = clock;
    this.numbers = numbers;
  }

  /**
   * Keeps every job and retry waiting until the store is closed. Otherwise any commit adds the jobs
   * that are due to their queues. Work queues must not be used afterwards.
   */
  public void pause() {
    gateway.pauseDelayedJobs();
  }

  /** Like {@link #pause}, and keeps the delayed messages of log topics waiting too. */
  public void pauseAll() {
    pause();
    gateway.pauseDelayedAppends();
  }

  /** Whether a delayed job of {@code queue} has this identity. */
  public boolean reserves(Destination queue, MessageIdentity identity) {
    return visible.find(queue).isPresent() && delays.findJob(queue, identity).isPresent();
  }

  /** Returns a number that separates the jobs stored so far from later ones. */
  public long mark() {
    return numbers.getAsLong();
  }

  /**
   * Removes the jobs that were stored after a {@link #mark}. The commits are not synced.
   *
   * @return how many were removed
   */
  public long removeAfter(Destination queue, long mark) {
    long removed = 0;
    List<DelayedJob> jobs = delays.jobs(queue, PAGE_JOBS).items();
    while (!jobs.isEmpty()) {
      List<Intent> removals =
          jobs.stream()
              .filter(job -> job.key().number() > mark)
              .<Intent>map(job -> new Intent.RemoveDelayedEntry(queue, Due.of(job.key())))
              .toList();
      removed += gateway.execute(removals, CommitDurability.BUFFERED).appliedCount();
      jobs = delays.jobsAfter(queue, jobs.getLast().key(), PAGE_JOBS).items();
    }
    return removed;
  }

  /** Returns how many messages of a destination wait for a retry. */
  public long retries(Destination destination) {
    return delays.retryCount(destination);
  }

  /** Makes a queue's message wait, unless the time has passed. The commit is not synced. */
  public void setRetryAt(Position position, long atMillis) {
    if (atMillis > clock.millis()) {
      gateway.execute(
          List.of(new Intent.SetDeliveryState(position, 0, /* delayMillis= */ 1, atMillis)),
          CommitDurability.BUFFERED);
    }
  }
}
