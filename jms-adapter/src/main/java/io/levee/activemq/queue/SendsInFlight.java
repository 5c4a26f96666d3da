package io.levee.activemq.queue;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.command.ProducerId;

/**
 * The sends that queues have accepted and the store has not written yet, indexed by producer. The
 * broker asks for the last stored sequence of every new producer on a reconnected connection, and
 * the answer must include these without visiting every queue. Thread-safe.
 */
public final class SendsInFlight {

  private final Map<ProducerId, Map<EarlyAddition, EarlyAdditions>> byProducer =
      new ConcurrentHashMap<>();

  /** Commits complete in order, so the last one of a producer stands for all. */
  private final Map<ProducerId, CompletableFuture<?>> lastPipelined = new ConcurrentHashMap<>();

  /** Tracks a commit that the store has begun, until it completes. */
  void add(ProducerId producer, CompletableFuture<?> commit) {
    lastPipelined.put(producer, commit);
    CompletableFuture<?> unused =
        commit.whenComplete((done, failure) -> lastPipelined.remove(producer, commit));
  }

  /** Tracks {@code send}, which {@code queue} has accepted, until it completes. */
  void add(ProducerId producer, EarlyAddition send, EarlyAdditions queue) {
    byProducer.compute(
        producer,
        (id, known) -> {
          Map<EarlyAddition, EarlyAdditions> sends =
              known == null ? new ConcurrentHashMap<>(2) : known;
          sends.put(send, queue);
          return sends;
        });
    CompletableFuture<?> unused =
        send.answer().whenComplete((done, failure) -> remove(producer, send));
  }

  private void remove(ProducerId producer, EarlyAddition send) {
    byProducer.computeIfPresent(
        producer,
        (id, sends) -> {
          sends.remove(send);
          return sends.isEmpty() ? null : sends;
        });
  }

  /** Starts the pending writes of {@code producer} and waits until they have completed. */
  public void await(ProducerId producer) {
    Map<EarlyAddition, EarlyAdditions> sends =
        new HashMap<>(byProducer.getOrDefault(producer, Map.of()));
    sends.forEach((send, queue) -> queue.begin(send));
    sends.keySet().forEach(EarlyAddition::awaitAnswer);
    awaitPipelined(producer);
  }

  /** Waits until the pipelined commits of {@code producer} have succeeded or failed. */
  public void awaitPipelined(ProducerId producer) {
    CompletableFuture<?> commit = lastPipelined.get(producer);
    if (commit != null) {
      commit.exceptionally(reportedBySender -> null).join();
    }
  }
}
