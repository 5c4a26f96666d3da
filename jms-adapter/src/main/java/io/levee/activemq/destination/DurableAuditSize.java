package io.levee.activemq.destination;

import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.BaseDestination;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.TopicRegion;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;

/**
 * Enlarges the duplicate audit of durable subscriptions with priorities, unless their policy sets
 * its size. Such a cursor can get a message from a page and again from its dispatch, and only the
 * audit drops the second. ActiveMQ's tracks 64 producers, which one page can exceed. Other
 * subscriptions keep that size, because a full audit of this one takes about 800 KB.
 */
public final class DurableAuditSize {

  private static final int PRODUCERS = 1024;

  private DurableAuditSize() {}

  /** Stored subscriptions cache messages before their subscribers connect. */
  public static void enlargeStored(BrokerService broker) {
    if (broker.getRegionBroker() instanceof RegionBroker regions
        && regions.getTopicRegion() instanceof TopicRegion topics) {
      topics.getDurableSubscriptions().values().forEach(each -> enlarge(broker, each));
    }
  }

  public static void enlarge(BrokerService broker, Subscription added) {
    if (!(added instanceof DurableTopicSubscription subscription)) {
      return;
    }
    PolicyMap policies = broker.getDestinationPolicy();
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
