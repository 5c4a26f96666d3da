package io.levee.activemq.destination;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.command.ProducerId;

/**
 * The pending sends of all queues, by producer. The broker asks for the last stored sequence of
 * every new producer on a reconnected connection, and the answer must include these without
 * visiting every queue. Thread-safe.
 */
public final class SendsInFlight {

  // Each set is guarded by the map's lock on its key.
  private final Map<ProducerId, Set<PendingSend>> byProducer = new ConcurrentHashMap<>();

  /** Tracks a send that is started, or is in {@link DelayedWrites}, until it is done. */
  void add(ProducerId producer, PendingSend send) {
    byProducer.compute(
        producer,
        (id, known) -> {
          Set<PendingSend> sends = known == null ? new HashSet<>(2) : known;
          sends.add(send);
          return sends;
        });
    send.whenDone(failure -> remove(producer, send));
  }

  private void remove(ProducerId producer, PendingSend send) {
    byProducer.computeIfPresent(
        producer,
        (id, sends) -> {
          sends.remove(send);
          return sends.isEmpty() ? null : sends;
        });
  }

  /** Starts the delayed sends of {@code producer}, and waits until all of its sends are done. */
  public void await(ProducerId producer) {
    List<PendingSend> pending = new ArrayList<>();
    byProducer.computeIfPresent(
        producer,
        (id, sends) -> {
          pending.addAll(sends);
          return sends;
        });
    pending.forEach(PendingSend::endDelay);
    pending.forEach(PendingSend::awaitDone);
  }
}
