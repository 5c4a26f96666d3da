package io.levee.activemq.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.StoreBackup;
import io.levee.store.ProgressListener;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The manual's steps for a node with a new disk, with the default settings. */
@Tag("slow")
final class ReplacedNodeTest {

  @TempDir private Path root;
  @AutoClose private TestCluster cluster;

  /** Has served clients, so its broker's data directory knows the store. */
  private TestBroker node;

  @BeforeEach
  void startCluster() throws Exception {
    cluster =
        new TestCluster(root, "a", "b", "c")
            .each(each -> each.storeIn(root.resolve("disk-" + each.id())))
            .start();
    node = cluster.awaitLeader();
    Clients.send(cluster.failoverUrl(), "orders", "before");
  }

  @ParameterizedTest(name = "data directory kept: {0}")
  @ValueSource(booleans = {true, false})
  void rejoinsWithRejoinEmptyForOneStart(boolean dataKept) throws Exception {
    replaceDisk(dataKept);
    assertThatThrownBy(node::start).hasStackTraceContaining("rejoinEmpty");
    node.stop();

    node.withLevee(adapter -> adapter.setRejoinEmpty(true)).start();
    cluster.awaitCaughtUp();
    node.stop();
    node.withLevee(adapter -> adapter.setRejoinEmpty(false)).start();

    assertServesEverything();
  }

  @ParameterizedTest(name = "data directory kept: {0}")
  @ValueSource(booleans = {true, false})
  void isRemovedAndAddedAgain(boolean dataKept) throws Exception {
    replaceDisk(dataKept);

    cluster.admin().remove(node.id(), TestBroker.LIMIT);
    node.start();
    cluster.admin().add(cluster.peers().get(cluster.nodes().indexOf(node)), TestBroker.LIMIT);

    assertServesEverything();
  }

  @Test
  void allDisksAreReplacedAndAnotherNodeRestoresAStandbysBackup() throws Exception {
    Clients.send(cluster.failoverUrl(), "orders", "meanwhile");
    TestBroker standby = cluster.others(node).get(0);
    Path backup = root.resolve("backup");
    StoreBackup.create(standby.directory(), backup, ProgressListener.NONE);
    for (TestBroker each : cluster.nodes()) {
      each.stop();
      moveAway(each.directory());
    }

    StoreBackup.restore(backup, standby.directory());
    cluster.start().awaitLeader();

    assertServesEverything();
  }

  private void replaceDisk(boolean dataKept) throws Exception {
    node.stop();
    moveAway(node.directory());
    Files.createDirectory(node.directory());
    if (!dataKept && Files.exists(root.resolve(node.id()))) {
      moveAway(root.resolve(node.id()));
    }
    Clients.send(cluster.failoverUrl(), "orders", "meanwhile");
  }

  private static void moveAway(Path directory) throws IOException {
    Files.move(directory, directory.resolveSibling("old-" + directory.getFileName()));
  }

  private void assertServesEverything() throws Exception {
    cluster.awaitCaughtUp();
    cluster.admin().transfer(node.id(), TestBroker.LIMIT);
    cluster.await("the new node's broker", node::isActive);

    assertThat(Clients.drain(node.url(), "orders")).containsExactly("before", "meanwhile");
    assertThat(cluster.verify().equal()).isTrue();
  }
}
