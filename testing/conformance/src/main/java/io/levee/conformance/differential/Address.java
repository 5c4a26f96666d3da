package io.levee.conformance.differential;

import org.apache.activemq.command.ActiveMQDestination;

/** The destinations that scenarios use. */
enum Address {
  QUEUE_A("queue://q.a"),
  QUEUE_B("queue://q.b"),
  BOTH_QUEUES("queue://q.a,q.b"),
  QUEUE_WILDCARD("queue://q.*"),
  TOPIC_A("topic://t.a"),
  TOPIC_B("topic://t.b"),
  BOTH_TOPICS("topic://t.a,t.b"),
  TOPIC_WILDCARD("topic://t.*"),
  QUEUE_AND_TOPIC("queue://q.a,topic://t.a"),
  /** The broker forwards it to both queues and to topic A. */
  FORWARDED("queue://forwarded"),
  VIRTUAL_TOPIC("topic://VirtualTopic.v"),
  VIRTUAL_A("queue://Consumer.a.VirtualTopic.v"),
  VIRTUAL_B("queue://Consumer.b.VirtualTopic.v"),
  VIRTUAL_WILDCARD("queue://Consumer.*.VirtualTopic.v"),
  DEAD_LETTERS("queue://ActiveMQ.DLQ");

  private final String uri;

  Address(String uri) {
    this.uri = uri;
  }

  ActiveMQDestination destination() {
    return withOptions("");
  }

  ActiveMQDestination withPrefetch(int prefetch) {
    return withOptions("?consumer.prefetchSize=" + prefetch);
  }

  boolean isTopic() {
    return destination().isTopic();
  }

  boolean isMultiple() {
    return destination().isComposite() || destination().isPattern();
  }

  private ActiveMQDestination withOptions(String options) {
    return ActiveMQDestination.createDestination(uri + options, ActiveMQDestination.QUEUE_TYPE);
  }
}
