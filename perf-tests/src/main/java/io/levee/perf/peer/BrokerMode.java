package io.levee.perf.peer;

/** How a workload needs ActiveMQ to be configured. It is the same for every store. */
public enum BrokerMode {
  /** JMX is off, and destinations have their default policy. */
  DEFAULT,
  /** Queues are not scanned periodically for expired messages. */
  NO_EXPIRY_SCAN,
  /** As in the distribution's activemq.xml: JMX, advisories, and 70 % of the heap for messages. */
  STOCK
}
