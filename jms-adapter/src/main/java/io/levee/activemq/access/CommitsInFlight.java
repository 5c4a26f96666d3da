package io.levee.activemq.access;

import io.levee.store.MessageStore;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * What was handed to the store for one destination and is not written yet. Only those who read wait
 * for it: what they find is as if each commit had been waited for by whoever asked for it.
 */
public final class CommitsInFlight {

  private final StoreGate gate;
  private final Map<Long, CompletableFuture<?>> running = new ConcurrentHashMap<>();
  private final AtomicLong last = new AtomicLong();

  public CommitsInFlight(StoreGate gate) {
    this.gate = gate;
  }

  public void add(CompletableFuture<?> commit) {
    Long number = last.incrementAndGet();
    running.put(number, commit);
    CompletableFuture<?> unused = commit.whenComplete((done, failure) -> running.remove(number));
  }

  /** What the store answers when all that is in flight now is written. */
  public <T> T ask(Function<MessageStore, T> question) throws IOException {
    for (CompletableFuture<?> commit : running.values()) {
      awaitEnd(commit);
    }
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
