package io.levee.faults.cluster.load;

import jakarta.jms.Destination;
import java.util.List;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;

/** A destination of the load. */
enum Target {
  ORDERS,
  ARCHIVE,
  EVENTS,
  DEAD_LETTERS;

  static final List<Target> OF_PRODUCERS = List.of(ORDERS, ARCHIVE, EVENTS);

  Destination destination() {
    return switch (this) {
      case ORDERS, ARCHIVE -> new ActiveMQQueue(name());
      case EVENTS -> new ActiveMQTopic(name());
      case DEAD_LETTERS -> new ActiveMQQueue("ActiveMQ.DLQ");
    };
  }
}
