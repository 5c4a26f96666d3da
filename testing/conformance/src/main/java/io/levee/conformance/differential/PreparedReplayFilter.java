package io.levee.conformance.differential;

import javax.transaction.xa.XAResource;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.TransactionBroker;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.command.XATransactionId;

/**
 * Corrects a fault of the reference broker. A failover client replays the sends of a prepared
 * branch; ActiveMQ dispatches them twice at commit and discards the stored copy as a duplicate.
 */
final class PreparedReplayFilter extends BrokerPluginSupport {

  @Override
  public void send(ProducerBrokerExchange exchange, Message message) throws Exception {
    if (!isPrepared(exchange.getConnectionContext(), message.getTransactionId())) {
      super.send(exchange, message);
    }
  }

  @Override
  public int prepareTransaction(ConnectionContext context, TransactionId id) throws Exception {
    return isPrepared(context, id) ? XAResource.XA_OK : super.prepareTransaction(context, id);
  }

  private boolean isPrepared(ConnectionContext context, TransactionId id) throws Exception {
    TransactionBroker transactions = (TransactionBroker) getAdaptor(TransactionBroker.class);
    return id instanceof XATransactionId
        && transactions.getTransaction(context, id, true).isPrepared();
  }
}
