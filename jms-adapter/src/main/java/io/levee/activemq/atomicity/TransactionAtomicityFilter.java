package io.levee.activemq.atomicity;

import io.levee.activemq.limit.BrokerTransactions;
import io.levee.activemq.limit.Protocols;
import io.levee.activemq.limit.Refusals;
import io.levee.store.StoreException;
import jakarta.jms.TransactionRolledBackException;
import java.util.Optional;
import javax.transaction.xa.XAException;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.PrefetchSubscription;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.transaction.Transaction;
import org.apache.activemq.transport.TransportFilter;

/**
 * Commits a transaction only with all of its operations. It waits for sends that flow control has
 * postponed. If an operation was refused or is still postponed, it rolls back and says why.
 *
 * <p>The broker alone would report "COMMIT FAILED" without the reason, leave a rollback-only
 * transaction open, and commit an XA transaction whose only operation was refused.
 */
public final class TransactionAtomicityFilter extends BrokerFilter {

  public TransactionAtomicityFilter(Broker next) {
    super(next);
  }

  @Override
  public void addConnection(ConnectionContext context, ConnectionInfo info) throws Exception {
    super.addConnection(context, info);
    Optional<TransportFilter> stomp = Protocols.stompConnector(context);
    if (stomp.isPresent()) {
      StompRejections.watch(stomp.get(), id -> frameRejected(context, id));
    }
  }

  private void frameRejected(ConnectionContext context, TransactionId id) {
    Exception cause = new TransactionRolledBackException("One of its STOMP frames was rejected.");
    BrokerTransactions.find(this, context, id).ifPresent(open -> open.setRollbackOnly(cause));
  }

  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    Optional<Transaction> open =
        PostponableSend.applies(producer, message)
            ? findUnprepared(producer.getConnectionContext(), message.getTransactionId())
            : Optional.empty();
    if (open.isPresent()) {
      PostponableSend.run(getNext(), open.get(), producer, message);
    } else {
      super.send(producer, message);
    }
  }

  @Override
  public void acknowledge(ConsumerBrokerExchange consumer, MessageAck ack) throws Exception {
    ConnectionContext context = consumer.getConnectionContext();
    try {
      super.acknowledge(consumer, ack);
    } finally {
      if (ack.isInTransaction()
          && ack.isIndividualAck()
          && Protocols.isAmqp(context)
          && consumer.getSubscription() instanceof PrefetchSubscription subscription) {
        BrokerTransactions.find(this, context, ack.getTransactionId())
            .ifPresent(
                open -> AmqpRedelivery.note(open, context, subscription, ack.getLastMessageId()));
      }
    }
  }

  @Override
  public int prepareTransaction(ConnectionContext context, TransactionId id) throws Exception {
    requireComplete(context, id);
    return super.prepareTransaction(context, id);
  }

  @Override
  public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    requireComplete(context, id);
    try {
      super.commitTransaction(context, id, onePhase);
    } catch (XAException e) {
      StoreException refusal = Refusals.find(e).orElseThrow(() -> e);
      // The broker reports a failed post-commit step as XAER_RMERR, wrapped in a local transaction.
      if (e.errorCode == XAException.XAER_RMERR || e.getCause() instanceof XAException) {
        throw Refusals.afterCommit(id, refusal);
      }
      boolean rolledBack =
          e.errorCode >= XAException.XA_RBBASE && e.errorCode <= XAException.XA_RBEND;
      throw rolledBack ? Refusals.rolledBack(id, refusal) : e;
    }
  }

  private void requireComplete(ConnectionContext context, TransactionId id) throws Exception {
    Optional<Transaction> open = findUnprepared(context, id);
    if (open.isEmpty()) {
      return;
    }
    PostponedSends.await(open.get());
    if (!open.get().isRollbackOnly()) {
      return;
    }
    try {
      open.get().prePrepare(); // throws, and is the only way to read the cause
    } catch (XAException e) {
      super.rollbackTransaction(context, id);
      throw explain(id, e);
    }
  }

  private Optional<Transaction> findUnprepared(ConnectionContext context, TransactionId id) {
    return BrokerTransactions.find(this, context, id).filter(open -> !open.isPrepared());
  }

  private static Exception explain(TransactionId id, XAException marked) {
    Optional<StoreException> refusal = Refusals.find(marked);
    if (refusal.isPresent()) {
      return Refusals.rolledBack(id, refusal.get());
    }
    Throwable wrapper = marked.getCause();
    if (id.isXATransaction() || wrapper.getCause() instanceof TransactionRolledBackException) {
      return Refusals.rolledBack(id, rootCause(marked));
    }
    // The exception that the broker throws with other stores, plus the reason.
    XAException explained =
        Transaction.newXAException(
            "COMMIT FAILED: Transaction marked rollback only: " + rootCause(marked).getMessage(),
            marked.errorCode);
    explained.initCause(wrapper);
    return explained;
  }

  private static Throwable rootCause(Throwable failure) {
    return failure.getCause() == null ? failure : rootCause(failure.getCause());
  }
}
