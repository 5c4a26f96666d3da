package io.levee.ratis.node;

import static io.levee.ratis.Queues.bodies;
import static io.levee.ratis.Queues.send;
import static io.levee.ratis.Refusals.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.cluster.Cluster;
import io.levee.ratis.TestReplicas;
import io.levee.ratis.directory.FileTrees;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Only a and b have confirmed the last commits, because c was down. Then a power cut stops both,
 * and b's store loses its unsynced writes. If b votes for c without those commits, they are lost.
 */
@Timeout(300)
@Tag("slow")
class ForgettingTest {
  private static final String[] ALL = {
    "on all nodes", "third to last", "second to last", "the very last"
  };

  private static TestReplicas cluster;
  private static NodeFiles original;
  private NodeFiles b;

  @BeforeAll
  static void cutThePower(@TempDir Path root) throws IOException {
    cluster = new TestReplicas(root, "a", "b", "c").startAll();
    original = new NodeFiles(Files.createDirectory(root.resolve("original")));
    send(cluster.transferTo("a").store(), "orders", ALL[0]);
    cluster.awaitCaughtUp();
    cluster.stop("b");
    Path synced = files("b").save("store", root.resolve("b store"));
    cluster.start("b");
    cluster.awaitHealthy();
    Path killed = files("c").saveRunningRaft(root.resolve("c raft"));
    cluster.stop("c");
    files("c").restore("raft", killed);
    MessageStore store = cluster.transferTo("a").store();
    send(store, "orders", ALL[1]);
    send(store, "orders", ALL[2]);
    send(store, "orders", ALL[3]);
    cluster.awaitCaughtUp();
    killed = files("b").saveRunningRaft(root.resolve("b raft"));
    cluster.stop("b");
    files("b").restore("raft", killed);
    files("b").restore("store", synced);
    killed = files("a").saveRunningRaft(root.resolve("a raft"));
    cluster.stop("a");
    files("a").restore("raft", killed);
    for (String id : List.of("a", "b", "c")) {
      Files.move(cluster.directory(id), original.root().resolve(id));
    }
  }

  @BeforeEach
  void restoreTheDisks() throws IOException {
    for (String id : List.of("a", "b", "c")) {
      FileTrees.delete(cluster.directory(id));
      original.save(id, cluster.directory(id));
    }
    b = files("b");
  }

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  @Test
  void damageThatEntriesFollowKeepsTheNodeOut() throws IOException {
    b.flip("raft", ALL[2]);
    assertWaitsForA("is damaged at entry", "no leader");
  }

  @Test
  void aDamagedLastEntryKeepsTheNodeOut() throws IOException {
    b.flip("raft", ALL[3]);
    assertWaitsForA("end of its Raft log is damaged", "Start node a");
  }

  @Test
  void aDeletedLastSegmentKeepsTheNodeOut() throws IOException {
    Files.delete(b.openSegment());
    assertWaitsForA("Raft log", "a=");
  }

  private void assertWaitsForA(String damage, String obstacle) {
    cluster.start("c");
    assertThat(cluster.start("b").status().role()).isEqualTo(ReplicaRole.INSTALLING);
    assertThat(cluster.awaitStatus("b", own -> own.detail().contains(obstacle)).detail())
        .contains(damage);

    assertRecovers();
  }

  @Test
  void tornTailsOnAllNodesElectTheLongestLog() throws IOException {
    b.tear(ALL[2]);
    for (String id : List.of("a", "c")) {
      byte[] log = Files.readAllBytes(files(id).openSegment());
      int end = log.length;
      while (log[end - 1] == 0) {
        end--;
      }
      System.arraycopy(new byte[] {100, 8, 9, 16}, 0, log, end + 3, 4);
      Files.write(files(id).openSegment(), log);
    }

    assertRecovers();
    assertThat(cluster.peers())
        .allSatisfy(
            peer -> assertThat(cluster.directory(peer.id()).resolve("damaged")).doesNotExist());
  }

  @Test
  void aTornTailAndAWipedVoteOnTwoNodesRecover() throws IOException {
    b.tear(ALL[3]);
    Files.delete(files("c").file("raft-meta"));

    assertRecovers();
  }

