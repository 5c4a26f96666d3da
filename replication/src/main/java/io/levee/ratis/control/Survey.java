package io.levee.ratis.control;

import io.levee.ratis.security.TransportSecurity;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaRole;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * The reports of several nodes, asked at the same time.
 *
 * @param reports by the peer that was asked, which need not be the node that answered
 * @param errors of the peers that did not answer
 */
public record Survey(Map<Peer, NodeReport> reports, Map<Peer, ControlException> errors) {

  private static final Executor OWN_THREAD =
      task -> Thread.ofPlatform().daemon().name("levee-survey").start(task);

  public static Survey of(Collection<Peer> peers, TransportSecurity security, Duration answerTime) {
    peers.forEach(security::requireAllowed);
    Map<Peer, CompletableFuture<NodeReport>> calls = new LinkedHashMap<>();
    for (Peer peer : peers) {
      calls.put(
          peer, CompletableFuture.supplyAsync(() -> ask(peer, security, answerTime), OWN_THREAD));
    }
    Map<Peer, NodeReport> reports = new LinkedHashMap<>();
    Map<Peer, ControlException> errors = new LinkedHashMap<>();
    calls.forEach((peer, call) -> {
      try {
        reports.put(peer, call.join());
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof ControlException error)) {
          throw e;
        }
        errors.put(peer, error);
      }
    });
    return new Survey(Collections.unmodifiableMap(reports), Collections.unmodifiableMap(errors));
  }

  private static NodeReport ask(Peer peer, TransportSecurity security, Duration answerTime) {
    try (ControlClient client = new ControlClient(peer, security, answerTime)) {
      return client.report();
    }
  }

  /** The node that claims to lead, in the highest term. */
  public Optional<NodeReport> leader() {
    return reports.values().stream()
        .filter(report -> report.status().role() == ReplicaRole.LEADER)
        .max(Comparator.comparingLong(report -> report.status().term()));
  }
}
