package io.levee.conformance.differential;

import java.util.UUID;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;

/**
 * Corrects two faults of the reference broker's move: it drops a copy whose id the target holds,
 * and forgets where a dead letter failed. Each moved message gets a new id.
 */
final class SeparateMoveFilter extends BrokerPluginSupport {

  private static final ActiveMQDestination DEAD_LETTERS = Address.DEAD_LETTERS.destination();

  @Override
  public void send(ProducerBrokerExchange exchange, Message message) throws Exception {
    if (isMove(exchange, message)) {
      if (message.getOriginalDestination().equals(DEAD_LETTERS)) {
        // The move removes the dead letter only after this send.
        Destination source = getDestinationMap().get(DEAD_LETTERS);
        Queue letters = (Queue) ScenarioBroker.unwrap(source);
        Message letter = letters.getMessage(message.getMessageId().toString()).getMessage();
        message.setOriginalDestination(letter.getOriginalDestination());
      }
      message.setMessageId(new MessageId("ID:" + UUID.randomUUID() + ":1:1", 1));
    }
    super.send(exchange, message);
  }

  private boolean isMove(ProducerBrokerExchange exchange, Message message) throws Exception {
    return exchange.getConnectionContext().equals(getBrokerService().getAdminConnectionContext())
        && message.getOriginalDestination() != null
        && !message.getDestination().equals(DEAD_LETTERS);
  }
}
