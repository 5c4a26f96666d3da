package io.levee.store.cluster;

import java.util.List;
import java.util.Optional;

/**
 * What the nodes of a cluster reported.
 *
 * @param nodes the members, followed by listed peers that are not members
 */
public record ClusterStatus(List<Node> nodes) {

  /**
   * The answer of one node.
   *
   * @param peer the node
   * @param member whether it votes, according to the leader or else the most current node
   * @param status empty if it did not answer
   * @param error why it did not answer; otherwise empty
   */
  public record Node(Peer peer, boolean member, Optional<ReplicaStatus> status, String error) {}

  /** Copies the list. */
  public ClusterStatus {
    nodes = List.copyOf(nodes);
  }

  /** Returns the status of the leader. If two nodes claim the role, the higher term counts. */
  public Optional<ReplicaStatus> leader() {
    return nodes.stream()
        .flatMap(node -> node.status().stream())
        .filter(status -> status.role() == ReplicaRole.LEADER)
        .max((one, other) -> Long.compare(one.term(), other.term()));
  }
}
