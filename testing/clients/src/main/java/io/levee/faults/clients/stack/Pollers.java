package io.levee.faults.clients.stack;

import io.levee.faults.system.Child;
import java.util.ArrayList;
import java.util.List;

/** The consumer threads of a stack that has no container. */
final class Pollers {

  /** Less than any transaction timeout. */
  static final int RECEIVE_MILLIS = 1000;

  /** Keeps a poll that fails at once from flooding the journal. */
  private static final long PAUSE_AFTER_FAILURE_MILLIS = 100;

  private final Application application;
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean closed;

  Pollers(Application application) {
    this.application = application;
  }

  /**
   * Repeats {@code poll}, which receives at most one order, on a new thread, also after a failure.
   */
  void start(Child.Task poll) {
    threads.add(Child.start(application.lane() + "-" + threads.size(), () -> repeat(poll)));
  }

  private void repeat(Child.Task poll) throws InterruptedException {
    while (!closed) {
      try {
        poll.run();
      } catch (Exception e) {
        application.failed(e);
        Thread.sleep(PAUSE_AFTER_FAILURE_MILLIS);
      }
    }
  }

  /** Waits for the running polls. */
  void stop() throws InterruptedException {
    closed = true;
    for (Thread thread : threads) {
      thread.join();
    }
  }
}
