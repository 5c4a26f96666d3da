package io.levee.faults.cluster.edit;

import io.levee.faults.cluster.BrokerCustomizer;
import io.levee.faults.cluster.load.DuplicatesToDeadLetters;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.plugin.StatisticsBrokerPlugin;

/** Keeps most of a backlog out of memory, and lets clients ask for the queues' counters. */
public final class SmallQueues implements BrokerCustomizer {

  @Override
  public void customize(BrokerService broker) {
    new DuplicatesToDeadLetters().customize(broker);
    broker.getDestinationPolicy().getDefaultEntry().setMemoryLimit(8 << 20);
    broker.setPlugins(new BrokerPlugin[] {new StatisticsBrokerPlugin()});
  }
}
