package io.levee.ratis.node;

import static io.levee.ratis.Queues.blocks;
import static io.levee.ratis.Queues.bodies;
import static io.levee.ratis.Queues.rawBodies;
import static io.levee.ratis.Queues.send;
import static io.levee.ratis.TestReplicas.LIMIT;
import static io.levee.testkit.contract.StoreContractCase.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.engine.IndexType;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreBackup;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.StoreRepair;
import io.levee.leveldb.cluster.Replica;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.ratis.Queues;
import io.levee.ratis.TestReplicas;
import io.levee.ratis.TestReplicas.Leader;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.ProgressListener;
import io.levee.store.Receipt;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import io.levee.testkit.process.Platform;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One cluster for all cases. Node a seeds it from a single store, and node c uses RocksDB. */
@Timeout(300)
@Tag("slow")
class ReplicationTest {

  private static final long RETENTION_BYTES = 1 << 20;

  @AutoClose private static TestReplicas cluster;

  @TempDir Path scratch;
  private Leader leader;

  @BeforeAll
  static void seedCluster(@TempDir Path directory) {
    StoreOptions rocksDb = StoreOptions.DEFAULT.withIndex(IndexType.ROCKSDB);
    cluster =
        new TestReplicas(directory, "a", "b", "c")
            // Some cases stall the leader, which must not step down for that.
            .withReplicaOptions(options ->
                options
                    .withLogRetentionBytes(RETENTION_BYTES)
                    .withStallTimeout(Duration.ofMinutes(1)))
            .withStoreOptions(id -> id.equals("c") ? rocksDb : StoreOptions.DEFAULT);
    try (MessageStore single = LevelDbMessageStore.open(storeOf("a"), StoreOptions.DEFAULT)) {
      send(single, "seed", "one", "two");
    }
    cluster.startAll();
  }

  @BeforeEach
  void startStoppedNodes() {
    cluster.startAll().awaitCaughtUp();
    leader = cluster.awaitLeader();
    // Snapshots and verifications read the whole store.
    leader.store().destinations().stream()
        .filter(queue -> !queue.destination().equals(Destination.queue("seed")))
        .forEach(queue -> leader.store().remove(queue.destination()));
    leader.store().runHousekeeping();
  }

  @Test
  void everyNodeHasTheSeed() {
    for (String id : List.of("a", "b", "c")) {
      assertThat(bodies(cluster.transferTo(id).store(), "seed")).containsExactly("one", "two");
    }
    cluster.assertEqualStores();
  }

  @Test
  void aFollowerStartsNoThreadForAnAppend() {
    send(leader.store(), "appended", "one");
    cluster.awaitCaughtUp();
    RaftNode follower = new NodeInternals(cluster.node(follower())).raft();
    CompletableFuture<Thread> thread = new CompletableFuture<>();

    FollowerAppends.chain(follower.division())
        .get()
        .defaultExecutor()
        .execute(() -> thread.complete(Thread.currentThread()));

    assertThat(thread).isCompletedWithValue(Thread.currentThread());
  }

  @Test
  void aDeposedStoreFailsWithTakenOver() {
    send(leader.store(), "deposed", "before");
    Replica former = cluster.node(leader.id());
    assertThatIllegalStateException().isThrownBy(() -> former.awaitLeadership(Duration.ZERO));

    new NodeInternals(former).transferTo(follower());

    assertThat(leader.leadership().ended()).succeedsWithin(LIMIT);
    assertThat(leader.leadership().isValid()).isFalse();
    assertThat(refusal(() -> bodies(leader.store(), "deposed"))).isEqualTo(Code.TAKEN_OVER);
    assertThat(refusal(() -> send(leader.store(), "deposed", "after"))).isEqualTo(Code.TAKEN_OVER);
    Leader next = cluster.awaitLeader();
    assertThat(next.leadership().term()).isGreaterThan(leader.leadership().term());
    assertThat(bodies(next.store(), "deposed")).containsExactly("before");
  }

  @Test
  void aMinorityConfirmsNothing() {
    send(leader.store(), "minority", "confirmed");
    cluster.others(leader.id()).forEach(cluster::stop);

    StoreTransaction alone = leader.store().begin();
    alone.enqueue(Destination.queue("minority"), Message.of(Bytes.EMPTY, Bytes.utf8("alone")));
    assertThat(refusal(() -> alone.commitAsync(CommitDurability.BUFFERED).join()))
        .isEqualTo(Code.TAKEN_OVER);
    assertThat(leader.leadership().ended()).succeedsWithin(LIMIT);

    // The majority goes on without the unconfirmed entry, and the former leader has to drop it.
    cluster.stop(leader.id());
    cluster.peers().stream()
        .filter(peer -> !peer.id().equals(leader.id()))
        .forEach(peer -> cluster.start(peer.id()));
    send(cluster.awaitLeader().store(), "minority", "later");
    cluster.start(leader.id());
    assertThat(bodies(cluster.transferTo(leader.id()).store(), "minority"))
        .containsExactly("confirmed", "later");
    cluster.assertEqualStores();
  }

  @Test
  void aBatchOfManyEntriesSurvivesAChangeOfLeader() {
    blocks(leader.store(), "large", 128).commit(); // 16 MiB; Ratis allows 4 MiB per entry

    MessageStore next = cluster.transferTo(follower()).store();

    assertThat(rawBodies(next, "large"))
        .isEqualTo(IntStream.range(0, 128).mapToObj(Queues::block).toList());
    cluster.assertEqualStores();
  }

