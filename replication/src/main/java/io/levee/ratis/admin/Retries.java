package io.levee.ratis.admin;

import io.levee.ratis.control.ControlException;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.time.Duration;
import java.util.function.Supplier;

/** Repeats the attempts of one admin request until it succeeds, is refused, or times out. */
final class Retries {

  private static final Duration UNREACHABLE_LIMIT = Duration.ofSeconds(15);
  private static final Duration LONGEST_TIMEOUT = Duration.ofDays(365);
  private static final long FIRST_PAUSE_MILLIS = 20;
  private static final long LONGEST_PAUSE_MILLIS = 500;

  private final String action;
  private final Duration timeout;
  private final long startNanos = System.nanoTime();
  private long pauseMillis = FIRST_PAUSE_MILLIS;

  /** {@code action} completes the sentence "Cannot ...". */
  Retries(String action, Duration timeout) {
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException("Invalid timeout " + timeout + ". Use a positive one.");
    }
    this.action = action;
    this.timeout = min(timeout, LONGEST_TIMEOUT);
  }

  /** Repeats {@code attempt} while it throws {@link NotReady} or {@link ControlException}. */
  <T> T call(Supplier<T> attempt) {
    boolean sent = false;
    Duration lastReached = Duration.ZERO;
    while (true) {
      RuntimeException problem;
      try {
        return attempt.get();
      } catch (ControlException e) {
        sent = true;
        problem = e;
      } catch (NotReady e) {
        problem = e;
      }
      if (!(problem instanceof NotReady state && state.isUnreachable())) {
        lastReached = elapsed();
      }
      if (isOver() || elapsed().minus(lastReached).compareTo(UNREACHABLE_LIMIT) > 0) {
        throw new StoreException(
            Code.CLUSTER_UNAVAILABLE,
            "Cannot %s; gave up after %d s. %s%s"
                .formatted(
                    action,
                    elapsed().toSeconds(),
                    problem.getMessage(),
                    sent ? " The request may still take effect; it is safe to repeat." : ""),
            problem);
      }
      pause();
    }
  }

  void run(Runnable attempt) {
    call(() -> {
      attempt.run();
      return true;
    });
  }

  void pause() {
    try {
      Thread.sleep(pauseMillis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoreException(
          Code.INTERRUPTED,
          "Interrupted while trying to " + action + ". It may still take effect.",
          e);
    }
    pauseMillis = Math.min(2 * pauseMillis, LONGEST_PAUSE_MILLIS);
  }

  boolean isOver() {
    return elapsed().compareTo(timeout) >= 0;
  }

  /** The time for one request: at most {@code limit}, and enough to try even if it is late. */
  Duration remaining(Duration limit) {
    Duration left = timeout.minus(elapsed());
    return min(limit, left.toSeconds() < 1 ? Duration.ofSeconds(1) : left);
  }

  private Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}
