package io.levee.faults.cluster.load;

import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.Topic;

/**
 * A queue or a durable subscription with one consumer. The backlogs are read only after the last
 * fault, so they show what was stored without the doubt of failed acknowledgements.
 */
enum Route {
  QUEUE(Target.ORDERS, false),
  SUBSCRIPTION(Target.EVENTS, false),
  QUEUE_BACKLOG(Target.ARCHIVE, true),
  SUBSCRIPTION_BACKLOG(Target.EVENTS, true),
  /** Clients and brokers send the duplicates that they suppress here. It must stay empty. */
  DEAD_LETTERS(Target.DEAD_LETTERS, true);

  private final Target target;
  private final boolean backlog;

  Route(Target target, boolean backlog) {
    this.target = target;
    this.backlog = backlog;
  }

  Target target() {
    return target;
  }

  boolean isBacklog() {
    return backlog;
  }

  MessageConsumer subscribe(Session session) throws JMSException {
    return target.destination() instanceof Topic topic
        ? session.createDurableSubscriber(topic, name())
        : session.createConsumer(target.destination());
  }
}
