package io.levee.spring;

import org.apache.activemq.broker.BrokerService;

/** A bean that changes the embedded broker before it starts, for example to add policies. */
@FunctionalInterface
public interface BrokerCustomizer {

  /**
   * Called once for each broker, after the {@code levee.*} properties are applied. With
   * replication, every step-down creates a new broker. An exception fails the start.
   */
  void customize(BrokerService broker) throws Exception;
}
