package io.levee.activemq.suite;

import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.scheduler.JmsSchedulerTest;

/** ActiveMQ's {@code JmsSchedulerTest} with its messages and jobs in Levee. */
public class JmsSchedulerOnLeveeTest extends JmsSchedulerTest {

  @Override
  protected BrokerService createBroker(boolean delete) throws Exception {
    return SuiteBrokers.onLevee(super.createBroker(delete), delete);
  }

  @Override
  protected boolean isPersistent() {
    return false;
  }

  /** Sets back the journal of KahaDB, which is not here. */
  @Override
  public void testUpdatesAppliedToIndexBeforeJournalShouldBeDiscarded() {}
}
