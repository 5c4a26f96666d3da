package io.levee.activemq.suite;

import org.apache.activemq.JmsTopicTransactionTest;
import org.apache.activemq.broker.BrokerService;

/** ActiveMQ's {@code JmsTopicTransactionTest} with its messages in Levee. */
public class TopicTransactionOnLeveeTest extends JmsTopicTransactionTest {

  @Override
  protected BrokerService createBroker() throws Exception {
    return SuiteBrokers.onEmptyLevee(super.createBroker());
  }
}
