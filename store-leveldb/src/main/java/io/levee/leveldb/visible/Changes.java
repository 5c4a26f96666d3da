package io.levee.leveldb.visible;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Wakes the threads that wait for a change. Each then checks its own condition. Neither the
 * notifier nor the woken threads wait for a lock. Thread-safe.
 */
public final class Changes {

  private final AtomicReference<Next> next = new AtomicReference<>(new Next());

  /**
   * Returns the next change. Call this before checking the condition, so that no change is missed
   * in between.
   */
  public Next next() {
    return next.get();
  }

  /** Signals a change that is already visible. */
  void signal() {
    next.getAndSet(new Next()).happen();
  }

  /**
   * One future change and the threads that wait for it. Each woken thread wakes a few more, so the
   * notifier's cost does not depend on their number.
   */
  public static final class Next {
    private static final int WOKEN_BY_EACH = 4;

    private final Queue<Thread> waiting = new ConcurrentLinkedQueue<>();
    private volatile boolean happened;

    private Next() {}

    private void happen() {
      happened = true;
      wakeSome();
    }

    private void wakeSome() {
      for (int i = 0; i < WOKEN_BY_EACH; i++) {
        LockSupport.unpark(waiting.poll());
      }
    }

    /** Waits until it has happened, or the time is over. */
    public void await(long timeoutNanos) throws InterruptedException {
      Thread self = Thread.currentThread();
      long begin = System.nanoTime();
      waiting.add(self);
      try {
        long left = timeoutNanos;
        while (!happened && left > 0) {
          LockSupport.parkNanos(this, left);
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
          left = timeoutNanos - (System.nanoTime() - begin);
        }
      } finally {
        if (happened || !waiting.remove(self)) { // a woken thread must wake the next ones
          wakeSome();
        }
      }
    }
  }
}
