package io.levee.activemq.schema;

import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;

/**
 * The names and options with which a broker declares its destinations. The store keeps expired
 * messages, because the broker expires them itself.
 */
public final class BrokerDestinations {

  /** A queue has one lane for each {@link PriorityBand}. */
  public static final DestinationOptions QUEUE_OPTIONS =
      DestinationOptions.DEFAULT.withLanes(PriorityBand.SERVED.length).keepingExpired();

  public static final DestinationOptions TOPIC_OPTIONS =
      DestinationOptions.DEFAULT.keepingExpired();

  private BrokerDestinations() {}

  public static Destination toStored(ActiveMQDestination destination) {
    String name = destination.getPhysicalName();
    return destination.isTopic() ? Destination.topic(name) : Destination.queue(name);
  }

  public static ActiveMQDestination toJms(Destination stored) {
    return stored.kind() == Destination.Kind.TOPIC
        ? new ActiveMQTopic(stored.name())
        : new ActiveMQQueue(stored.name());
  }
}
