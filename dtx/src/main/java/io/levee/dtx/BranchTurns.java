package io.levee.dtx;

import io.levee.store.BranchId;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets the calls for one branch go one after the other, and those for others go on beside them. A
 * transaction manager may roll a branch back while its prepare is still being written, and an
 * operator may end it at the same moment: each shall find what the one before has left.
 *
 * <p>For any thread; one that has the turn of a branch must not take it again.
 */
public final class BranchTurns {

  /** What is done in a turn. */
  public interface Step<T, E extends Exception> {
    T run() throws E;
  }

  /** Each future completes when its turn ends. */
  private final Map<BranchId, CompletableFuture<Void>> taken = new ConcurrentHashMap<>();

  /** Does {@code step} when every earlier call for {@code branch} has returned. */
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
