package io.levee.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.ratis.Queues;
import io.levee.ratis.TestReplicas;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("slow")
class CatchUpAfterHealTest {
  /** At one entry per heartbeat, going back through this log would exceed the test's limit. */
  @Test
  void aLeaderWithALongLogContinuesAfterTheCopy(@TempDir Path root) throws IOException {
    try (TestReplicas cluster =
        new TestReplicas(root, "a", "b", "c")
            .withReplicaOptions(own -> own.withElectionTimeout(Duration.ofSeconds(1)))) {
      cluster.startAll();
      for (int entries = 0; entries < 400; ) {
        try {
          cluster.awaitLeader().leadership().confirm();
          entries++;
        } catch (StoreException e) {
          assertThat(e.code()).isEqualTo(StoreException.Code.TAKEN_OVER); // on a busy machine
        }
      }
      String victim = cluster.others(cluster.awaitLeader().id()).get(0);
      cluster.stop(victim);
      Files.delete(new NodeFiles(cluster.directory(victim)).file("raft-meta"));
      cluster.start(victim);
      cluster.awaitHealthy();

      Queues.send(cluster.awaitLeader().store(), "orders", "after the copy");

      cluster.assertEqualStores();
    }
  }
}
