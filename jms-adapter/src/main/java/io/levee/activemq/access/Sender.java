package io.levee.activemq.access;

import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.command.Message;

/** The rest of a send's way through the broker. */
public interface Sender {
  void send(ProducerBrokerExchange producer, Message message) throws Exception;
}
