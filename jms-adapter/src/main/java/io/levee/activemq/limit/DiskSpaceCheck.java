package io.levee.activemq.limit;

import io.levee.activemq.access.StoreGate;
import io.levee.store.StoreStatus;

/**
 * Checks whether the disk has enough free space for new sends. The result is cached for 100 ms to
 * keep the check off the send path, and a margin covers the sends in between. Thread-safe.
 */
public final class DiskSpaceCheck {

  private static final long INTERVAL_NANOS = 100_000_000;

  /** The largest margin for sends that are in flight during a check. */
  private static final long MAX_MARGIN_BYTES = 64 << 20;

  private final StoreGate gate;
  private volatile long checkedAtNanos = System.nanoTime() - INTERVAL_NANOS;
  private volatile boolean hasSpace;

  public DiskSpaceCheck(StoreGate gate) {
    this.gate = gate;
  }

  public boolean isThere() {
    long now = System.nanoTime();
    if (now - checkedAtNanos >= INTERVAL_NANOS) {
      checkedAtNanos = now;
      hasSpace =
          gate.status()
              .filter(status -> status.usableDiskBytes() >= requiredFreeBytes(status))
              .isPresent();
    }
    return hasSpace;
  }

  /** A failed store also reports no free space, but a send must then fail instead of waiting. */
  public static boolean isAtReserve(StoreStatus store) {
    return store.reserveBytes() > 0
        && store.failure().isEmpty()
        && store.usableDiskBytes() < requiredFreeBytes(store);
  }

  /** Returns the free space needed to accept all sends in flight. */
  static long requiredFreeBytes(StoreStatus store) {
    return limitBytes(store.reserveBytes());
  }

  /** The free space below which producers are blocked. */
  public static long limitBytes(long reserveBytes) {
    return reserveBytes + Math.min(MAX_MARGIN_BYTES, reserveBytes / 8);
  }
}
