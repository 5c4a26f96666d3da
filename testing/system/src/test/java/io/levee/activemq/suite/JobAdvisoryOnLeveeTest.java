package io.levee.activemq.suite;

import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.scheduler.JobSchedulerWithAdvisoryMessageTest;

/** ActiveMQ's {@code JobSchedulerWithAdvisoryMessageTest} with its messages and jobs in Levee. */
public class JobAdvisoryOnLeveeTest extends JobSchedulerWithAdvisoryMessageTest {

  @Override
  protected BrokerService createBroker(boolean delete) throws Exception {
    return SuiteBrokers.onLevee(super.createBroker(delete), delete);
  }

  @Override
  protected boolean isPersistent() {
    return false;
  }
}
