package io.levee.cli.cluster;

import io.levee.cli.console.Plural;
import io.levee.cli.console.TextTable;
import io.levee.store.PlainText;
import io.levee.store.cluster.ClusterStatus;
import io.levee.store.cluster.ReplicaHealth;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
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
      String detail,
      String version,
      Integer format,
      Long oldestCommitAgeMillis,
      Long diskStallMillis,
      String damage,
      String lastScrub,
      String certificateExpiry) {}

  static StatusReport of(ClusterStatus cluster) {
    return of(cluster, -1);
  }

  /** Every member must have applied the entry at {@code due}, which was committed a while ago. */
  static StatusReport of(ClusterStatus cluster, long due) {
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
        answer
            .status()
            .flatMap(ReplicaStatus::health)
            .flatMap(StatusReport::illness)
            .or(() -> problem(node, leader))
            .or(() -> overdue(node, due))
            .ifPresent(text -> problems.add("node " + node.id() + " " + text));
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
    Optional<ReplicaHealth> health = status.flatMap(ReplicaStatus::health);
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
        status.map(ReplicaStatus::detail).orElse(answer.error()),
        health.map(ReplicaHealth::version).orElse(null),
        status.map(own -> health.map(ReplicaHealth::format).orElse(1)).orElse(null),
        health.map(it -> it.oldestCommitAge().toMillis()).orElse(null),
        health.map(it -> it.diskStall().toMillis()).orElse(null),
        health.flatMap(ReplicaHealth::damage).orElse(null),
        health.flatMap(ReplicaHealth::lastScrub).map(StatusReport::text).orElse(null),
        health.flatMap(ReplicaHealth::certificateExpiry).map(StatusReport::text).orElse(null));
  }

  private static String text(Instant instant) {
    return instant.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private static Optional<String> illness(ReplicaHealth health) {
    if (health.damage().isPresent()) {
      return Optional.of("is recovering from damage");
    }
    if (health.isStalled()) {
      return Optional.of(
          health.diskStall().compareTo(ReplicaHealth.STALLED_AFTER) >= 0
              ? "has waited " + health.diskStall().toSeconds() + " s for its disk"
              : "has waited " + health.oldestCommitAge().toSeconds() + " s for a commit");
    }
    return health
        .certificateExpiry()
        .filter(Instant.now()::isAfter)
        .map(at -> "has an expired certificate");
  }

  private static Optional<String> overdue(Node node, long due) {
    return Optional.ofNullable(node.appliedIndex())
        .filter(applied -> applied < due)
        .map(applied -> "has not applied entry " + due);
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
        PlainText.of(
            "%s: %s, %s"
                .formatted(
                    clusterId == null ? "New cluster" : "Cluster " + clusterId,
                    Plural.of(nodes.stream().filter(Node::member).count(), "member"),
                    leader == null ? "no leader" : "leader " + leader)));
    TextTable table =
        new TextTable(
            "Node",
            "Address",
            "Member",
            "Role",
            "Term",
            "Applied",
            "Lag",
            "Log bytes",
            "Version",
            "Scrubbed");
    for (Node node : nodes) {
      table.add(
          node.id(),
          node.address(),
          node.member() ? "yes" : "no",
          node.role().toLowerCase(Locale.ROOT),
          cell(node.term()),
          cell(node.appliedIndex()),
          cell(node.lag()),
          cell(node.logBytes()),
          node.format() == null
              ? "-"
              : "%s (format %d)"
                  .formatted(Objects.requireNonNullElse(node.version(), "unknown"), node.format()),
          Objects.requireNonNullElse(node.lastScrub(), "-"));
    }
    table.print(out);
    out.println();
    nodes.stream()
        .filter(node -> !node.detail().isEmpty())
        .forEach(node -> out.println(PlainText.of(node.id() + ": " + node.detail())));
    if (nodes.stream()
            .filter(node -> node.member() && node.format() != null)
            .map(node -> node.version() + " " + node.format())
            .distinct()
            .count()
        > 1) {
      out.println("The members run different releases. Finish the upgrade.");
    }
    out.println(healthy ? "Healthy." : "Not healthy: " + String.join("; ", problems) + ".");
  }

  private static Object cell(Long number) {
    return number == null || number < 0 ? "-" : number;
  }
}
