package io.levee.cli.cluster;

import io.levee.cli.console.Plural;
import io.levee.cli.console.Printable;
import io.levee.cli.console.TextTable;
import io.levee.store.cluster.ClusterStatus;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The result of {@code levee cluster status}. What is unknown is null, as in its JSON form. */
record StatusReport(
    boolean healthy, String clusterId, String leader, List<Node> nodes, List<String> problems) {

  /** Under load a follower is always a few entries behind. */
  static final int MAX_LAG = 1000;

  private static final String DOWN = "DOWN";

  record Node(
      String id,
      String address,
      boolean member,
      String role,
      Long term,
      Long commitIndex,
      Long appliedIndex,
      Long lag,
      Long logBytes,
      String detail) {}

  static StatusReport of(ClusterStatus cluster) {
    Optional<ReplicaStatus> leader = cluster.leader();
    List<Node> nodes = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    if (leader.isEmpty()) {
      problems.add("there is no leader");
    }
    for (ClusterStatus.Node answer : cluster.nodes()) {
      Node node = node(answer, leader);
      nodes.add(node);
      if (node.member()) {
        problem(node, leader).ifPresent(text -> problems.add("node " + node.id() + " " + text));
      }
    }
    String clusterId =
        cluster.nodes().stream()
            .flatMap(node -> node.status().flatMap(ReplicaStatus::clusterId).stream())
            .findFirst()
            .orElse(null);
    return new StatusReport(
        problems.isEmpty(),
        clusterId,
        leader.map(ReplicaStatus::nodeId).orElse(null),
        nodes,
        problems);
  }

  private static Node node(ClusterStatus.Node answer, Optional<ReplicaStatus> leader) {
    Optional<ReplicaStatus> status = answer.status();
    String id = answer.peer().id();
    return new Node(
        id,
        answer.peer().address(),
        answer.member(),
        status.map(own -> own.role().name()).orElse(DOWN),
        status.map(ReplicaStatus::term).orElse(null),
        status.map(ReplicaStatus::commitIndex).orElse(null),
        status.map(ReplicaStatus::appliedIndex).orElse(null),
        leader
            .map(it -> it.nodeId().equals(id) ? Long.valueOf(0) : it.followerLag().get(id))
            .orElse(null),
        status.map(ReplicaStatus::logBytes).orElse(null),
        status.map(ReplicaStatus::detail).orElse(answer.error()));
  }

  private static Optional<String> problem(Node node, Optional<ReplicaStatus> leader) {
    if (node.role().equals(DOWN)) {
      return Optional.of("is down");
    }
    return switch (ReplicaRole.valueOf(node.role())) {
      case JOINING -> Optional.of("has not joined");
      case INSTALLING -> Optional.of("is installing a snapshot");
      case FAILED -> Optional.of("has failed");
      case STOPPED -> Optional.of("is stopping");
      case LEADER, FOLLOWER, CANDIDATE -> leader.flatMap(it -> problemInFollowing(node, it));
    };
  }

  private static Optional<String> problemInFollowing(Node node, ReplicaStatus leader) {
    if (node.id().equals(leader.nodeId())) {
      return Optional.empty();
    }
    if (!node.role().equals(ReplicaRole.FOLLOWER.name()) || node.term() != leader.term()) {
      return Optional.of("does not follow the leader");
    }
    return Optional.ofNullable(node.lag())
        .filter(lag -> lag > MAX_LAG)
        .map(lag -> "is " + Plural.of(lag, "entry", "entries") + " behind");
  }

  void print(PrintWriter out) {
    out.println(
        Printable.of(
            "%s: %s, %s"
                .formatted(
                    clusterId == null ? "New cluster" : "Cluster " + clusterId,
                    Plural.of(nodes.stream().filter(Node::member).count(), "member"),
                    leader == null ? "no leader" : "leader " + leader)));
    TextTable table =
        new TextTable("Node", "Address", "Member", "Role", "Term", "Applied", "Lag", "Log bytes");
    for (Node node : nodes) {
      table.add(
          node.id(),
          node.address(),
          node.member() ? "yes" : "no",
          node.role().toLowerCase(Locale.ROOT),
          cell(node.term()),
          cell(node.appliedIndex()),
          cell(node.lag()),
          cell(node.logBytes()));
    }
    table.print(out);
    out.println();
    nodes.stream()
        .filter(node -> !node.detail().isEmpty())
        .forEach(node -> out.println(Printable.of(node.id() + ": " + node.detail())));
    out.println(healthy ? "Healthy." : "Not healthy: " + String.join("; ", problems) + ".");
  }

  private static Object cell(Long number) {
    return number == null || number < 0 ? "-" : number;
  }
}
