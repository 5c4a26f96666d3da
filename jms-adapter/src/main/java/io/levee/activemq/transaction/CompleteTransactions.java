package io.levee.activemq.transaction;

import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.limit.BrokerTransactions;
import io.levee.activemq.limit.Protocols;
import io.levee.activemq.limit.Refusals;
import io.levee.activemq.transaction.PostponableSend.PostponedSends;
import io.levee.store.StoreException;
import jakarta.jms.TransactionRolledBackException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.transaction.xa.XAException;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.PrefetchSubscription;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.transaction.Synchronization;
import org.apache.activemq.transaction.Transaction;
import org.apache.activemq.transport.TransportFilter;

/**
 * Commits a transaction only with all of its operations. It waits for sends that flow control has
 * postponed. If an operation was refused or is still postponed, it says why the transaction must
 * roll back.
 *
 * <p>The broker alone would report "COMMIT FAILED" without the reason, leave a rollback-only
 * transaction open, and commit an XA transaction whose only operation was refused.
 */
public final class CompleteTransactions {

  private final Broker next;

  public CompleteTransactions(Broker next) {
    this.next = next;
  }

  /** Call while the broker adds the connection. */
  public void watchConnector(ConnectionContext context) throws ReflectiveOperationException {
    Optional<TransportFilter> stomp = Protocols.stompConnector(context);
    if (stomp.isPresent()) {
      StompRejections.watch(stomp.get(), id -> frameRejected(context, id));
    }
  }

  private void frameRejected(ConnectionContext context, TransactionId id) {
    Exception cause = new TransactionRolledBackException("One of its STOMP frames was rejected.");
    BrokerTransactions.find(next, context, id).ifPresent(open -> open.setRollbackOnly(cause));
  }

  /** Passes a send on, and follows it if flow control postpones it. */
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    Optional<Transaction> open =
        PostponableSend.applies(producer, message)
            ? findUnprepared(producer.getConnectionContext(), message.getTransactionId())
            : Optional.empty();
    if (open.isPresent()) {
      PostponableSend.run(next, open.get(), producer, message);
    } else {
      next.send(producer, message);
    }
  }

  /** Call after each acknowledgement, also one that failed. */
  public void acknowledged(ConsumerBrokerExchange consumer, MessageAck ack) {
    ConnectionContext context = consumer.getConnectionContext();
    if (ack.isInTransaction()
        && ack.isIndividualAck()
        && Protocols.isAmqp(context)
        && consumer.getSubscription() instanceof PrefetchSubscription subscription) {
      BrokerTransactions.find(next, context, ack.getTransactionId())
          .ifPresent(
              open -> AmqpRedelivery.note(open, context, subscription, ack.getLastMessageId()));
    }
  }

  /** Adds the store's reason, if any, to the broker's error for a failed commit. */
  public static Exception explainFailedCommit(TransactionId id, XAException failure) {
    Optional<StoreException> refusal = Refusals.find(failure);
    if (refusal.isEmpty()) {
      return failure;
    }
    int code = failure.errorCode;
    // The broker reports a failed post-commit step as XAER_RMERR, wrapped in a local transaction.
    if (code == XAException.XAER_RMERR || failure.getCause() instanceof XAException) {
      return Refusals.afterCommit(id, refusal.get());
    }
    boolean rolledBack = code >= XAException.XA_RBBASE && code <= XAException.XA_RBEND;
    return rolledBack ? Refusals.rolledBack(id, refusal.get()) : failure;
  }

  /** Waits for postponed sends. Returns the error if the transaction must roll back. */
  public Optional<Exception> awaitAll(ConnectionContext context, TransactionId id)
      throws Exception {
    Optional<Transaction> open = findUnprepared(context, id);
    if (open.isPresent()) {
      PostponedSends.await(open.get());
      if (open.get().isRollbackOnly()) {
        try {
          open.get().prePrepare(); // throws, and is the only way to read the cause
        } catch (XAException e) {
          return Optional.of(explain(id, e));
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Transaction> findUnprepared(ConnectionContext context, TransactionId id) {
    return BrokerTransactions.find(next, context, id).filter(open -> !open.isPrepared());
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

  /**
   * Redelivers what an AMQP transaction has consumed if its commit fails. The connector does that
   * for a rollback, but forgets the messages when it asks for a commit. They would stay in flight
   * until their consumer closes. All instances are equal, so that a transaction can look up its
   * own.
   */
  private static final class AmqpRedelivery extends Synchronization {

    private final Transaction transaction;
    private final ConnectionContext context;
    private final Map<PrefetchSubscription, Set<MessageId>> consumed = new HashMap<>();

    private AmqpRedelivery(Transaction transaction, ConnectionContext context) {
      this.transaction = transaction;
      this.context = context;
    }

    /** Records an acknowledgement. Runs on the connection's thread, like the rollback. */
    static void note(
        Transaction transaction,
        ConnectionContext context,
        PrefetchSubscription subscription,
        MessageId id) {
      AmqpRedelivery redelivery = new AmqpRedelivery(transaction, context);
      if (transaction.findMatching(redelivery) instanceof AmqpRedelivery known) {
        redelivery = known;
      } else {
        transaction.addSynchronization(redelivery);
      }
      redelivery.consumed.computeIfAbsent(subscription, _ -> new HashSet<>()).add(id);
    }

    /** The broker also calls this if the commit succeeded and a later step failed. */
    @Override
    public void afterRollback() {
      if (transaction.isCommitted() || context.getStopping().get()) {
        return;
      }
      consumed.forEach((subscription, ids) -> {
        for (MessageReference message : PrivateMembers.dispatched(subscription)) {
          if (ids.contains(message.getMessageId())) {
            redeliver(subscription, message);
          }
        }
      });
    }

    private void redeliver(PrefetchSubscription subscription, MessageReference reference) {
      MessageDispatch dispatch = new MessageDispatch();
      dispatch.setConsumerId(subscription.getConsumerInfo().getConsumerId());
      dispatch.setDestination(
          ((Destination) reference.getRegionDestination()).getActiveMQDestination());
      dispatch.setMessage(reference.getMessage());
      if (dispatch.getDestination().isQueue()) {
        reference.incrementRedeliveryCounter();
        dispatch.setRedeliveryCounter(reference.getRedeliveryCounter());
      } else { // a topic's subscriptions share the message and its counter
        dispatch.setRedeliveryCounter(reference.getRedeliveryCounter() + 1);
      }
      context.getConnection().dispatchAsync(dispatch);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof AmqpRedelivery;
    }

    @Override
    public int hashCode() {
      return AmqpRedelivery.class.hashCode();
    }
  }
}