  /** The files are those of a leader that had two batches in flight. */
  @Test
  void theLastTwoBatchesOfADamagedNodeDoNotStopTheCluster(@TempDir Path temp) throws IOException {
    loseVoteAndUnsyncedWritesOfA(temp);
    b.tear(ALL[2]);

    assertThat(bodies(cluster.startAll().awaitLeader().store(), "orders"))
        .containsExactly(ALL[0], ALL[1]);
    cluster.awaitHealthy();
  }

  @Test
  void aCommitThatOnlyADamagedNodeHasStopsTheCluster(@TempDir Path temp) throws IOException {
    loseVoteAndUnsyncedWritesOfA(temp);
    b.tear(ALL[1]);

    cluster.startAll();

    assertThat(cluster.awaitStatus("b", own -> own.detail().contains("was committed")).detail())
        .contains("no healthy node has it", "Node a is damaged too");
    // Without an undamaged leader, the operator detaches the node with the highest commit index.
    assertThat(List.of("b", "c"))
        .allSatisfy(id ->
            assertThat(cluster.node(id).status().commitIndex())
                .isLessThan(cluster.node("a").status().commitIndex()));
    cluster.close();
    Cluster.detach(cluster.directory("a"), StoreOptions.DEFAULT);
    try (MessageStore single =
        LevelDbMessageStore.open(cluster.directory("a").resolve("store"), StoreOptions.DEFAULT)) {
      assertThat(bodies(single, "orders")).containsExactly(ALL);
      send(single, "orders", "after the detach");
    }
  }

  @Test
  void entriesThatFollowDamageProveTheirCommitsToo(@TempDir Path temp) throws IOException {
    files("a").restore("store", b.save("store", temp.resolve("store")));
    files("a").flip("raft", ALL[0]);
    b.tear(ALL[1]);

    assertStopsUntilTheLossIsAccepted("was committed, but no healthy node has it", ALL[0]);
  }

  @Test
  void theSameLastEntryDamagedOnBothHoldersStopsTheCluster(@TempDir Path temp) throws IOException {
    files("a").restore("store", b.save("store", temp.resolve("store")));
    files("a").flip("raft", ALL[3]);
    b.flip("raft", ALL[3]);

    assertStopsUntilTheLossIsAccepted("two disks have damaged it", ALL[0], ALL[1], ALL[2]);
  }

  @Test
  void aLastEntryDamagedOnTwoNodesRecoversFromTheThird(@TempDir Path temp) throws IOException {
    Files.write(files("c").openSegment(), Files.readAllBytes(b.openSegment()));
    files("a").restore("store", b.save("store", temp.resolve("store")));
    files("a").flip("raft", ALL[3]);
    b.flip("raft", ALL[3]);

    assertRecovers();
  }

  /** The files are those of one bad disk, and of a power cut during an unconfirmed commit. */
  @Test
  void aDamagedLastEntryThatIsTornElsewhereDoesNotStopTheCluster(@TempDir Path temp)
      throws IOException {
    files("a").restore("store", b.save("store", temp.resolve("store")));
    files("a").flip("raft", ALL[3]);
    b.tear(ALL[3]);

    assertThat(bodies(cluster.startAll().awaitLeader().store(), "orders"))
        .containsExactly(ALL[0], ALL[1], ALL[2]);
    cluster.awaitHealthy();
  }

  private void assertStopsUntilTheLossIsAccepted(String reason, String... kept) throws IOException {
    cluster.startAll();
    ReplicaStatus stopped =
        cluster.awaitStatus(
            "b", own -> own.detail().contains("accept the loss") || own.leaderId().isPresent());
    assertThat(stopped.detail()).contains(reason, "levee cluster detach --accept-loss");
    assertThat(cluster.node("c").status().leaderId()).isEmpty();

    cluster.close();
    Cluster.detach(cluster.directory("b"), StoreOptions.DEFAULT, _ -> {});
    cluster.wipe("a");
    cluster.wipe("c");
    assertThat(bodies(cluster.startAll().awaitLeader().store(), "orders")).containsExactly(kept);
  }

