package io.levee.activemq.limit;

import io.levee.activemq.access.StoreGate;
import io.levee.store.StoreStatus;

/**
 * Whether the store will take what producers send now. It is looked at now and then, so that it
 * costs a message nothing; what may come in between is left free. Any thread may ask.
 */
public final class DiskSpaceCheck {

  private static final long INTERVAL_NANOS = 100_000_000;

  /** What may be on its way to the store when the disk is looked at. */
  private static final long MAX_MARGIN_BYTES = 64 << 20;

  private final StoreGate gate;
  private volatile long seenNanos = System.nanoTime() - INTERVAL_NANOS;
  private volatile boolean there;

  public DiskSpaceCheck(StoreGate gate) {
    this.gate = gate;
  }

  public boolean isThere() {
    long now = System.nanoTime();
    if (now - seenNanos >= INTERVAL_NANOS) {
      seenNanos = now;
      there =
          gate.status().filter(status -> status.usableDiskBytes() >= wanted(status)).isPresent();
    }
    return there;
  }

  /** The free space with which nothing that is on its way is refused. */
  static long wanted(StoreStatus store) {
    return limitBytes(store.reserveBytes());
  }

  /** The free space below which producers are blocked. */
  public static long limitBytes(long reserveBytes) {
    return reserveBytes + Math.min(MAX_MARGIN_BYTES, reserveBytes / 8);
  }
}
