package io.levee.faults.spring;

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

  static Duration since(long nanoTime) {
    return Duration.ofNanos(System.nanoTime() - nanoTime);
  }
}
