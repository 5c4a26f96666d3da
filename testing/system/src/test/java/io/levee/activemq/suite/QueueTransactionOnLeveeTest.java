package io.levee.activemq.suite;

import org.apache.activemq.JmsQueueTransactionTest;
import org.apache.activemq.broker.BrokerService;

/** ActiveMQ's {@code JmsQueueTransactionTest} with its messages in Levee. */
public class QueueTransactionOnLeveeTest extends JmsQueueTransactionTest {

  @Override
  protected BrokerService createBroker() throws Exception {
    return SuiteBrokers.onEmptyLevee(super.createBroker());
  }
}
