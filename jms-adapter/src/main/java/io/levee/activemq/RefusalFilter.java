package io.levee.activemq;

import java.io.IOException;
import java.util.Optional;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.ProducerAck;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.state.ProducerState;

/**
 * Reports refused sends and acknowledgements to the client as JMS exceptions.
 *
 * <p>The broker treats an {@link IOException} from an asynchronous command as a broken transport
 * and drops the connection. A {@code failover:} client would then resend the command for ever.
 */
final class RefusalFilter extends BrokerFilter {

  RefusalFilter(Broker next) {
    super(next);
  }

  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    try {
      super.send(producer, message);
    } catch (Exception e) {
      if (Refusals.find(e).isPresent()) {
        releaseWindow(producer, message);
      }
      throw failed(producer.getConnectionContext(), message, message.getTransactionId(), e);
    }
  }

  @Override
  public void acknowledge(ConsumerBrokerExchange consumer, MessageAck ack) throws Exception {
    try {
      super.acknowledge(consumer, ack);
    } catch (Exception e) {
      throw failed(consumer.getConnectionContext(), ack, ack.getTransactionId(), e);
    }
  }

  /** A producer with {@code producerWindowSize} would block once refused messages fill it. */
  private static void releaseWindow(ProducerBrokerExchange producer, Message message) {
    ProducerState state = producer.getProducerState();
    if (!message.isResponseRequired() && state != null && state.getInfo().getWindowSize() > 0) {
      producer
          .getConnectionContext()
          .getConnection()
          .dispatchAsync(new ProducerAck(state.getInfo().getProducerId(), message.getSize()));
    }
  }

  /**
   * A client that waits for the reply decides itself whether to commit. Any other may commit before
   * it hears of the failure. In a local transaction, failures outside the store are left to the
   * broker's {@code rollbackOnlyOnAsyncException}.
   */
  private Exception failed(
      ConnectionContext context, Command command, TransactionId id, Exception failure) {
    Optional<Exception> refusal = Refusals.find(failure).map(Refusals::toJms);
    if (id != null
        && !command.isResponseRequired()
        && (id.isXATransaction() || refusal.isPresent() || failure instanceof IOException)) {
      WholeTransactions.find(this, context, id).ifPresent(open -> open.setRollbackOnly(failure));
    }
    return refusal.orElse(failure);
  }
}
