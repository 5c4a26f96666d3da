package io.levee.faults.spring;

import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Polls on the caller's thread. */
final class Await {

  private static final int LIMIT_SECONDS = 120;

  private Await() {}

  static void until(String expectation, Callable<Boolean> condition) throws Exception {
    long begin = System.nanoTime();
    while (!condition.call()) {
      if (System.nanoTime() - begin > TimeUnit.SECONDS.toNanos(LIMIT_SECONDS)) {
        throw new TimeoutException("Waited %d s for %s".formatted(LIMIT_SECONDS, expectation));
      }
      Thread.sleep(50);
    }
  }
}
