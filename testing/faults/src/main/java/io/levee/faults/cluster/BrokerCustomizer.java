package io.levee.faults.cluster;

import org.apache.activemq.broker.BrokerService;

/**
 * Changes a broker before each of its starts, for example to add a network connector. It runs in
 * the broker's process, so it needs a public constructor without parameters, and takes its settings
 * from system properties.
 */
public interface BrokerCustomizer {

  /** The broker has its name, its adapter and its transport connector, and is not started. */
  void customize(BrokerService broker) throws Exception;
}
