package io.levee.conformance.differential;

import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** Waits without a time limit. {@link Runner} interrupts a scenario that makes no progress. */
final class Await {

  interface Action {
    void run() throws Exception;
  }

  private Await() {}

  static void until(Callable<Boolean> condition) throws Exception {
    for (long pause = 1; !condition.call(); pause = Math.min(pause + 1, 20)) {
      Thread.sleep(pause);
    }
  }

  static void clockAfter(long millis) throws Exception {
    until(() -> System.currentTimeMillis() > millis);
  }

  static Future<Void> inBackground(Action action) {
    FutureTask<Void> task =
        new FutureTask<>(() -> {
          action.run();
          return null;
        });
    daemon(task);
    return task;
  }

  static Thread daemon(Runnable work) {
    return Thread.ofPlatform().daemon().name("differential").start(work);
  }
}