  @Test
  void aBatchThatAChangeOfLeaderCutsOffLeavesNothing() throws Exception {
    StoreTransaction batch = blocks(leader.store(), "cut", 40);
    String successor = follower();
    long before = cluster.node(leader.id()).status().commitIndex();
    NodeInternals former = new NodeInternals(cluster.node(leader.id()));
    // The leader sends a part only when it has applied the one before.
    CompletableFuture<Receipt> commit =
        former.whileStalled(() -> {
          var started =
              CompletableFuture.supplyAsync(batch::commit, task -> new Thread(task).start());
          cluster.awaitStatus(successor, status -> status.commitIndex() > before);
          former.transferTo(successor);
          return started;
        });

    assertThat(refusal(commit::join)).isEqualTo(Code.TAKEN_OVER);
    MessageStore next = cluster.awaitLeader().store();
    assertThat(bodies(next, "cut")).isEmpty();
    blocks(next, "cut", 12).commit();
    cluster.restart(leader.id());
    assertThat(rawBodies(cluster.transferTo(leader.id()).store(), "cut"))
        .isEqualTo(IntStream.range(0, 12).mapToObj(Queues::block).toList());
    cluster.assertEqualStores();
  }

  @ParameterizedTest(name = "from {0} to {1} on {2}")
  @CsvSource({"a, c, ROCKSDB", "c, b, LEVELDB"})
  void aNodeBehindThePurgedLogInstallsASnapshot(String source, String behind, IndexType index)
      throws IOException {
    assumeTrue(index != IndexType.LEVELDB || Platform.hasLevelDb(), Platform.NEEDS_LEVELDB);
    String queue = "missed-by-" + behind;
    outrun(source, behind, queue);

    cluster.start(behind);

    assertThat(rawBodies(cluster.transferTo(behind).store(), queue)).hasSize(64);
    assertThat(StoreDirectory.recordedIndex(storeOf(behind))).isEqualTo(index);
    cluster.assertEqualStores();
  }

  @Test
  void anInterruptedInstallKeepsTheOldStoreAndIsRepeated() throws Exception {
    send(leader.store(), "old", "kept");
    cluster.awaitCaughtUp();
    String behind = follower();
    outrun(leader.id(), behind, "interrupted");

    ReplicaStatus installing =
        new NodeInternals(cluster.node(leader.id()))
            .whileStalled(() -> {
              cluster.start(behind);
              ReplicaStatus copying =
                  cluster.awaitStatus(behind, status -> status.detail().startsWith("Copying"));
              cluster.stop(behind);
              return copying;
            });

    assertThat(installing.role()).isEqualTo(ReplicaRole.INSTALLING);
    try (MessageStore old =
        LevelDbMessageStore.openReadOnly(storeOf(behind), StoreOptions.DEFAULT)) {
      assertThat(bodies(old, "old")).containsExactly("kept");
      assertThat(old.find(Destination.queue("interrupted"))).isEmpty();
    }
    // A kill would also leave part of the copy behind.
    Path incoming = cluster.directory(behind).resolve("incoming");
    Files.writeString(Files.createDirectories(incoming.resolve("store")).resolve("CURRENT"), "MAN");
    cluster.start(behind);
    assertThat(rawBodies(cluster.transferTo(behind).store(), "interrupted")).hasSize(64);
    assertThat(incoming).doesNotExist();
    cluster.assertEqualStores();
  }

  /** Stops a node, writes eight times the retention, and waits until the others have purged. */
  private void outrun(String source, String behind, String queue) {
    // A node that has sent a snapshot keeps its log for a minute, unless it restarts.
    cluster.others(behind).forEach(cluster::restart);
    leader = cluster.transferTo(source);
    cluster.stop(behind);
    for (int i = 0; i < 32; i++) {
      blocks(leader.store(), queue, 2).commit();
    }
    cluster.awaitCaughtUp();
    for (String id : cluster.others(behind)) {
      cluster.awaitStatus(id, status -> raftBytes(id) < 3 * RETENTION_BYTES);
      cluster.awaitStatus(id, s -> s.logBytes() > 0 && s.logBytes() < 3 * RETENTION_BYTES);
    }
  }

  private static long raftBytes(String id) {
    return size(cluster.directory(id).resolve("raft").toFile());
  }

  /** Uses {@code File}, which tolerates a segment that is purged meanwhile. */
  private static long size(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Stream.of(children).mapToLong(ReplicationTest::size).sum();
  }

  @Test
  void aBackupAndARepairOfAReplicaAreSingleStores() {
    send(leader.store(), "saved", "one");
    cluster.awaitCaughtUp();
    String follower = follower();

    leader.store().checkpointTo(scratch.resolve("checkpoint"));
    leader.store().backupTo(scratch.resolve("leader"));
    StoreBackup.create(storeOf(follower), scratch.resolve("running"), ProgressListener.NONE);
    cluster.stop(follower);
    StoreBackup.rescue(storeOf(follower), scratch.resolve("stopped"), ProgressListener.NONE);
    StoreRepair.repair(storeOf(follower), scratch.resolve("repaired"), ProgressListener.NONE);

    for (String backup : List.of("leader", "running", "stopped")) {
      StoreBackup.restore(scratch.resolve(backup), scratch.resolve(backup + "-restored"));
      assertSingleStore(scratch.resolve(backup + "-restored"));
    }
    assertSingleStore(scratch.resolve("checkpoint"));
    assertSingleStore(scratch.resolve("repaired"));
  }

  private static void assertSingleStore(Path directory) {
    try (MessageStore store = LevelDbMessageStore.openExisting(directory, StoreOptions.DEFAULT)) {
      send(store, "saved", "two");
      assertThat(bodies(store, "saved")).as("%s", directory).containsExactly("one", "two");
    }
  }

  private String follower() {
    return cluster.others(leader.id()).get(0);
  }

  private static Path storeOf(String id) {
    return cluster.directory(id).resolve("store");
  }
}