  @Test
  void theLogOfANodeWithoutAStoreProvesItsCommitsToo() throws IOException {
    Files.delete(files("a").file("raft-meta"));
    FileTrees.delete(cluster.directory("a").resolve("store"));
    b.tear(ALL[1]);

    cluster.startAll();

    cluster.awaitStatus("b", own -> own.detail().contains("no healthy node has it"));
    cluster.close();
    assertThatThrownBy(() -> Cluster.detach(cluster.directory("a"), StoreOptions.DEFAULT))
        .isInstanceOf(StoreException.class);
    Cluster.detach(cluster.directory("b"), StoreOptions.DEFAULT, _ -> {});
    try (MessageStore single =
        LevelDbMessageStore.open(cluster.directory("b").resolve("store"), StoreOptions.DEFAULT)) {
      send(single, "orders", "after the detach");
      assertThat(bodies(single, "orders")).containsExactly(ALL[0], "after the detach");
    }
  }

  @Test
  void aHealthyNodeWithoutALeaderReportsTheCommitsInItsLog() throws IOException {
    Files.delete(files("c").file("raft-meta"));

    ReplicaStatus healthy = cluster.start("b").status();

    assertThat(healthy.commitIndex())
        .isGreaterThan(healthy.appliedIndex())
        .isGreaterThan(cluster.start("c").status().commitIndex());
    assertRecovers();
  }

  private void loseVoteAndUnsyncedWritesOfA(Path temp) throws IOException {
    Files.delete(files("a").file("raft-meta"));
    files("a").restore("store", b.save("store", temp.resolve("store")));
  }

  @Test
  void damageOnBothHoldersStopsTheClusterAndSaysWhy() throws IOException {
    b.flip("raft", ALL[2]);
    files("a").flip("raft", ALL[2]);

    cluster.startAll();

    cluster.awaitStatus("a", own -> own.detail().contains("Node b is damaged too"));
    cluster.awaitStatus("b", own -> own.detail().contains("Node a is damaged too"));
    assertThat(cluster.node("c").status().leaderId()).isEmpty();
    assertThat(b.root().resolve("damaged")).doesNotExist();
  }

  @Test
  void twoEmptyDisksSayWhatTheyWaitFor() throws IOException {
    cluster.wipe("a");
    cluster.wipe("b");
    cluster.start("c");
    try {
      cluster.withReplicaOptions(own -> own.withRejoinEmpty(true)).startAll();
    } finally {
      cluster.withReplicaOptions(UnaryOperator.identity());
    }

    assertThat(cluster.awaitStatus("a", own -> own.detail().contains("b is damaged too")).detail())
        .contains("directory is empty", "no leader");
  }

  /** A disk that is rolled back while the leader is down cannot be told from a node that lags. */
  @Test
  void aStoreThatHasDivergedStopsItsNodeAndIsKept() throws IOException {
    Files.write(b.openSegment(), Files.readAllBytes(files("c").openSegment()));
    cluster.start("b");
    cluster.start("c");
    assertThat(bodies(cluster.awaitLeader().store(), "orders")).containsExactly(ALL[0]);

    cluster.start("a");

    assertThat(cluster.awaitStatus("a", own -> own.role() == ReplicaRole.FAILED).detail())
        .contains("diverged");
    cluster.stop("a");
    assertThat(
            refusal(
                StoreException.Code.CLUSTER_CONFIGURATION,
                cluster.directory("a"),
                () -> cluster.start("a")))
        .contains("diverged");
    try (MessageStore kept =
        LevelDbMessageStore.openReadOnly(
            cluster.directory("a").resolve("store"), StoreOptions.DEFAULT)) {
      assertThat(bodies(kept, "orders")).containsExactly(ALL);
    }
  }

  private static void assertRecovers() {
    assertThat(bodies(cluster.startAll().awaitLeader().store(), "orders")).containsExactly(ALL);
    cluster.awaitHealthy();
    cluster.assertEqualStores();
  }

  private static NodeFiles files(String id) {
    return new NodeFiles(cluster.directory(id));
  }
}
