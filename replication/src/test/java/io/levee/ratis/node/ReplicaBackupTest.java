package io.levee.ratis.node;

import static io.levee.ratis.Queues.bodies;
import static io.levee.ratis.Queues.send;
import static io.levee.store.ProgressListener.NONE;
import static io.levee.testkit.contract.ErrorCodes.assertCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.leveldb.BackupInfo;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreBackup;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.backup.Rescue;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.ratis.TestReplicas;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica's backup has every confirmed commit, or fails, or is a rescue that gives its age. */
@Tag("slow")
final class ReplicaBackupTest {

  @TempDir private Path root;
  private Path backup;
  @AutoClose private TestReplicas cluster;
  private TestReplicas.Leader leader;
  private String standby;

  @BeforeEach
  void startCluster() {
    backup = root.resolve("backup");
    cluster = new TestReplicas(root, "a", "b", "c").startAll();
    leader = cluster.awaitLeader();
    standby = cluster.others(leader.id()).get(0);
    send(leader.store(), "orders", "early");
    cluster.awaitCaughtUp();
  }

  @Test
  void aLaggingStandbyCatchesUpFirst() throws InterruptedException {
    RaftNode raft = new NodeInternals(cluster.node(leader.id())).raft();
    CompletableFuture<BackupInfo> running =
        new NodeInternals(cluster.node(standby))
            .whileStalled(() -> {
              send(leader.store(), "orders", "late");
              long sent = raft.commitIndex();
              CompletableFuture<BackupInfo> started =
                  CompletableFuture.supplyAsync(
                      () -> StoreBackup.create(cluster.directory(standby), backup, NONE));
              await().until(() -> started.isDone() || raft.commitIndex() > sent);
              return started;
            });

    assertThat(running.join().warnings()).isEmpty();
    assertThat(restored()).containsExactly("early", "late");
  }

  @Test
  void aStandbyWithoutALeaderIsRefusedAndItsRescueGivesItsAge() throws IOException {
    Path node = cluster.directory(standby);
    await().until(() -> Files.exists(node.resolve(Rescue.FILE)));
    cluster.stop(standby);
    Instant stopped = Instant.now();
    send(leader.store(), "orders", "late");
    cluster.close();
    cluster.start(standby);

    CompletableFuture<BackupInfo> rescue =
        CompletableFuture.supplyAsync(() -> StoreBackup.rescue(node, backup, NONE));
    assertRefused(() -> StoreBackup.create(node, root.resolve("refused"), NONE), "knows no leader");

    Instant caughtUp = Instant.parse(Files.readString(node.resolve(Rescue.FILE)).strip());
    assertThat(caughtUp).isBetween(stopped.minusSeconds(60), stopped);
    assertThat(
            List.of(
                rescue.join(),
                StoreBackup.verify(backup, NONE),
                StoreBackup.restore(backup, root.resolve("second"))))
        .allSatisfy(info ->
            assertThat(info.warnings())
                .singleElement()
                .asString()
                .contains("may lack confirmed commits", caughtUp.toString()));
    assertThat(restored()).containsExactly("early");
    assertThat(root.resolve("refused")).doesNotExist();
  }

  @Test
  void aLeaderThatHasNotNoticedTheLossOfItsMajorityIsRefused() {
    cluster.others(leader.id()).parallelStream().forEach(cluster::stop);

    CompletableFuture<Void> checkpoint =
        CompletableFuture.runAsync(() -> leader.store().checkpointTo(root.resolve("checkpoint")));
    assertThatThrownBy(() -> leader.store().backupTo(backup)).isInstanceOf(StoreException.class);

    assertThatThrownBy(checkpoint::join).hasCauseInstanceOf(StoreException.class);
    assertThat(backup).doesNotExist();
  }

  @Test
  void aStoppedNodeNeedsARescueWhichACompleteBackupReplaces() throws IOException {
    cluster.stop(standby);
    send(leader.store(), "orders", "late");
    Path node = cluster.directory(standby);
    assertRefused(() -> StoreBackup.create(node, backup, NONE), "stopped");

    Path moved = Files.move(node.resolve("store"), root.resolve("moved"));
    assertRefused(() -> StoreBackup.create(moved, backup, NONE), "stopped");
    try (LevelDbMessageStore store =
        LevelDbMessageStore.openReadOnly(moved, StoreOptions.DEFAULT)) {
      assertRefused(() -> store.backupTo(backup), "stopped");
    }
    assertThat(StoreBackup.rescue(moved, backup, NONE).warnings())
        .singleElement()
        .asString()
        .contains("age is unknown");

    assertThat(StoreBackup.rescue(cluster.directory(leader.id()), backup, NONE).warnings())
        .isEmpty();
    assertThat(StoreBackup.verify(backup, NONE).warnings()).isEmpty();
    assertThat(restored()).containsExactly("early", "late");
  }

  private static void assertRefused(ThrowingCallable backup, String reason) {
    assertCode(StoreException.Code.CLUSTER_UNAVAILABLE, backup)
        .hasMessageContainingAll(reason, "--rescue");
  }

  private List<String> restored() {
    Path directory = root.resolve("restored");
    StoreBackup.restore(backup, directory);
    try (MessageStore store =
        LevelDbMessageStore.openExisting(BrokerLayout.storeIn(directory), StoreOptions.DEFAULT)) {
      return bodies(store, "orders");
    }
  }
}
