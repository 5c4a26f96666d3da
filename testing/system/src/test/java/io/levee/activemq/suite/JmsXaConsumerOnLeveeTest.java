package io.levee.activemq.suite;

import junit.framework.Test;
import org.apache.activemq.JMSXAConsumerTest;
import org.apache.activemq.broker.BrokerService;

/** ActiveMQ's {@code JMSXAConsumerTest} with its messages in Levee. */
public class JmsXaConsumerOnLeveeTest extends JMSXAConsumerTest {

  @Override
  protected BrokerService createBroker() throws Exception {
    return SuiteBrokers.onEmptyLevee(super.createBroker());
  }

  public static Test suite() {
    return suite(JmsXaConsumerOnLeveeTest.class);
  }
}
