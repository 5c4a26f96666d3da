package io.levee.faults.clients.stack;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The consumer threads of a stack that has no container. */
final class Pollers {

  /** Receives at most one order. */
  interface Poll {
    void run() throws Exception;
  }

  /** Less than any transaction timeout. */
  static final int RECEIVE_MILLIS = 1000;

  /** Keeps a poll that fails at once from flooding the journal. */
  private static final long PAUSE_AFTER_FAILURE_MILLIS = 100;

  private final Application application;
  private final List<Thread> threads = new ArrayList<>();
  private final CountDownLatch closed = new CountDownLatch(1);

  Pollers(Application application) {
    this.application = application;
  }

  /** Repeats {@code poll} on a new thread, also after it has failed. */
  void start(Poll poll) {
    Thread thread = new Thread(() -> repeat(poll), application.lane() + "-" + threads.size());
    threads.add(thread);
    thread.start();
  }

  private void repeat(Poll poll) {
    try {
      long pauseMillis = 0;
      while (!closed.await(pauseMillis, TimeUnit.MILLISECONDS)) {
        pauseMillis = succeeds(poll) ? 0 : PAUSE_AFTER_FAILURE_MILLIS;
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("A consumer was interrupted", e);
    }
  }

  private boolean succeeds(Poll poll) {
    try {
      poll.run();
      return true;
    } catch (Exception e) {
      application.failed(e);
      return false;
    }
  }

  /** Waits for the running polls. */
  void stop() throws InterruptedException {
    closed.countDown();
    for (Thread thread : threads) {
      thread.join();
    }
  }
}
