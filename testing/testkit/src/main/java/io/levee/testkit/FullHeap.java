package io.levee.testkit;

import java.lang.ref.PhantomReference;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/** Fills the heap of a forked JVM. */
public final class FullHeap {

  private static final int LARGEST_LINK = 1 << 12;
  private static final AtomicReference<Object[]> leaked = new AtomicReference<>();

  private FullHeap() {}

  /** An error whose description runs out of heap too. It needs no forked JVM. */
  public static final class Indescribable extends OutOfMemoryError {
    private static final long serialVersionUID = 1L;

    @Override
    public String getMessage() {
      throw new OutOfMemoryError("no heap for the message");
    }
  }

  /** Throws {@link OutOfMemoryError}, and keeps the heap full until {@link #free}. */
  public static void fill() {
    runCleaners();
    fill(LARGEST_LINK);
  }

  /** The JDK ends the process if a buffer's cleaner, such as that of a memory map, lacks heap. */
  private static void runCleaners() {
    collect();
    collect(); // the first round's cleaners may still have been running
  }

  private static void collect() {
    ReferenceQueue<Object> collected = new ReferenceQueue<>();
    Reference<Object> marker = new PhantomReference<>(new Object(), collected);
    try {
      System.gc();
      while (collected.poll() == null) {
        LockSupport.parkNanos(1_000_000);
      }
    } finally {
      Reference.reachabilityFence(marker);
    }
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

  /** Releases what {@link #fill} took. */
  public static void free() {
    leaked.set(null);
  }

  /**
   * Fails {@code commit} on another thread, and fires its stages on a full heap. Frees the heap
   * when that thread waits for memory or has ended. Needs G1, which cannot reuse small gaps.
   */
  public static void fail(CompletableFuture<?> commit, Throwable failure)
      throws InterruptedException {
    runCleaners(); // not in the stage, where its pause would look like a wait for memory
    // The JDK fires the newest stage first.
    var _ =
        commit.handle((result, ignored) -> {
          try {
            fill(LARGEST_LINK);
            return null;
          } catch (OutOfMemoryError full) {
            return full;
          }
        });
    Thread publisher = new Thread(() -> commit.completeExceptionally(failure));
    pause(publisher); // links its calls while there is heap
    publisher.start();
    boolean running = true;
    while (running) {
      running = pause(publisher);
    }
    free();
    publisher.join();
  }

  /** Returns false once {@code thread} waits for heap or has ended. */
  private static boolean pause(Thread thread) {
    LockSupport.parkNanos(1_000_000);
    Thread.State state = thread.getState();
    return state != Thread.State.TIMED_WAITING && state != Thread.State.TERMINATED;
  }
}
