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
 * What was handed to the store for one destination and is not written yet. Only those who read wait
 * for it: what they find is as if each commit had been waited for by whoever asked for it.
 */
final class CommitsInFlight {

  private final StoreGate gate;

  /** Commits end nearly in order. A hash table would keep the size of the largest burst. */
  private final Queue<CompletableFuture<?>> running = new ArrayDeque<>();

  CommitsInFlight(StoreGate gate) {
    this.gate = gate;
  }

  void add(CompletableFuture<?> commit) {
    synchronized (running) {
      running.add(commit);
    }
    CompletableFuture<?> unused = commit.whenComplete((done, failure) -> dropEnded());
  }

  private void dropEnded() {
    synchronized (running) {
      while (!running.isEmpty() && running.peek().isDone()) {
        running.remove();
      }
    }
  }

  /** What the store answers when all that is in flight now is written. */
  <T> T ask(Function<MessageStore, T> question) throws IOException {
    List<CompletableFuture<?>> awaited;
    synchronized (running) {
      awaited = running.stream().filter(commit -> !commit.isDone()).toList();
    }
    awaited.forEach(CommitsInFlight::awaitEnd);
    return gate.ask(question);
  }

  /** What became of it is the matter of whoever asked for it. */
  private static void awaitEnd(CompletableFuture<?> commit) {
    try {
      commit.join();
    } catch (CompletionException | CancellationException e) {
      // Nothing of it is in the store.
    }
  }
}
