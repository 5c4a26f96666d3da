package io.levee.activemq.fanout;

import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.command.Message;

/**
 * Runs each synchronous persistent send as a {@link FanOut}. It sits below all plug-ins, so a send
 * that returns to a plug-in is durable.
 */
public final class FanOutFilter extends BrokerFilter {

  public FanOutFilter(Broker next) {
    super(next);
  }

  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    if (message.isPersistent() && message.isResponseRequired() && !message.isInTransaction()) {
      FanOut.run(producer, message, () -> super.send(producer, message));
    } else {
      super.send(producer, message);
    }
  }
}
