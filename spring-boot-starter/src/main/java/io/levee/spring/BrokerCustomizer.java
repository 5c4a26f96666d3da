package io.levee.spring;

import org.apache.activemq.broker.BrokerService;

/** A bean that changes the embedded broker before it starts, for example to add policies. */
@FunctionalInterface
public interface BrokerCustomizer {

  /**
   * Called once, after the {@code levee.*} properties are applied. An exception fails the start.
   */
  void customize(BrokerService broker) throws Exception;
}
