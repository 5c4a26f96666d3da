package io.levee.ratis.node;

import static io.levee.ratis.Queues.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.ratis.TestReplicas;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Other users cannot read a node's store or its Raft log, which holds the same messages. */
@Tag("slow")
@DisabledOnOs(OS.WINDOWS)
final class PrivateDirectoryTest {

  @Test
  void newAndHealedFilesAreNoMoreOpenThanTheStore(@TempDir Path root) throws IOException {
    try (TestReplicas cluster = new TestReplicas(root, "a", "b", "c")) {
      Path seed = cluster.directory("a");
      try (MessageStore store =
          LevelDbMessageStore.open(seed.resolve("store"), StoreOptions.DEFAULT)) {
        send(store, "orders", "secret");
      }
      setMode(seed, "rwxr-xr-x");
      setMode(seed.resolve("store"), "rwx------");

      cluster.startAll().awaitLeader();
      cluster.awaitHealthy();

      assertThat(mode(seed.resolve("raft"))).isEqualTo("rwx------");
      for (String part : List.of("", "store", "raft")) {
        assertThat(mode(cluster.directory("b").resolve(part))).as(part).endsWith("---");
      }

      cluster.stop("a");
      Files.delete(new NodeFiles(seed).file("raft-meta"));
      cluster.start("a");
      cluster.awaitLeader();
      cluster.awaitHealthy();

      for (String part : List.of("store", "raft", "damaged/store", "damaged/raft")) {
        assertThat(mode(seed.resolve(part))).as(part).isEqualTo("rwx------");
      }
    }
  }

  private static void setMode(Path path, String mode) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
  }

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }
}
