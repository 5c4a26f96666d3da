package io.levee.activemq.destination;

/**
 * Estimates how long to delay a message's write so that its consumer can acknowledge it first:
 * twice the recent time to acknowledge, or not at all if most messages are stored anyway.
 * Thread-safe.
 */
final class WriteDelay {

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
