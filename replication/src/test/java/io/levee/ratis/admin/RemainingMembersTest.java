package io.levee.ratis.admin;

import static io.levee.store.cluster.ReplicaRole.CANDIDATE;
import static io.levee.store.cluster.ReplicaRole.FOLLOWER;
import static io.levee.store.cluster.ReplicaRole.INSTALLING;
import static io.levee.store.cluster.ReplicaRole.LEADER;
import static io.levee.store.cluster.ReplicaRole.STOPPED;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.cluster.ClusterStatus;
import io.levee.store.cluster.ClusterStatus.Node;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaHealth;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import io.levee.store.cluster.StopCheck;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The verdict on a stop, for states that are hard to hold still. */
final class RemainingMembersTest {

  private static final Map<String, Long> LAGS = Map.of("b", 0L, "c", 1000L, "d", 0L, "e", 1001L);
  private static final Node A = node("a", LEADER, 7, null);
  private static final Node B = node("b", FOLLOWER, 7, null);
  private static final Node C = node("c", FOLLOWER, 7, null);

  @Test
  void threeMembersSpareOneAndFiveSpareTwo() {
    assertThat(stopping("a", A, B, C).check())
        .isEqualTo(new StopCheck("a", 2, List.of("b", "c"), List.of(), Optional.of("a"), false));
    assertThat(stopping("c", A, B, down("c")).check().safe()).isTrue();
    assertThat(stopping("b", A, B, down("c")).check().safe()).isFalse();
    assertThat(stopping("a", A, B, C, node("d", FOLLOWER, 7, null), down("e")).check().safe())
        .isTrue();
    assertThat(stopping("a", A, B, C, down("d"), down("e")).check().safe()).isFalse();
  }

  @Test
  void aNodeThatIsNoMemberNeitherCountsNorIsNeeded() {
    Node outsider = new Node(C.peer(), false, C.status(), "");

    assertThat(stopping("c", A, B, outsider).check().safe()).isTrue();
    assertThat(stopping("b", A, B, outsider).check().safe()).isFalse();
    assertThat(stopping("b", A, B, outsider).check().problems())
        .containsExactly("A cluster of fewer than three members needs all of them.");
  }

  @Test
  void aRunningMemberThatIsUnfitIsWorthWaitingFor() {
    Duration none = Duration.ZERO;
    Map.of(
            node("c", CANDIDATE, 7, null), "does not follow",
            node("c", FOLLOWER, 6, null), "does not follow",
            node("f", FOLLOWER, 7, null), "does not follow",
            node("e", FOLLOWER, 7, null), "1001 log entries behind",
            node("c", INSTALLING, 7, null), "has the role installing",
            node("c", FOLLOWER, 7, health(none, "a bad block", Instant.MAX)), "damage",
            node("c", FOLLOWER, 7, health(Duration.ofSeconds(3), null, Instant.MAX)), "its disk",
            node("c", FOLLOWER, 7, health(none, null, Instant.EPOCH)), "expired certificate")
        .forEach((unfit, problem) -> {
          RemainingMembers rest = stopping("b", A, B, unfit);
          assertThat(rest.check().safe()).as(problem).isFalse();
          assertThat(rest.check().problems()).singleElement().asString().contains(problem);
          assertThat(rest.enoughAreRunning()).isTrue();
        });
  }

  @Test
  void anElectionIsWorthWaitingFor() {
    RemainingMembers rest = stopping("a", down("a"), B, C);

    assertThat(rest.check().safe()).isFalse();
    assertThat(rest.check().problems()).containsExactly("The cluster has no leader.");
    assertThat(rest.enoughAreRunning()).isTrue();
  }

  @Test
  void aClusterThatShutsDownIsNotWaitedFor() {
    assertThat(stopping("a", A, B, down("c")).enoughAreRunning()).isFalse();
    assertThat(stopping("a", A, B, node("c", STOPPED, 7, null)).enoughAreRunning()).isFalse();
    assertThat(stopping("a", A).enoughAreRunning()).isFalse();
  }

  private static RemainingMembers stopping(String id, Node... nodes) {
    return new RemainingMembers(new ClusterStatus(List.of(nodes)), id);
  }

  private static ReplicaHealth health(Duration diskStall, String damage, Instant expiry) {
    return new ReplicaHealth(
        "1",
        3,
        Duration.ZERO,
        diskStall,
        Optional.ofNullable(damage),
        Optional.of(expiry),
        Optional.empty());
  }

  private static Node down(String id) {
    return new Node(new Peer(id, id, 1), true, Optional.empty(), "No answer.");
  }

  private static Node node(String id, ReplicaRole role, long term, ReplicaHealth health) {
    ReplicaStatus status =
        new ReplicaStatus(
            id,
            Optional.empty(),
            role,
            term,
            Optional.of("a"),
            9,
            9,
            List.of(),
            role == LEADER ? LAGS : Map.of(),
            0,
            "",
            Optional.empty(),
            Optional.ofNullable(health));
    return new Node(new Peer(id, id, 1), true, Optional.of(status), "");
  }
}
