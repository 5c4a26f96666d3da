package io.levee.ratis.admin;

import static io.levee.ratis.TestReplicas.LIMIT;
import static io.levee.ratis.admin.Orders.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.cluster.Cluster;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.ratis.TestReplicas;
import io.levee.store.StoreException.Code;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.ClusterStatus;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.StopCheck;
import io.levee.store.cluster.Verification;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator's procedures on one cluster of three nodes. Each test leaves it whole. */
@Tag("slow")
final class OperationsTest {

  private static final Duration BRIEFLY = Duration.ofMillis(1);

  @TempDir private static Path root;
  private static TestReplicas cluster;
  private static ClusterAdmin admin;

  private String leader;
  private String follower;

  @BeforeAll
  static void start() {
    cluster = new TestReplicas(root, "a", "b", "c").startAll();
    admin = cluster.admin();
    Orders.send(cluster, "first");
  }

  @AfterAll
  static void stop() {
    admin.close();
    cluster.close();
  }

  @BeforeEach
  void findRoles() {
    cluster.awaitCaughtUp();
    leader = cluster.awaitLeader().id();
    follower = cluster.others(leader).get(0);
  }

  @Test
  void oneFollowerIsEnoughToFindTheMembersAndTheLeader() {
    try (ClusterAdmin viaFollower =
        Cluster.admin(ClusterOptions.of(List.of(cluster.peer(follower))))) {
      ClusterStatus status = viaFollower.status();
      assertThat(status.nodes()).map(ClusterStatus.Node::peer).isEqualTo(cluster.peers());
      assertThat(status.nodes()).allMatch(node -> node.member() && node.status().isPresent());
      assertThat(status.leader().orElseThrow().nodeId()).isEqualTo(leader);

      viaFollower.transfer(follower, LIMIT);
      long term = cluster.node(follower).status().term();
      viaFollower.transfer(follower, LIMIT);

      assertThat(cluster.awaitLeader().id()).isEqualTo(follower);
      assertThat(cluster.awaitLeader().leadership().term()).isEqualTo(term);
    }
  }

  @Test
  void aStopIsPreparedOnlyIfTheMajorityCanSpareTheNode() {
    assertThat(admin.checkStop(leader, LIMIT).leaderId()).contains(leader);
    assertThat(admin.prepareStop(follower, LIMIT))
        .matches(check -> check.safe() && !check.handedOver());
    assertFails(Code.CLUSTER_CONFIGURATION, () -> admin.prepareStop("x", LIMIT), "no member 'x'");

    StopCheck prepared = admin.prepareStop(leader, LIMIT);
    assertThat(prepared.handedOver()).isTrue();
    assertThat(prepared.remaining()).isEqualTo(cluster.others(leader));
    String next = prepared.leaderId().orElseThrow();
    assertThat(cluster.node(next).status().role()).isEqualTo(ReplicaRole.LEADER);

    cluster.stop(leader);
    try {
      StopCheck refused = admin.prepareStop(next, Duration.ofDays(1));
      assertThat(refused.safe()).isFalse();
      assertThat(refused.handedOver()).isFalse();
      assertThat(refused.problems())
          .anyMatch(text -> text.startsWith("Node " + leader + " is down"));
    } finally {
      cluster.start(leader);
    }
    assertThat(admin.checkStop(next, LIMIT).safe()).isTrue();
  }

  @Test
  void aRollingRestartUnderWritesLosesNothing() {
    BackgroundSender sender = new BackgroundSender(cluster);
    try (sender) {
      for (String id : Stream.concat(cluster.others(leader).stream(), Stream.of(leader)).toList()) {
        cluster.stop(id);
        sender.awaitProgress();
        cluster.start(id);
        cluster.awaitStatus(id, status -> status.role() == ReplicaRole.FOLLOWER);
        assertEqualReplicas();
      }
    }

    assertThat(Orders.headers(cluster))
        .doesNotHaveDuplicates()
        .containsSubsequence(sender.confirmed());
  }

