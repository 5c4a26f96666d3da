package io.levee.dtx;

import io.levee.store.BranchId;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A lock per XA branch: calls for one branch run one at a time, and calls for different branches
 * run concurrently. A transaction manager may roll a branch back while its prepare is still being
 * written, and an operator may complete it at the same moment. Each must see the result of the
 * previous call.
 *
 * <p>Thread-safe, but not reentrant.
 */
public final class BranchLocks {

  /** An action that runs under a branch's lock. */
  public interface Step<T, E extends Exception> {
    /** Runs the action and returns its result. */
    T run() throws E;
  }

  /** Each future completes when its turn ends. */
  private final Map<BranchId, CompletableFuture<Void>> taken = new ConcurrentHashMap<>();

  /**
   * Waits for the lock of {@code branch}, runs {@code step} under it and returns the result. An
   * interrupt does not end the wait, and the thread keeps its interrupt status.
   */
  public <T, E extends Exception> T take(BranchId branch, Step<T, E> step) throws E {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    CompletableFuture<Void> earlier;
    while ((earlier = taken.putIfAbsent(branch, turn)) != null) {
      earlier.join(); // waits through interrupts and keeps the flag
    }
    try {
      return step.run();
    } finally {
      taken.remove(branch);
      turn.complete(null);
    }
  }
}
