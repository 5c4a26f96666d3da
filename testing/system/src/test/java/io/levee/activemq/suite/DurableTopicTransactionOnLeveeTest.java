package io.levee.activemq.suite;

import org.apache.activemq.JmsDurableTopicTransactionTest;
import org.apache.activemq.broker.BrokerService;

/** ActiveMQ's {@code JmsDurableTopicTransactionTest} with its messages in Levee. */
public class DurableTopicTransactionOnLeveeTest extends JmsDurableTopicTransactionTest {

  @Override
  protected BrokerService createBroker() throws Exception {
    return SuiteBrokers.onEmptyLevee(super.createBroker());
  }
}
