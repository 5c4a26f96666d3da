package io.levee.activemq.destination;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The sends that a queue may dispatch and whose commits have not started. They start in the queue's
 * order, so starting one starts all earlier ones. Thread-safe.
 */
final class DelayedWrites {

  private final CommitsInFlight inFlight;
  private final WriteDelay delay = new WriteDelay();
  private final Queue<PendingSend> sends = new ArrayDeque<>();

  DelayedWrites(CommitsInFlight inFlight) {
    this.inFlight = inFlight;
  }

  WriteDelay delay() {
    return delay;
  }

  /** Runs {@code announce} under the lock, so that the queue and the store get the same order. */
  synchronized void add(PendingSend send, Runnable announce) {
    while (!sends.isEmpty() && !sends.peek().isDelayed()) {
      sends.remove(); // withdrawn
    }
    sends.add(send);
    announce.run();
  }

  /** Starts {@code send} and all earlier ones, unless it is no longer delayed. */
  void startThrough(PendingSend send) {
    if (send.isDelayed()) {
      synchronized (this) {
        while (send.isDelayed()) {
          startFirst();
        }
      }
    }
  }

  synchronized void startAll() {
    while (!sends.isEmpty()) {
      startFirst();
    }
  }

  private void startFirst() {
    PendingSend first = sends.remove();
    first.start();
    inFlight.add(first.completion());
  }

  /**
   * Estimates how long to delay a message's write so that its consumer can acknowledge it first:
   * twice the recent time to acknowledge, or not at all if most messages are stored anyway.
   * Thread-safe.
   */
  static final class WriteDelay {

    private static final long MIN_LIMIT_NANOS = 2_000_000;
    private static final long MAX_LIMIT_NANOS = 10_000_000;
    private static final double WEIGHT = 1.0 / 32;

    private double share; // of the messages that were consumed in time
    private double tookNanos;
    private double commitNanos;

    /** Records a message that was acknowledged before or during its write. */
    synchronized void consumed(long afterNanos) {
      if (afterNanos > limitNanos()) {
        stored();
        return;
      }
      share += (1 - share) * WEIGHT;
      tookNanos += (afterNanos - tookNanos) * WEIGHT;
    }

    /** Records a message that was stored before it was acknowledged. */
    synchronized void stored() {
      share -= share * WEIGHT;
    }

    synchronized long nanos() {
      return share < 0.5 ? 0 : Math.min(limitNanos(), (long) (2 * tookNanos));
    }

    /** A message's commit took {@code nanos}. */
    synchronized void committed(long nanos) {
      commitNanos += (Math.min(nanos, MAX_LIMIT_NANOS) - commitNanos) * WEIGHT;
    }

    /** The slower the disk, the longer it pays to wait for a consumer. */
    private long limitNanos() {
      return Math.min(MAX_LIMIT_NANOS, Math.max(MIN_LIMIT_NANOS, (long) (2 * commitNanos)));
    }
  }
}
