package io.levee.activemq.suite;

import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.scheduler.JobSchedulerManagementTest;

/** ActiveMQ's {@code JobSchedulerManagementTest} with its messages and jobs in Levee. */
public class JobManagementOnLeveeTest extends JobSchedulerManagementTest {

  @Override
  protected BrokerService createBroker(boolean delete) throws Exception {
    return SuiteBrokers.onLevee(super.createBroker(delete), delete);
  }

  @Override
  protected boolean isPersistent() {
    return false;
  }
}
