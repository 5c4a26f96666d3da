package io.levee.compatibility.upgrade;

import io.levee.faults.cluster.BrokerCustomizer;
import io.levee.faults.cluster.load.DuplicatesToDeadLetters;
import org.apache.activemq.broker.BrokerService;

/** Turns the scheduler on, and shows the load's oracle the messages that were stored twice. */
public final class WithScheduler implements BrokerCustomizer {

  @Override
  public void customize(BrokerService broker) {
    new DuplicatesToDeadLetters().customize(broker);
    broker.setSchedulerSupport(true);
  }
}
