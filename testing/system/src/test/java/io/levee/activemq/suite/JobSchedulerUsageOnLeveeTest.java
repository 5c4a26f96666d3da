package io.levee.activemq.suite;

import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.usage.JobSchedulerStoreUsageTest;

/** ActiveMQ's {@code JobSchedulerStoreUsageTest} with its messages and jobs in Levee. */
public class JobSchedulerUsageOnLeveeTest extends JobSchedulerStoreUsageTest {

  @Override
  protected BrokerService createBroker() throws Exception {
    return SuiteBrokers.onLeveeInstead(super.createBroker());
  }
}
