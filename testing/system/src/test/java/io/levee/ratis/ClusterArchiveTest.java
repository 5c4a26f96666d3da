package io.levee.ratis;

import static io.levee.ratis.Queues.blocks;
import static io.levee.ratis.Queues.bodies;
import static io.levee.ratis.Queues.send;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreArchive;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.archive.ArchiveReport;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.cluster.Replica;
import io.levee.store.ArchiveStatus;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.ProgressListener;
import io.levee.store.StoreTransaction;
import io.levee.store.cluster.ReplicaOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes share an archive, and the leader changes while that cannot be written. */
@Timeout(300)
@Tag("slow")
final class ClusterArchiveTest {

  @TempDir private static Path root;
  @AutoClose private static TestReplicas cluster;
  private static final List<String> sent = new ArrayList<>();

  private String follower;

  @BeforeAll
  static void startCluster() throws IOException {
    Files.createDirectory(root.resolve("disk"));
    Files.createFile(root.resolve("no disk"));
    Files.createDirectory(root.resolve("mount point"));
    mount("disk");
    StoreOptions options =
        StoreOptions.DEFAULT.withWriteBufferBytes(256 << 10).withArchive(archive());
    cluster =
        new TestReplicas(root, "a", "b", "c")
            .withReplicaOptions(replica -> replica.withRejoinEmpty(true))
            .withStoreOptions(id -> options)
            .startAll();
  }

  @BeforeEach
  void archiveACommit() throws Exception {
    mount("disk");
    commit();
    archived();
    follower = cluster.others(cluster.awaitLeader().id()).get(0);
  }

  @Test
  void theNextLeaderArchivesEveryCommit() throws Exception {
    assertNoGapAfterABlockedHandover("no disk");
  }

  @Test
  void soDoesOneThatJoinedFromASnapshot() throws Exception {
    cluster.stop(follower);
    cluster.wipe(follower);
    cluster.start(follower);
    cluster.awaitHealthy();

    assertNoGapAfterABlockedHandover("mount point");
    assertThat(root.resolve("mount point")).isEmptyDirectory();
  }

  @Test
  void aStandbyDoesNotStartWithoutTheArchive() {
    cluster.awaitCaughtUp();
    cluster.stop(follower);
    ReplicaOptions node = ReplicaOptions.of(follower, cluster.options());

    assertThatThrownBy(() -> Replica.start(cluster.directory(follower), node, StoreOptions.DEFAULT))
        .hasMessageContaining("has an archive");

    cluster.start(follower);
    cluster.awaitHealthy();
    assertThat(cluster.directory(follower).resolve("damaged")).doesNotExist();
  }

  private void assertNoGapAfterABlockedHandover(String instead) throws Exception {
    mount(instead);
    long first = commit();
    List<String> atFirst = List.copyOf(sent);
    churn();
    commit();
    cluster.transferTo(follower);
    long last = commit();
    await()
        .until(() ->
            !store().awaitArchived(Duration.ZERO)
                && !store().archiveStatus().orElseThrow().error().isEmpty());
    assertThat(store().archiveStatus().orElseThrow().archivedCommit()).isLessThan(first);
    mount("disk");

    assertThat(archived().gaps()).isZero();
    assertThat(onlyTimeline().restorable())
        .anyMatch(range -> range.firstCommit() < first && last <= range.lastCommit());
    assertThat(ordersAt(RestorePoint.ofCommit(first))).isEqualTo(atFirst);
    assertThat(ordersAt(RestorePoint.NEWEST)).isEqualTo(sent);
  }

  /** Fills log segments that every node would free if it were not for the archive. */
  private static void churn() {
    for (int round = 0; round < 8; round++) {
      blocks(store(), "churn", 2).commit();
      StoreTransaction consume = store().begin();
      store()
          .browse(Destination.queue("churn"), PageRequest.first(2))
          .items()
          .forEach(message -> consume.acknowledge(message.position()));
      consume.commit();
      store().runHousekeeping();
    }
  }

  private static LevelDbMessageStore store() {
    return cluster.awaitLeader().store();
  }

  private static long commit() {
    String body = "order " + sent.size();
    send(store(), "orders", body);
    sent.add(body);
    return store().status().commitNumber();
  }

  private static ArchiveStatus archived() throws InterruptedException {
    assertThat(store().awaitArchived(TestReplicas.LIMIT))
        .as("%s", store().archiveStatus())
        .isTrue();
    return store().archiveStatus().orElseThrow();
  }

  private static Path archive() {
    return root.resolve("archive");
  }

  /** In one step, so that the archive is never missing. */
  private static void mount(String target) throws IOException {
    Path link = Files.createSymbolicLink(root.resolve("link"), root.resolve(target));
    Files.move(link, archive(), ATOMIC_MOVE);
  }

  private static ArchiveReport.Timeline onlyTimeline() {
    ArchiveReport report = StoreArchive.verify(archive(), ProgressListener.NONE);
    assertThat(report.faults()).isEmpty();
    assertThat(report.timelines()).hasSize(1);
    return report.timelines().get(0);
  }

  private static List<String> ordersAt(RestorePoint point) throws IOException {
    Path restored = Files.createTempDirectory(root, "restored");
    StoreArchive.restore(archive(), restored, point);
    try (MessageStore store = LevelDbMessageStore.openReadOnly(restored, StoreOptions.DEFAULT)) {
      return bodies(store, "orders");
    }
  }
}
