package io.levee.system;

import io.levee.system.TestBroker.Setup;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.plugin.StatisticsBrokerPlugin;

/** Common setups. They can be combined in any order. */
public final class Setups {

  /** Shows the messages that were stored twice. By default the broker drops them. */
  public static final Setup<BrokerService> DUPLICATES_TO_DEAD_LETTERS =
      broker -> defaultPolicy(broker).setSendDuplicateFromStoreToDLQ(true);

  /** Turns delayed sends on. */
  public static final Setup<BrokerService> SCHEDULER = broker -> broker.setSchedulerSupport(true);

  /** Lets clients ask for the destinations' counters. */
  public static final Setup<BrokerService> STATISTICS =
      broker -> addPlugin(broker, new StatisticsBrokerPlugin());

  private Setups() {}

  /** Returns the default policy of all destinations, which it adds if there is none. */
  public static PolicyEntry defaultPolicy(BrokerService broker) {
    if (broker.getDestinationPolicy() == null) {
      broker.setDestinationPolicy(new PolicyMap());
    }
    PolicyMap policies = broker.getDestinationPolicy();
    if (policies.getDefaultEntry() == null) {
      policies.setDefaultEntry(new PolicyEntry());
    }
    return policies.getDefaultEntry();
  }

  /** Adds a plug-in after those that the broker has. */
  public static void addPlugin(BrokerService broker, BrokerPlugin plugin) {
    BrokerPlugin[] others = Objects.requireNonNullElse(broker.getPlugins(), new BrokerPlugin[0]);
    broker.setPlugins(
        Stream.concat(Stream.of(others), Stream.of(plugin)).toArray(BrokerPlugin[]::new));
  }

  /** Not in {@link ClusterBuilder}, because a forked broker loads the class that has the lambda. */
  static Setup<BrokerService> campaignNode(String name, boolean supervised) {
    return broker -> {
      broker.setBrokerName(name);
      broker.setUseShutdownHook(!supervised);
      broker.getSystemUsage().getMemoryUsage().setPercentOfJvmHeap(50);
    };
  }
}
