package io.levee.activemq;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.BrokerSetups;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.nio.file.Path;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.policy.RedeliveryPolicyMap;
import org.apache.activemq.broker.util.RedeliveryPlugin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every request passes every filter, so a feature adds a rule to a filter and no filter. */
@Timeout(120)
final class FilterChainTest {

  @TempDir Path root;

  @Test
  void aPlainBrokerHasThreeFilters() throws Exception {
    try (TestBroker broker = TestBroker.levee(root).start()) {
      assertThat(FilterChain.leveeFilters(broker.service()))
          .containsExactly("ClientFilter", "TransactionFilter", "DeliveryFilter");
    }
  }

  @Test
  void withEveryFeatureOnlyTheLogTopicPluginAddsItsOwn() throws Exception {
    try (TestCluster cluster = BrokerSetups.cluster(root, "a")) {
      cluster.each(node -> node.with(FilterChainTest::addRedeliveryPlugin)).start();

      assertThat(FilterChain.leveeFilters(cluster.awaitLeader().service()))
          .containsExactly("ClientFilter", "TransactionFilter", "ReplayBroker", "DeliveryFilter");
    }
  }

  private static void addRedeliveryPlugin(BrokerService broker) {
    RedeliveryPlugin plugin = new RedeliveryPlugin();
    plugin.setRedeliveryPolicyMap(new RedeliveryPolicyMap());
    Setups.addPlugin(broker, plugin);
  }
}
