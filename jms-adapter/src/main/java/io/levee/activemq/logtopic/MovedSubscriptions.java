package io.levee.activemq.logtopic;

import java.util.ArrayList;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.TopicRegion;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.util.SubscriptionKey;

/**
 * Removes the old durable subscription from a {@link LoggedCustomTopic} when its topic or selector
 * changes. ActiveMQ skips topics behind a destination filter.
 */
final class MovedSubscriptions extends BrokerFilter {

  MovedSubscriptions(Broker next) {
    super(next);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // a replaced subscription is another object
  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    if (!info.isDurable()) {
      return super.addConsumer(context, info);
    }
    SubscriptionKey key = new SubscriptionKey(context.getClientId(), info.getSubscriptionName());
    DurableTopicSubscription before = topics().getDurableSubscription(key);
    ActiveMQDestination left = before == null ? null : before.getConsumerInfo().getDestination();
    Subscription now = super.addConsumer(context, info);
    if (before != null && now != before) {
      end(context, before, left, now);
    }
    return now;
  }

  private TopicRegion topics() {
    RegionBroker regions = (RegionBroker) getAdaptor(RegionBroker.class);
    return (TopicRegion) regions.getTopicRegion();
  }

  private void end(
      ConnectionContext context,
      DurableTopicSubscription before,
      ActiveMQDestination left,
      Subscription now)
      throws Exception {
    for (Destination topic : getDestinations(left)) {
      if (topic instanceof DestinationFilter hidden
          && hidden.getAdaptor(LoggedCustomTopic.class) != null) {
        hidden.<Topic>getAdaptor(Topic.class).deactivate(context, before, new ArrayList<>());
        if (!now.matches(topic.getActiveMQDestination())) {
          hidden.deleteSubscription(context, before.getSubscriptionKey());
        }
      }
    }
  }
}
