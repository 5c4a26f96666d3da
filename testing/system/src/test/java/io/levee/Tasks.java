package io.levee;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/** Starts a test's concurrent work, and waits for its effects. */
public final class Tasks {

  /** A step without a result. */
  public interface Action {
    void run() throws Exception;
  }

  private Tasks() {}

  /** Returns a task that has not been started. */
  public static FutureTask<Void> task(Action action) {
    return new FutureTask<>(() -> {
      action.run();
      return null;
    });
  }

  /** Runs {@code action} in a new thread. */
  public static FutureTask<Void> inBackground(Action action) {
    FutureTask<Void> task = task(action);
    new Thread(task).start();
    return task;
  }

  /** Waits for up to a minute, and polls more often than Awaitility's default. */
  public static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(5)).atMost(Duration.ofMinutes(1)).until(condition);
  }
}
