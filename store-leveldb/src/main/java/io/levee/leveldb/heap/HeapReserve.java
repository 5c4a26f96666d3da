package io.levee.leveldb.heap;

import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Heap that is set aside for failing commits, once per JVM. Even completing a future allocates, and
 * the caller that waits for it may be the only thread that could free memory.
 */
public final class HeapReserve {

  /** More than half a G1 region, because G1 allocates only in regions that are wholly free. */
  private static final int BYTES =
      (int) Math.max(768 << 10, Math.min(24 << 20, Runtime.getRuntime().maxMemory() / 2048));

  private static final long RETRY_NANOS = 10_000_000;
  private static final AtomicReference<byte[]> reserve = new AtomicReference<>();

  private HeapReserve() {}

  /** Sets the reserve aside again if it was released. */
  public static void fill() {
    if (reserve.get() == null) {
      reserve.set(new byte[BYTES]);
      LockSupport.parkNanos(0); // resolving the class takes heap, so not only in the first pause
    }
  }

  public static void release() {
    reserve.set(null);
  }

  /** Call before repeating a step that ran out of heap and must not be skipped. */
  public static void releaseAndPause() {
    release();
    LockSupport.parkNanos(RETRY_NANOS);
  }
}
