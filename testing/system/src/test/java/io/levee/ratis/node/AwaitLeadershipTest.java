package io.levee.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.cluster.Leadership;
import io.levee.leveldb.cluster.Replica;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.ReplicaOptions;
import io.levee.store.cluster.ReplicaRole;
import io.levee.testkit.process.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class AwaitLeadershipTest {

  private static final Duration WAIT = Duration.ofMinutes(2);

  @Test
  void theCallbackRunsAfterTheElectionAndItsFailureLeavesTheStoreClosed(@TempDir Path directory)
      throws Exception {
    ReplicaOptions options =
        ReplicaOptions.of("a", ClusterOptions.of("a=localhost:" + Ports.free()));
    try (Replica replica = Replica.start(directory, options, StoreOptions.DEFAULT)) {
      Runnable failing =
          () -> {
            throw new IllegalStateException("port in use");
          };
      assertThatThrownBy(() -> replica.awaitLeadership(WAIT, failing)).hasMessage("port in use");

      List<ReplicaRole> roles = new ArrayList<>();
      try (Leadership leadership =
          replica.awaitLeadership(WAIT, () -> roles.add(replica.status().role())).orElseThrow()) {
        assertThat(leadership.isValid()).isTrue();
        assertThat(roles).containsExactly(ReplicaRole.LEADER);
      }
    }
  }
}
