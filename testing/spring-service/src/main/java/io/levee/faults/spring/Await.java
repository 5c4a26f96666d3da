package io.levee.faults.spring;

import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/** Polls on the caller's thread. */
final class Await {

  private static final Duration LIMIT = Duration.ofMinutes(3);

  private Await() {}

  static void until(String expectation, Callable<Boolean> condition) throws Exception {
    long begin = System.nanoTime();
    while (!condition.call()) {
      if (since(begin).compareTo(LIMIT) > 0) {
        throw new TimeoutException("Waited %d s for %s".formatted(LIMIT.toSeconds(), expectation));
      }
      Thread.sleep(100);
    }
  }

  /** Reports work that took longer. */
  static void expectWithinAMinute(History history, String work, Duration took) {
    if (took.compareTo(Duration.ofMinutes(1)) > 0) {
      history.report(Finding.STALLED, "%s took %d s".formatted(work, took.toSeconds()));
    }
  }

  static Duration since(long nanoTime) {
    return Duration.ofNanos(System.nanoTime() - nanoTime);
  }
}
