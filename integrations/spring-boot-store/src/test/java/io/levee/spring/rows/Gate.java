package io.levee.spring.rows;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** Holds threads until it is opened. */
final class Gate {

  private final CountDownLatch latch = new CountDownLatch(1);
  private final AtomicInteger arrivals = new AtomicInteger();

  static Gate opened() {
    Gate gate = new Gate();
    gate.open();
    return gate;
  }

  void pass() {
    arrivals.incrementAndGet();
    if (latch.getCount() > 0) {
      try {
        latch.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("Interrupted at the gate", e);
      }
    }
  }

  void awaitArrivals(int count) {
    RowsCase.soon().until(arrivals::get, arrived -> arrived >= count);
  }

  void open() {
    latch.countDown();
  }
}
