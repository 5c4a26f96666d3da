package io.levee.ratis.admin;

import io.levee.store.cluster.ClusterStatus;
import io.levee.store.cluster.ReplicaHealth;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import io.levee.store.cluster.StopCheck;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Judges the members that remain when the node {@code stopping} stops. */
record RemainingMembers(ClusterStatus cluster, String stopping) {

  StopCheck check() {
    List<String> counted = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    if (cluster.leader().isEmpty()) {
      problems.add("The cluster has no leader.");
    }
    for (ClusterStatus.Node member : others()) {
      String id = member.peer().id();
      Optional<String> problem =
          member.status().isEmpty()
              ? Optional.of("is down. " + member.error())
              : problem(member.status().get());
      if (problem.isPresent()) {
        problems.add(("Node " + id + " " + problem.get()).strip());
      } else if (cluster.leader().isPresent()) {
        counted.add(id);
      }
    }
    if (!members().isEmpty() && others().size() < majority()) {
      problems.add("A cluster of fewer than three members needs all of them.");
    }
    return new StopCheck(
        stopping,
        majority(),
        counted,
        problems,
        cluster.leader().map(ReplicaStatus::nodeId),
        false);
  }

  /** Whether enough of them run for the check to pass once they have elected and caught up. */
  boolean enoughAreRunning() {
    long running =
        others().stream()
            .flatMap(member -> member.status().stream())
            .filter(own -> own.role() != ReplicaRole.FAILED && own.role() != ReplicaRole.STOPPED)
            .count();
    return running >= majority();
  }

  private Optional<String> problem(ReplicaStatus member) {
    return switch (member.role()) {
      case LEADER, FOLLOWER, CANDIDATE ->
          member
              .health()
              .flatMap(RemainingMembers::illness)
              .or(() -> cluster.leader().flatMap(leader -> problemInFollowing(member, leader)));
      case JOINING, INSTALLING, STOPPED, FAILED ->
          Optional.of(
              "has the role %s. %s"
                  .formatted(member.role().name().toLowerCase(Locale.ROOT), member.detail()));
    };
  }

  /** A damaged node may withhold its vote, and an expired certificate opens no new connection. */
  private static Optional<String> illness(ReplicaHealth health) {
    if (health.damage().isPresent()) {
      return Optional.of("is recovering from damage.");
    }
    if (health.isStalled()) {
      return Optional.of("is waiting for its disk or a commit.");
    }
    return health
        .certificateExpiry()
        .filter(Instant.now()::isAfter)
        .map(at -> "has an expired certificate.");
  }

  private static Optional<String> problemInFollowing(ReplicaStatus member, ReplicaStatus leader) {
    if (member.nodeId().equals(leader.nodeId())) {
      return Optional.empty();
    }
    Long lag = leader.followerLag().get(member.nodeId()); // unknown until the term's first commit
    if (member.role() != ReplicaRole.FOLLOWER || member.term() != leader.term() || lag == null) {
      return Optional.of("does not follow the leader.");
    }
    return lag > Preconditions.MAX_SUCCESSOR_LAG
        ? Optional.of("is " + lag + " log entries behind.")
        : Optional.empty();
  }

  private int majority() {
    return members().size() / 2 + 1;
  }

  private List<ClusterStatus.Node> members() {
    return cluster.nodes().stream().filter(ClusterStatus.Node::member).toList();
  }

  private List<ClusterStatus.Node> others() {
    return members().stream().filter(member -> !member.peer().id().equals(stopping)).toList();
  }
}
