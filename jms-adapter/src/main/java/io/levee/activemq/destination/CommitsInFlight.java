package io.levee.activemq.destination;

import io.levee.activemq.access.StoreGate;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * One destination's commits that are submitted but not yet written. Only reads wait for them, so a
 * read sees the same state as if every commit had been synchronous.
 */
final class CommitsInFlight {

  private final StoreGate gate;

  /**
   * A queue, because commits finish nearly in order and a hash table would never shrink after a
   * burst.
   */
  private final Queue<CompletableFuture<?>> running = new ArrayDeque<>();

  CommitsInFlight(StoreGate gate) {
    this.gate = gate;
  }

  void add(CompletableFuture<?> commit) {
    synchronized (running) {
      running.add(commit);
    }
    var _ = commit.whenComplete((done, failure) -> dropEnded());
  }

  private void dropEnded() {
    synchronized (running) {
      while (!running.isEmpty() && running.peek().isDone()) {
        running.remove();
      }
    }
  }

  /** Waits for the commits that are in flight now, then runs the query. */
  <T> T call(Function<MessageStore, T> operation) throws IOException {
    List<CompletableFuture<?>> awaited;
    synchronized (running) {
      awaited = running.stream().filter(commit -> !commit.isDone()).toList();
    }
    awaited.forEach(CommitsInFlight::awaitEnd);
    return gate.call(operation);
  }

  /** Ignores the outcome, which the submitter of the commit handles. */
  private static void awaitEnd(CompletableFuture<?> commit) {
    try {
      commit.join();
    } catch (CompletionException | CancellationException e) {
      // The commit changed nothing in the store.
    }
  }
}
