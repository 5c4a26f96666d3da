package io.levee.ratis.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.cluster.Replica;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.ratis.Queues;
import io.levee.ratis.TestReplicas;
import io.levee.store.ScrubStatus;
import io.levee.store.cluster.ReplicaRole;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FollowerScrubTest {

  @Test
  void aFollowerHealsDamageThatItsScrubberFinds(@TempDir Path root) throws Exception {
    try (TestReplicas cluster = new TestReplicas(root, "a", "b", "c").startAll()) {
      TestReplicas.Leader leader = cluster.awaitLeader();
      Queues.send(leader.store(), "orders", "payload ".repeat(100));
      cluster.awaitCaughtUp();
      String id = cluster.others(leader.id()).get(0);
      SortedMap<Long, Path> segments =
          NumberedFiles.in(cluster.directory(id).resolve("store"), NumberedFiles.SEGMENT);
      Path segment = segments.get(segments.lastKey());
      try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
        file.seek(Files.readString(segment, ISO_8859_1).indexOf("payload"));
        file.write('P');
      }

      Replica follower = cluster.node(id);
      ScrubStatus status = follower.scrubber().orElseThrow().startPass().get();

      assertThat(status.findings()).hasSize(1);
      assertThat(status.findings().get(0).message())
          .contains(segment.getFileName().toString(), "queue://orders", "levee cluster status")
          .doesNotContain("levee repair");
      assertThat(status.liveDamageCount()).isOne();
      assertThat(leader.store().scrubber().orElseThrow().startPass().get().findings()).isEmpty();

      Path setAside = cluster.directory(id).resolve("damaged/store").resolve(segment.getFileName());
      cluster.awaitStatus(
          id, node -> Files.exists(setAside) && node.role() == ReplicaRole.FOLLOWER);
      assertThat(follower.scrubber().orElseThrow().startPass().get().findings()).isEmpty();
      cluster.assertEqualStores();
    }
  }
}
