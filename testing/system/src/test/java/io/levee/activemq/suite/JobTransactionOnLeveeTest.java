package io.levee.activemq.suite;

import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.scheduler.JobSchedulerTxTest;

/** ActiveMQ's {@code JobSchedulerTxTest} with its messages and jobs in Levee. */
public class JobTransactionOnLeveeTest extends JobSchedulerTxTest {

  @Override
  protected BrokerService createBroker(boolean delete) throws Exception {
    return SuiteBrokers.onLevee(super.createBroker(delete), delete);
  }

  @Override
  protected boolean isPersistent() {
    return false;
  }
}
