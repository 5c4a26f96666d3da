package io.levee.store.worker;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A message that a worker is processing. One lock keeps a renewal from following the settlement,
 * and the other keeps an interrupt from reaching anything but the handler.
 */
final class Job<D> {

  /** Why a handler was interrupted. The first that applies decides the outcome. */
  enum Interruption {
    TIMEOUT,
    CLOSE
  }

  private final Thread worker = Thread.currentThread();
  private final ReentrantLock renewal = new ReentrantLock();
  private boolean renewing; // guarded by renewal
  private long renewedNanos; // guarded by renewal
  private boolean inHandler; // guarded by this, as are the next two
  private long handlerSinceNanos;
  private final Set<Interruption> interruptions = EnumSet.noneOf(Interruption.class);

  /** The delivery that this worker has, or a later one of the message that it processes next. */
  volatile D newest;

  /** Reports the latest run to the store. Null before it, or if the store takes no reports. */
  volatile TrackedDelivery tracked;

  Job(D delivery) {
    newest = delivery;
  }

  Thread worker() {
    return worker;
  }

  /** Waits for a renewal in progress. */
  void setRenewing(boolean on) {
    renewal.lock();
    try {
      renewing = on;
      renewedNanos = System.nanoTime();
    } finally {
      renewal.unlock();
    }
  }

  /** Returns whether the last renewal is that old. If so, the caller must {@link #endRenewal}. */
  @SuppressWarnings("LockNotBeforeTry") // held across the renewal of all jobs that are due
  boolean beginRenewal(long intervalNanos) {
    renewal.lock();
    long now = System.nanoTime();
    if (!renewing || now - renewedNanos < intervalNanos) {
      renewal.unlock();
      return false;
    }
    renewedNanos = now;
    return true;
  }

  void endRenewal() {
    renewal.unlock();
  }

  /** Whether the handler has called {@code System.exit}, and waits for the shutdown hooks. */
  boolean isExitingTheJvm() {
    return JvmExit.isCalledBy(worker);
  }

  synchronized void enterHandler() {
    inHandler = true;
    handlerSinceNanos = System.nanoTime();
    interruptions.clear();
  }

  /** Clears the worker's interrupt status, which must not fail the commit. */
  synchronized Optional<Interruption> leaveHandler() {
    inHandler = false;
    Thread.interrupted();
    return interruptions.isEmpty()
        ? Optional.empty()
        : Optional.of(interruptions.iterator().next());
  }

  /** Interrupts a handler that has run for {@code limitNanos}, once for each reason. */
  synchronized boolean interruptAfter(long limitNanos, Interruption why) {
    boolean due =
        inHandler && System.nanoTime() - handlerSinceNanos >= limitNanos && interruptions.add(why);
    if (due) {
      worker.interrupt();
    }
    return due;
  }
}
