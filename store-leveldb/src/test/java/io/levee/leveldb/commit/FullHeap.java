package io.levee.leveldb.commit;

import java.util.concurrent.atomic.AtomicReference;

/** Fills the heap of a forked JVM. */
public final class FullHeap {

  private static final AtomicReference<Object[]> leaked = new AtomicReference<>();

  private FullHeap() {}

  /** Throws {@link OutOfMemoryError}, and keeps the heap full until {@link #free}. */
  public static void fill() {
    fill(1 << 12);
  }

  private static void fill(int length) {
    try {
      while (true) {
        Object[] link = new Object[length];
        link[0] = leaked.getAndSet(link);
      }
    } catch (OutOfMemoryError full) {
      if (length == 1) {
        throw full;
      }
      fill(length / 16);
    }
  }

  public static void free() {
    leaked.set(null);
  }
}
