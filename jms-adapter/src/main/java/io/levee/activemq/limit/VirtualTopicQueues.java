package io.levee.activemq.limit;

import io.levee.activemq.access.AdapterLog;
import jakarta.jms.ResourceAllocationException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.virtual.VirtualTopic;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker as a virtual topic sees it through a {@link DerivedContext}. It wraps the topic's
 * queues, because nothing else tells which queue a postponed or failed copy belongs to.
 */
final class VirtualTopicQueues extends BrokerFilter {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private final class Target extends DestinationFilter {
    private final boolean droppable;

    Target(Destination queue, boolean droppable) {
      super(queue);
      this.droppable = droppable;
    }

    /** The queue can be removed at any time after the topic has listed it. */
    @Override
    public void send(ProducerBrokerExchange producer, Message copy) throws Exception {
      if (isDisposed()) {
        return;
      }
      try {
        super.send(droppable ? dedicated(producer) : producer, copy);
      } catch (IllegalThreadStateException e) { // a full queue restarts its stopped timeout thread
        if (!isDisposed()) {
          throw e;
        }
        LOG.debug("Left out {}, which was removed during a send", getActiveMQDestination(), e);
      }
      StrandedSends.release(getBrokerService(), getNext());
    }

    /** A droppable copy has a context of its own, which gets its timeout. */
    private ProducerBrokerExchange dedicated(ProducerBrokerExchange producer)
        throws ResourceAllocationException {
      ProducerBrokerExchange own = producer.copy();
      if (own.getConnectionContext() instanceof DerivedContext context) {
        context.beforeDroppableCopy(getNext());
      }
      return own;
    }
  }

  VirtualTopicQueues(Broker broker) {
    super(broker);
  }

  @Override
  public Set<Destination> getDestinations(ActiveMQDestination wildcard) {
    List<VirtualTopic> topics =
        DestinationSettings.virtualTopics(getBrokerService())
            .filter(topic -> forwardsTo(topic, wildcard.getPhysicalName()))
            .toList();
    Set<Destination> queues = super.getDestinations(wildcard);
    if (topics.isEmpty()) {
      return queues;
    }
    // If several virtual topics could have asked for these queues, all of them must allow it.
    boolean droppable = topics.stream().allMatch(VirtualTopic::isDropOnResourceLimit);
    return queues.stream()
        .map(queue -> new Target(queue, droppable))
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private static boolean forwardsTo(VirtualTopic topic, String wildcard) {
    int from = topic.getPrefix().length();
    int to = wildcard.length() - topic.getPostfix().length();
    return from < to
        && wildcard.startsWith(topic.getPrefix())
        && wildcard.endsWith(topic.getPostfix())
        && DestinationSettings.covers(topic, new ActiveMQTopic(wildcard.substring(from, to)));
  }
}
