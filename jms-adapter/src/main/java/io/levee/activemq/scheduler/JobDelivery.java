package io.levee.activemq.scheduler;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Where the message of a {@link FiredJob} goes, and whether it has to wait for room there. */
public final class JobDelivery {

  private static final long RETRY_MILLIS = 250;

  private final Predicate<String> hasEarlierJob;
  private final boolean admitted;
  private volatile String destination;
  private volatile boolean queued;
  private volatile CompletableFuture<Boolean> room;

  JobDelivery(Predicate<String> hasEarlierJob, boolean admitted) {
    this.hasEarlierJob = hasEarlierJob;
    this.admitted = admitted;
  }

  /** Whether the broker has begun to send the job's message. */
  public boolean hasBegun() {
    return destination != null;
  }

  /** Names the destination. Returns false if the job has to wait behind earlier jobs for it. */
  public boolean tryBegin(String name) {
    destination = name;
    queued = hasEarlierJob.test(name);
    return !queued;
  }

  /** Whether the job has waited, and the destination has reported that its turn has come. */
  public boolean isAdmitted() {
    return admitted;
  }

  /** The job waits until {@code turn} completes. If that fails, it applies for room again. */
  public void waitFor(CompletableFuture<Void> turn) {
    room = turn.handle((done, timeout) -> timeout == null);
  }

  /** The job waits for room that nothing will report, and is tried again shortly. */
  public void waitBriefly() {
    room =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(false, RETRY_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Whether nothing was sent, because earlier jobs wait for the destination. */
  boolean isQueued() {
    return queued;
  }

  boolean waits() {
    return hasBegun() && (queued || room != null);
  }

  String destination() {
    return destination;
  }

  /** Completes with whether the job is admitted; empty if it only waits behind other jobs. */
  Optional<CompletableFuture<Boolean>> room() {
    return Optional.ofNullable(room);
  }
}
