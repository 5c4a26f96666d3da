package io.levee.spring;

import org.apache.activemq.broker.BrokerService;

/**
 * Configures the embedded broker before it starts, for example with destination policies or
 * plug-ins. Declare implementations as beans. They run in the order of their {@link
 * org.springframework.core.annotation.Order @Order} annotations.
 */
@FunctionalInterface
public interface BrokerCustomizer {

  /**
   * Configures a broker, after the {@code levee.*} properties have been applied to it. Called once
   * per broker. With replication, a new broker is created each time the node loses the leadership,
   * and this method is called again, on a background thread.
   *
   * @param broker the broker, which this method must not start
   * @throws Exception to prevent the broker from starting. For the first broker, the application
   *     context fails to start. For a later one, the node stops and its health is {@code DOWN}.
   */
  void customize(BrokerService broker) throws Exception;
}
