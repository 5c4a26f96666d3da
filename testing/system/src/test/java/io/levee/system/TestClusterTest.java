package io.levee.system;

import static io.levee.system.TestBrokerTest.peek;
import static io.levee.system.TestBrokerTest.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.apache.activemq.ActiveMQConnection;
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

  @Test
  void aBuiltNodeHasAllSetupsAndLogsItsFaults(@TempDir Path root) throws Exception {
    ClusterBuilder builder =
        TestCluster.in(root)
            .unreplicated()
            .with(broker -> broker.setBrokerName("first"))
            .with(broker -> broker.setBrokerName(broker.getBrokerName() + "-second"));
    try (TestCluster cluster = builder.build()) {
      TestBroker node = cluster.launch();
      ActiveMQConnection client = (ActiveMQConnection) node.connect("");
      assertThat(client.getBrokerName()).isEqualTo("first-second");

      node.pause();
      assertThat(node.isActive()).isFalse();
      node.resume();
      assertThat(node.isActive()).isTrue();

      node.dropConnections();
      cluster.await("the client's failure", client::isTransportFailed);

      node.terminate();
      assertThat(node.isStarted()).isFalse();
      assertThat(node.log()).content().containsSubsequence("SIGSTOP", "SIGCONT", "SIGTERM");
    }
  }

  @Test
  void aWaitFailsWhenANodeEndsByItself(@TempDir Path root) throws Exception {
    try (TestCluster cluster = TestCluster.in(root).unreplicated().adapter("absent", 1).build()) {
      assertThatThrownBy(cluster::launch)
          .isInstanceOf(ClusterFailure.class)
          .hasMessageContaining("Node a ended by itself");
      assertThat(cluster.node("a").log()).content().contains("no property absent");
    }
  }
}
