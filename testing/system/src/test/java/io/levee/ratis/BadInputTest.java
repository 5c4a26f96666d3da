package io.levee.ratis;

import static io.levee.ratis.Queues.bodies;
import static io.levee.ratis.Queues.send;
import static io.levee.ratis.Refusals.refusal;
import static io.levee.ratis.TestReplicas.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.cluster.Replica;
import io.levee.store.MessageStore;
import io.levee.store.StoreException.Code;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Mistakes with node c, which is stopped, while a and b run. The last cases bring it back. */
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class BadInputTest {

  @AutoClose private static TestReplicas cluster;
  private static Path own;
  private static Path ofAnotherCluster;

  @TempDir Path scratch;

  @BeforeAll
  static void formTwoClustersAtTheSameAddresses(@TempDir Path directory) throws IOException {
    cluster = new TestReplicas(directory, "a", "b", "c").startAll();
    own = cluster.directory("c");
    cluster.awaitCaughtUp();
    cluster.close();
    ofAnotherCluster = Files.move(own, directory.resolve("another"));
    cluster.wipe("a");
    cluster.wipe("b");

    send(cluster.startAll().awaitLeader().store(), "orders", "kept");
    cluster.awaitCaughtUp();
    cluster.stop("c");
    cluster.awaitLeader();
  }

  @Test
  void theIdOfARunningNode() throws IOException {
    assertThat(refusedStart(scratch, "a", cluster.peers()))
        .contains("Duplicate node id", cluster.peer("a").toString(), "its own id");
  }

  @Test
  void theIdOfAMemberAtAnotherAddress() throws IOException {
    Peer twin = TestReplicas.freePeer("c");
    assertThat(refusedStart(scratch, "c", List.of(cluster.peer("a"), cluster.peer("b"), twin)))
        .contains("Duplicate node id", twin.toString(), cluster.peer("c").toString(), "Correct");
  }

  @Test
  void aPeerListWithAWrongAddress() throws IOException {
    String leader = cluster.awaitLeader().id();
    Peer wrong = TestReplicas.freePeer(cluster.others(leader).get(0));
    assertThat(refusedStart(own, "c", List.of(cluster.peer(leader), wrong, cluster.peer("c"))))
        .contains("Mismatched peer lists", wrong.toString(), "Correct the peer list");
  }

  @Test
  void peerListsThatDifferAtTheFirstStart() throws IOException {
    try (TestReplicas fresh = new TestReplicas(scratch, "x", "y", "z")) {
      fresh.start("x");
      List<Peer> shorter = List.of(fresh.peer("x"), fresh.peer("y"));
      assertThat(refusedStart(fresh.directory("y"), "y", shorter))
          .contains("Mismatched peer lists", shorter.toString(), fresh.peers().toString())
          .contains("same peer list");
      assertThat(fresh.node("x").status().clusterId()).isEmpty();
    }
  }

  @Test
  void theDirectoryOfAnotherCluster() throws IOException {
    assertThat(refusedStart(ofAnotherCluster, "c", cluster.peers()))
        .contains("belongs to cluster", "own directory")
        .contains(cluster.node("a").status().clusterId().orElseThrow());
  }

  @Test
  void theDirectoryOfAnotherNode() throws IOException {
    Peer other = TestReplicas.freePeer("d");
    assertThat(refusedStart(own, "d", List.of(cluster.peer("a"), cluster.peer("b"), other)))
        .contains("belongs to node " + cluster.peer("c"), other.toString(), "Correct");
  }

  @Test
  void anEmptyDiskUnderAnOldId() throws IOException {
    assertThat(refusedStart(scratch, "c", cluster.peers()))
        .contains("directory is empty", "levee cluster remove c", "levee cluster add c=");
  }

  @Test
  void aReplicaOpenedForWritingAsASingleStore() throws IOException {
    Path store = own.resolve("store");
    StoreOptions options = StoreOptions.DEFAULT;
    assertThat(
            List.of(
                refusedOpen(() -> LevelDbMessageStore.open(store, options)),
                refusedOpen(() -> LevelDbMessageStore.openExisting(store, options)),
                refusedOpen(() -> LevelDbMessageStore.open(own, options))))
        .allSatisfy(text -> assertThat(text).contains("node of a cluster", "levee cluster detach"));
    try (MessageStore readOnly = LevelDbMessageStore.openReadOnly(store, options)) {
      assertThat(bodies(readOnly, "orders")).containsExactly("kept");
    }
  }

  @Test
  void aStoreWithNothingThatNamesItsNode() throws IOException {
    Files.move(own.resolve("store"), scratch.resolve("store"));
    try {
      assertThat(refusedStart(scratch, "c", cluster.peers()))
          .contains("no replica.properties", "Replace the node");
    } finally {
      Files.move(scratch.resolve("store"), own.resolve("store"));
    }
  }

  @Test
  void aSingleStoreThatComesTooLateToSeed() throws IOException {
    createSingleStore(scratch.resolve("store"));
    assertThat(refusedStart(scratch, "c", cluster.peers()))
        .contains("has a single store", "Move the directory away");
  }

  @Test
  void aSingleStoreAsTheNodesDirectory() throws IOException {
    createSingleStore(scratch);
    assertThat(
            refusal(Code.DIRECTORY_UNUSABLE, scratch, () -> start(scratch, "c", cluster.peers())))
        .contains("is itself a store", "subdirectory 'store'");
  }

  @Test
  void twoSeeds() throws IOException {
    try (TestReplicas fresh = new TestReplicas(scratch, "x", "y")) {
      createSingleStore(fresh.directory("x").resolve("store"));
      createSingleStore(fresh.directory("y").resolve("store"));
      fresh.start("x");
      assertThat(refusedStart(fresh.directory("y"), "y", fresh.peers()))
          .contains("[x, y]", "only one can seed");
    }
  }

  @Test
  void aDirectoryInUse() throws IOException {
    Path inUse = cluster.directory("a");
    assertThat(refusal(Code.DIRECTORY_LOCKED, scratch, () -> start(inUse, "c", cluster.peers())))
        .contains(inUse.getFileName().toString());
  }

  @Test
  void aPortInUse() throws IOException {
    Peer peer = TestReplicas.freePeer("x");
    try (ServerSocket taken = new ServerSocket(peer.port(), 1, InetAddress.getLoopbackAddress())) {
      assertThat(refusedStart(scratch, "x", List.of(peer)))
          .contains("port " + taken.getLocalPort(), "no other process");
    }
  }

  @Test
  @Order(Integer.MAX_VALUE - 1)
  void theNodeRejoinsAfterAllRefusals() {
    cluster.start("c");
    cluster.assertEqualStores();
    cluster.stop("c");
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void theRemedyForAnEmptyDiskWorks() throws IOException {
    cluster.wipe("c");
    try (ClusterAdmin admin = cluster.admin()) {
      admin.remove("c", LIMIT);
      cluster.start("c");
      admin.add(cluster.peer("c"), LIMIT);
    }
    assertThat(bodies(cluster.transferTo("c").store(), "orders")).containsExactly("kept");
  }

  private static void createSingleStore(Path directory) {
    try (MessageStore store = LevelDbMessageStore.open(directory, StoreOptions.DEFAULT)) {
      send(store, "orders", "single");
    }
  }

  private static String refusedOpen(Runnable open) throws IOException {
    return refusal(Code.DIRECTORY_UNUSABLE, own, open::run);
  }

  private static String refusedStart(Path directory, String id, List<Peer> peers)
      throws IOException {
    return refusal(Code.CLUSTER_CONFIGURATION, directory, () -> start(directory, id, peers));
  }

  /** A refusal needs the peers' replies, and the election timeout limits the wait for them. */
  private static void start(Path directory, String id, List<Peer> peers) {
    Duration timeout = peers.size() > 1 ? Duration.ofMinutes(1) : Duration.ofMillis(100);
    ReplicaOptions options =
        ReplicaOptions.of(id, ClusterOptions.of(peers)).withElectionTimeout(timeout);
    Replica.start(directory, options, StoreOptions.DEFAULT).close();
  }
}
