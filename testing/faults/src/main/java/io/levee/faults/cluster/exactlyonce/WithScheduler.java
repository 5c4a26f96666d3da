package io.levee.faults.cluster.exactlyonce;

import io.levee.faults.cluster.BrokerCustomizer;
import io.levee.faults.cluster.load.DuplicatesToDeadLetters;
import org.apache.activemq.broker.BrokerService;

/** The broker of a run with delayed sends. */
public final class WithScheduler implements BrokerCustomizer {

  @Override
  public void customize(BrokerService broker) {
    new DuplicatesToDeadLetters().customize(broker);
    broker.setSchedulerSupport(true);
  }
}
