package io.levee.activemq.destination;

import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.BaseDestination;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.TopicRegion;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.command.ConsumerInfo;

/**
 * Enlarges the duplicate audit of durable subscriptions with priorities, unless their policy sets
 * its size. Such a cursor can get a message from a page and again from its dispatch, and only the
 * audit drops the second. ActiveMQ's tracks 64 producers, which one page can exceed. Other
 * subscriptions keep that size, because a full audit of this one takes about 800 KB.
 */
public final class DurableAuditSize extends BrokerFilter {

  private static final int PRODUCERS = 1024;

  public DurableAuditSize(Broker next) {
    super(next);
  }

  /** Stored subscriptions cache messages before their subscribers connect. */
  @Override
  public void start() throws Exception {
    super.start();
    if (getBrokerService().getRegionBroker() instanceof RegionBroker regions
        && regions.getTopicRegion() instanceof TopicRegion topics) {
      topics.getDurableSubscriptions().values().forEach(this::enlarge);
    }
  }

  @Override
  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    Subscription added = super.addConsumer(context, info);
    if (added instanceof DurableTopicSubscription durable) {
      enlarge(durable);
    }
    return added;
  }

  private void enlarge(DurableTopicSubscription subscription) {
    PolicyMap policies = getBrokerService().getDestinationPolicy();
    PolicyEntry policy =
        policies == null ? null : policies.getEntryFor(subscription.getActiveMQDestination());
    // A policy does not tell its default from the same value set explicitly.
    if (policy != null
        && policy.isPrioritizedMessages()
        && policy.getMaxProducersToAudit() == BaseDestination.MAX_PRODUCERS_TO_AUDIT) {
      subscription.setMaxProducersToAudit(PRODUCERS);
    }
  }
}
