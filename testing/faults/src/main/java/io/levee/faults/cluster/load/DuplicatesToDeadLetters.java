package io.levee.faults.cluster.load;

import io.levee.faults.cluster.BrokerCustomizer;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;

/** Shows the oracle the messages that were stored twice. By default the broker drops them. */
public final class DuplicatesToDeadLetters implements BrokerCustomizer {

  @Override
  public void customize(BrokerService broker) {
    PolicyEntry policy = new PolicyEntry();
    policy.setSendDuplicateFromStoreToDLQ(true);
    PolicyMap policies = new PolicyMap();
    policies.setDefaultEntry(policy);
    broker.setDestinationPolicy(policies);
  }
}