  @Test
  void aReplicaThatDiffersIsFoundAndReplaced() throws IOException {
    Peer peer = cluster.peer(follower);
    cluster.stop(follower);
    try (Engine engine =
        LevelDbEngine.openExisting(
                cluster.directory(follower).resolve("store"), StoreOptions.DEFAULT.engineOptions())
            .engine()) {
      Batch stray = new Batch();
      stray.put(new byte[] {(byte) 0xfe}, new byte[] {1});
      engine.write(stray, Durability.SYNC);
    }
    cluster.start(follower);
    cluster.awaitStatus(follower, status -> status.role() == ReplicaRole.FOLLOWER);

    Verification result = admin.verify(LIMIT);
    assertThat(result.equal()).isFalse();
    assertThat(result.nodes()).allMatch(node -> node.digest().isPresent());
    assertThat(
            result.nodes().stream()
                .filter(node -> !node.peer().equals(peer))
                .map(Verification.Node::digest)
                .distinct())
        .hasSize(1);

    cluster.stop(follower);
    cluster.wipe(follower);
    assertFails(Code.CLUSTER_CONFIGURATION, () -> cluster.start(follower), "levee cluster remove");
    assertFails(
        Code.CLUSTER_UNAVAILABLE,
        () -> admin.add(peer, BRIEFLY),
        "already a member",
        "levee cluster remove");
    admin.remove(follower, LIMIT);
    admin.remove(follower, LIMIT);
    Orders.send(cluster, "with two members");
    cluster.start(follower);
    admin.add(peer, LIMIT);
    admin.add(peer, LIMIT);

    assertEqualReplicas();
    admin.transfer(follower, LIMIT);
    assertThat(Orders.headers(cluster)).startsWith("first").endsWith("with two members");
  }

  @Test
  void membersThatAreDownAreReportedAndNotReliedOn() {
    String other = cluster.others(leader).get(1);
    cluster.stop(follower);

    assertThat(admin.status().nodes())
        .filteredOn(node -> node.status().isEmpty())
        .singleElement()
        .matches(node -> node.member() && node.error().startsWith("No answer"));
    Verification result = admin.verify(LIMIT);
    assertThat(result.equal()).isFalse();
    assertThat(result.nodes())
        .filteredOn(node -> node.digest().isEmpty())
        .map(node -> node.peer().id())
        .containsExactly(follower);
    assertFails(Code.CLUSTER_UNAVAILABLE, () -> admin.transfer(follower, LIMIT), "Start it");
    for (String running : List.of(leader, other)) {
      assertFails(
          Code.CLUSTER_CONFIGURATION,
          () -> admin.remove(running, LIMIT),
          "no running majority",
          "start or remove " + follower);
    }

    cluster.stop(other);
    cluster.restart(leader);
    assertFails(Code.CLUSTER_UNAVAILABLE, () -> admin.remove(follower, BRIEFLY), "no leader");
    CompletableFuture<Void> duringElection =
        CompletableFuture.runAsync(
            () -> admin.transfer(leader, LIMIT), task -> new Thread(task).start());
    cluster.startAll();
    duringElection.join();
    assertThat(cluster.awaitLeader().id()).isEqualTo(leader);
    assertEqualReplicas();
  }

  @Test
  void wrongIdsAndAddressesAreRefused() {
    Peer b = cluster.peer("b");
    assertRefused(() -> admin.transfer("x\u001b", LIMIT), "no member 'x\\u001b'", "a, b, c");
    assertRefused(() -> admin.remove("x", LIMIT), "no member 'x'");
    assertRefused(() -> admin.add(TestReplicas.freePeer("b"), LIMIT), "same id");
    assertRefused(() -> admin.add(new Peer("d", b.host(), b.port()), LIMIT), "same address");
    assertRefused(() -> statusOf(new Peer("x", b.host(), b.port())), "at that address is " + b);
    assertFails(
        Code.CLUSTER_UNAVAILABLE,
        () -> admin.add(TestReplicas.freePeer("d"), BRIEFLY),
        "Start it on an empty directory");
    assertFails(
        Code.CLUSTER_UNAVAILABLE, () -> statusOf(TestReplicas.freePeer("a")), "No node answered");

    assertThat(cluster.node(leader).status().members()).isEqualTo(cluster.peers());
  }

  @Test
  void aNodeOfAnotherClusterIsRefused(@TempDir Path elsewhere) {
    try (TestReplicas other = new TestReplicas(elsewhere, "x", "y")) {
      Peer x = other.peer("x");
      other.start("x");
      assertRefused(() -> admin.add(x, LIMIT), "waits for another cluster");
      assertRefused(() -> admin.add(new Peer("d", x.host(), x.port()), LIMIT), "set up as " + x);

      other.start("y");
      other.awaitLeader();
      assertRefused(() -> admin.add(x, LIMIT), "belongs to another cluster");
      assertRefused(() -> statusOf(cluster.peer("a"), x), "different clusters");
    }
    assertThat(cluster.node(leader).status().members()).isEqualTo(cluster.peers());
  }

  private static void statusOf(Peer... peers) {
    try (ClusterAdmin listed = Cluster.admin(ClusterOptions.of(List.of(peers)))) {
      listed.status();
    }
  }

  private static void assertRefused(ThrowingCallable call, String... words) {
    assertFails(Code.CLUSTER_CONFIGURATION, call, words);
  }

  private static void assertEqualReplicas() {
    Verification result = admin.verify(LIMIT);
    assertThat(result.nodes()).hasSize(3);
    assertThat(result.equal()).as("%s", result).isTrue();
  }
}
