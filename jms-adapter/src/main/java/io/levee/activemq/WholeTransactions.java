package io.levee.activemq;

import java.io.IOException;
import java.util.Optional;
import javax.transaction.xa.XAException;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.TransactionBroker;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.transaction.Transaction;

/**
 * Has the broker commit a transaction with everything that its client put into it, or not at all.
 *
 * <p>Clients send, and acknowledge, in a transaction without waiting for an answer. When the store
 * refuses that, the broker ends their connection, and would still do a commit that comes before the
 * end. What the broker refuses itself, as a message for a queue that has no memory left, it only
 * tells them, and would commit a distributed transaction without it.
 */
final class WholeTransactions extends BrokerFilter {

  WholeTransactions(Broker next) {
    super(next);
  }

  @Override
  public void acknowledge(ConsumerBrokerExchange consumer, MessageAck ack) throws Exception {
    try {
      super.acknowledge(consumer, ack);
    } catch (Exception e) {
      doNotCommit(consumer.getConnectionContext(), ack, ack.getTransactionId(), e);
      throw e;
    }
  }

  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    try {
      super.send(producer, message);
    } catch (Exception e) {
      doNotCommit(producer.getConnectionContext(), message, message.getTransactionId(), e);
      throw e;
    }
  }

  /**
   * A client that waits for the answer is told, and decides itself what to commit. What else a
   * local transaction was refused the broker looks after, as it is configured.
   */
  private void doNotCommit(
      ConnectionContext context, Command refused, TransactionId id, Exception cause) {
    if (id != null
        && !refused.isResponseRequired()
        && (id.isXATransaction() || cause instanceof IOException)) {
      find(context, id).ifPresent(transaction -> transaction.setRollbackOnly(cause));
    }
  }

  @Override
  public int prepareTransaction(ConnectionContext context, TransactionId id) throws Exception {
    requireWhole(context, id);
    return super.prepareTransaction(context, id);
  }

  @Override
  public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    requireWhole(context, id);
    super.commitTransaction(context, id, onePhase);
  }

  /** The broker looks at that for a local transaction, and not for each distributed one. */
  private void requireWhole(ConnectionContext context, TransactionId id) throws Exception {
    if (id.isXATransaction()
        && find(context, id)
            .filter(transaction -> transaction.isRollbackOnly() && !transaction.isPrepared())
            .isPresent()) {
      super.rollbackTransaction(context, id);
      throw Transaction.newXAException(
          id + " is rolled back: a part of it was refused", XAException.XA_RBROLLBACK);
    }
  }

  /** Empty for one that is gone. */
  private Optional<Transaction> find(ConnectionContext context, TransactionId id) {
    try {
      return Optional.of(transaction(context, id));
    } catch (Exception e) {
      return Optional.empty();
    }
  }

  private Transaction transaction(ConnectionContext context, TransactionId id) throws Exception {
    return ((TransactionBroker) getAdaptor(TransactionBroker.class))
        .getTransaction(context, id, true);
  }
}
