package io.levee.activemq.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.BrokerSetups;
import io.levee.activemq.AdapterInternals;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreArchive;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.store.Destination;
import io.levee.store.cluster.Verification;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive of a replicated broker. */
@Tag("slow")
final class ArchivedNodeTest {

  @TempDir private Path root;

  @Test
  void theFirstBaseRestoresASingleBrokersDirectoryWithItsName() throws Exception {
    Path restored = root.resolve("restored");
    try (TestBroker node = BrokerSetups.cluster(root, "a").node("a")) {
      Path archive = node.directory().resolve("mounted");
      node.withLevee(adapter -> adapter.setArchiveDirectory(archive.toString()));
      node.start();
      LevelDbMessageStore store =
          (LevelDbMessageStore) AdapterInternals.handle(node.adapter()).gate().unguarded();
      assertThat(store.awaitArchived(TestBroker.LIMIT)).as("%s", store.archiveStatus()).isTrue();

      StoreArchive.restore(archive, restored, RestorePoint.NEWEST);
    }

    assertThat(restored.resolve("broker")).hasContent("node-a");
    assertThat(restored.toFile().list()).containsExactlyInAnyOrder("broker", "store");
  }

  @Test
  void aFollowerStartsWithoutTheArchiveOnlyIfItIsSwitchedOff() throws Exception {
    String archive = root.resolve("archive").toString();
    try (TestCluster cluster = BrokerSetups.cluster(root, "a", "b", "c")) {
      cluster.each(node -> node.withLevee(adapter -> adapter.setArchiveDirectory(archive))).start();
      TestBroker leader = cluster.awaitLeader();
      LevelDbMessageStore store =
          (LevelDbMessageStore) AdapterInternals.handle(leader.adapter()).gate().unguarded();
      store.declare(Destination.queue("orders"));
      cluster.awaitCaughtUp();
      TestBroker follower = cluster.others(leader).get(0);
      follower.stop();

      follower.withLevee(adapter -> adapter.setArchiveDirectory(""));
      assertThatThrownBy(follower::start).hasStackTraceContaining("has an archive");

      follower.withLevee(adapter -> adapter.setArchiveDirectory("none")).start();
      cluster.awaitCaughtUp();
      cluster.admin().transfer(follower.id(), TestBroker.LIMIT);
      assertThat(cluster.awaitActiveAmong(List.of(follower)).adapter().archiveStatus()).isEmpty();
    }
  }

  @Test
  void aClusterChangesAndEndsItsArchiveWithOneFileEach() throws Exception {
    Path first = root.resolve("first");
    Path second = root.resolve("second");
    try (TestCluster cluster = BrokerSetups.cluster(root, "a", "b")) {
      restart(cluster, first.toString());
      awaitArchived(cluster);
      TestBroker follower = cluster.others(cluster.awaitLeader()).get(0);
      follower.stop();

      follower.withLevee(adapter -> adapter.setArchiveDirectory(second.toString()));
      assertThatThrownBy(follower::start).hasStackTraceContaining(second + "/start-afresh");
      assertThat(second).doesNotExist();
      Files.createFile(Files.createDirectory(second).resolve("start-afresh"));
      restart(cluster, second.toString());
      awaitArchived(cluster);
      assertThat(second.resolve("start-afresh")).doesNotExist();

      for (String id : List.of("a", "b")) {
        Files.createFile(cluster.node(id).directory().resolve("levee.archive-off"));
      }
      TestBroker leader = restart(cluster, "");
      assertThat(leader.adapter().archiveStatus()).isEmpty();
      assertThat(leader.directory().resolve("levee.archive-off")).doesNotExist();
    }
  }

  private static TestBroker restart(TestCluster cluster, String archive) throws Exception {
    for (String id : List.of("a", "b")) {
      cluster.node(id).stop();
    }
    return cluster
        .each(node -> node.withLevee(adapter -> adapter.setArchiveDirectory(archive)))
        .start()
        .awaitLeader();
  }

  /** Also waits until every node knows where the archive is. */
  private static void awaitArchived(TestCluster cluster) throws Exception {
    LevelDbMessageStore store =
        (LevelDbMessageStore)
            AdapterInternals.handle(cluster.awaitLeader().adapter()).gate().unguarded();
    assertThat(store.awaitArchived(TestBroker.LIMIT)).isTrue();
    store.declare(Destination.queue("after-" + store.status().commitNumber()));
    cluster.awaitCaughtUp();
  }

  @Test
  void emptyNodeCopiesItsPeerButFoundsNoEmptyCluster() throws Exception {
    String archive = root.resolve("archive").toString();
    Path seed = root.resolve("seed");
    try (TestBroker single = TestBroker.levee(root.resolve("single")).storeIn(seed)) {
      single
          .with(broker -> broker.setBrokerName("node-b"))
          .withLevee(adapter -> adapter.setArchiveDirectory(archive))
          .start();
      LevelDbMessageStore store =
          (LevelDbMessageStore) AdapterInternals.handle(single.adapter()).gate().unguarded();
      assertThat(store.awaitArchived(TestBroker.LIMIT)).isTrue();
    }

    try (TestBroker alone = BrokerSetups.cluster(root, "b").node("b")) {
      alone.withLevee(adapter -> adapter.setArchiveDirectory(archive));
      assertThatThrownBy(alone::start).hasStackTraceContaining("createIfMissing=true");
      assertThat(alone.directory().toFile().list()).containsExactly("levee.lock");
    }

    try (TestCluster cluster = BrokerSetups.cluster(root, "a", "b")) {
      cluster.node("a").storeIn(seed);
      cluster
          .each(node -> node.withLevee(adapter -> adapter.setArchiveDirectory(archive)))
          .start()
          .awaitLeader();
      assertThat(cluster.node("b").directory().resolve("store")).isNotEmptyDirectory();
    }
  }

  @Test
  void newNodeJoinsARunningClusterWithAnArchive() throws Exception {
    String archive = root.resolve("archive").toString();
    try (TestCluster cluster = new TestCluster(root, "a", "b")) {
      cluster.each(node ->
          node.with(broker -> broker.setBrokerName("shared"))
              .withLevee(adapter -> adapter.setArchiveDirectory(archive)));
      cluster
          .node("a")
          .withLevee(adapter -> adapter.setPeers(cluster.peers().get(0).toString()))
          .start();
      LevelDbMessageStore store =
          (LevelDbMessageStore)
              AdapterInternals.handle(cluster.awaitLeader().adapter()).gate().unguarded();
      assertThat(store.awaitArchived(TestBroker.LIMIT)).isTrue();

      cluster.node("b").start();
      cluster.admin().add(cluster.peers().get(1), TestBroker.LIMIT);

      Verification grown = cluster.admin().verify(TestBroker.LIMIT);
      assertThat(grown.nodes()).hasSize(2);
      assertThat(grown.equal()).as("%s", grown).isTrue();
    }
  }
}
