package io.levee.ratis.node;

import io.levee.leveldb.StoreOptions;
import io.levee.ratis.control.ControlClient;
import io.levee.ratis.control.ControlException;
import io.levee.ratis.control.NodeReport;
import io.levee.ratis.control.Survey;
import io.levee.ratis.directory.Identity;
import io.levee.ratis.directory.ReplicaDirectory;
import io.levee.ratis.security.TransportSecurity;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaOptions;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;

/** What the parts of a node share, and what does not change while it runs. */
record NodeContext(
    ReplicaDirectory directory,
    ReplicaOptions options,
    StoreOptions storeOptions,
    TransportSecurity security) {

  Peer self() {
    return options.self();
  }

  /** Asks all of {@code peers} but this node. */
  Survey askOthers(Collection<Peer> peers) {
    return ask(peers.stream().filter(peer -> !peer.equals(self())).toList());
  }

  /**
   * Asks the listed peers, {@code known}, and the members that those name, but not this node. An
   * answer from another node or cluster counts as an error.
   */
  Survey askCluster(UUID cluster, Collection<Peer> known) {
    Map<Peer, NodeReport> reports = new LinkedHashMap<>();
    Map<Peer, ControlException> errors = new LinkedHashMap<>();
    Set<Peer> next = new LinkedHashSet<>(options.cluster().peers());
    next.addAll(known);
    while (!next.isEmpty()) {
      Survey survey = askOthers(next);
      next = new LinkedHashSet<>();
      errors.putAll(survey.errors());
      for (Map.Entry<Peer, NodeReport> answer : survey.reports().entrySet()) {
        Identity other = answer.getValue().identity();
        if (other.node().equals(answer.getKey())
            && other.clusterId().equals(Optional.of(cluster))) {
          reports.put(answer.getKey(), answer.getValue());
          next.addAll(answer.getValue().status().members());
        } else {
          errors.put(
              answer.getKey(),
              new ControlException("Node " + answer.getKey() + ": It is not in this cluster."));
        }
      }
      next.removeIf(
          peer -> reports.containsKey(peer) || errors.containsKey(peer) || peer.equals(self()));
    }
    return new Survey(reports, errors);
  }

  Survey ask(Collection<Peer> peers) {
    return Survey.of(peers, security, answerTime());
  }

  ControlClient connect(Peer peer) {
    return new ControlClient(peer, security, answerTime());
  }

  private Duration answerTime() {
    return options.electionTimeout().plusSeconds(2);
  }

  /** Runs each task on a new daemon thread. */
  Executor threads(String job) {
    return task ->
        Thread.ofPlatform().daemon().name("levee-" + job + " " + self().id()).start(task);
  }
}
