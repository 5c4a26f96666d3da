package io.levee.faults.cluster;

import io.levee.store.cluster.ClusterStatus;
import io.levee.store.cluster.ReplicaHealth;
import io.levee.store.cluster.ReplicaStatus;
import io.levee.system.TestCluster;
import java.util.Optional;
import java.util.stream.Collectors;

/** Judges what the nodes report about themselves. */
public final class ClusterHealth {

  private ClusterHealth() {}

  /**
   * Returns whether all nodes are members, follow one leader, have applied {@code index} and report
   * no damage.
   */
  public static boolean isHealthy(ClusterStatus status, long index) {
    return TestCluster.hasCaughtUp(status, index)
        && status.nodes().stream()
            .allMatch(
                node -> node.member() && node.status().flatMap(ClusterHealth::damage).isEmpty());
  }

  /** Returns the damage that a node has found and not yet healed. */
  public static Optional<String> damage(ReplicaStatus status) {
    return status.health().flatMap(ReplicaHealth::damage);
  }

  /** Returns one line for each node. */
  public static String describe(ClusterStatus status) {
    return status.nodes().stream()
        .map(
            node ->
                "\n  %s%s: %s"
                    .formatted(
                        node.peer().id(),
                        node.member() ? "" : " (no member)",
                        node.status().map(ClusterHealth::describe).orElse(node.error())))
        .collect(Collectors.joining());
  }

  private static String describe(ReplicaStatus status) {
    return "%s, term %d, committed %d, applied %d. %s %s"
        .formatted(
            status.role(),
            status.term(),
            status.commitIndex(),
            status.appliedIndex(),
            status.detail(),
            damage(status).orElse(""));
  }
}
