package io.levee.system;

import static io.levee.system.TestBrokerTest.peek;
import static io.levee.system.TestBrokerTest.send;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("harnesses")
final class TestClusterTest {

  @Test
  void forkedNodesFailOverAfterAKillAndAfterAStop(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root, "a", "b", "c").each(TestBroker::forked)) {
      TestBroker first = cluster.start().awaitLeader();
      send(first, "replicated");

      first.kill();
      TestBroker second = cluster.awaitLeader();
      assertThat(second).isNotSameAs(first);
      assertThat(peek(second)).isEqualTo("replicated");

      first.start();
      second.stop();
      assertThat(peek(cluster.awaitLeader())).isEqualTo("replicated");
      assertThat(cluster.standbys()).hasSize(2).contains(second);
    }
  }
}
