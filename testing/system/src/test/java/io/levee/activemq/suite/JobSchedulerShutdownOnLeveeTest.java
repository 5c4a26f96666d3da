package io.levee.activemq.suite;

import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.scheduler.JobSchedulerBrokerShutdownTest;

/** ActiveMQ's {@code JobSchedulerBrokerShutdownTest} with its messages and jobs in Levee. */
public class JobSchedulerShutdownOnLeveeTest extends JobSchedulerBrokerShutdownTest {

  @Override
  protected BrokerService createBroker() throws Exception {
    return SuiteBrokers.onLeveeInstead(super.createBroker());
  }
}
