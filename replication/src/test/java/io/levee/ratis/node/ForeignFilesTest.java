package io.levee.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.cluster.Replica;
import io.levee.store.StoreException;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.ReplicaOptions;
import io.levee.testkit.process.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files in a node's directory that the node did not put there. */
class ForeignFilesTest {

  @TempDir Path work;
  private final ReplicaOptions options =
      ReplicaOptions.of("a", ClusterOptions.of("a=localhost:" + Ports.free()));

  @ParameterizedTest
  @ValueSource(strings = {"incoming", "installed", "raft"})
  void aDirectoryWithOneOfTheNodesNamesIsRefusedAndKept(String name) throws IOException {
    Path file = Files.writeString(Files.createDirectory(work.resolve(name)).resolve("x"), "mine");

    assertThatThrownBy(() -> start(work)).isInstanceOf(StoreException.class);

    assertThat(file).hasContent("mine");
    assertThat(work.resolve("replica.properties")).doesNotExist();
  }

  @Test
  void aLinkedStoreIsRefused() throws IOException {
    Path node = Files.createDirectory(work.resolve("node"));
    Files.createSymbolicLink(node.resolve("store"), Files.createDirectory(work.resolve("disk")));

    assertThatThrownBy(() -> start(node)).hasMessageContaining("is a link or a mount point");
  }

  @Test
  @Tag("slow")
  void theStoreOfAnotherClusterIsRefused() throws Exception {
    for (String name : new String[] {"one", "other"}) {
      try (Replica replica = start(work.resolve(name))) {
        replica.awaitLeadership(Duration.ofMinutes(2)).orElseThrow().close();
      }
    }
    Files.move(work.resolve("one/store"), work.resolve("own-store"));
    Files.move(work.resolve("other/store"), work.resolve("one/store"));

    assertThatThrownBy(() -> start(work.resolve("one")))
        .hasMessageContaining("its store belongs to cluster");
  }

  private Replica start(Path directory) {
    return Replica.start(directory, options, StoreOptions.DEFAULT);
  }
}
