package io.levee.leveldb.visible;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Wakes those who wait for something to change. Each then looks for himself, on his own thread.
 * There is no lock that whoever tells of a change, or whoever is woken, would have to wait for. For
 * any thread.
 */
public final class Changes {

  private final AtomicReference<Next> next = new AtomicReference<>(new Next());

  /** The change that comes next. Ask for it before looking: then none is missed in between. */
  public Next next() {
    return next.get();
  }

  /** Something has changed, and can be seen. */
  void tell() {
    next.getAndSet(new Next()).happen();
  }

  /**
   * A change, until it has happened and for those who waited for it. Each of them wakes some
   * others: so it costs whoever tells of it the same however many they are.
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
        if (happened || !waiting.remove(self)) { // whoever was woken owes it to the others
          wakeSome();
        }
      }
    }
  }
}
