package io.levee.activemq.limit;

import io.levee.store.StoreException;
import jakarta.jms.JMSException;
import java.util.Optional;
import javax.transaction.xa.XAException;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.TransactionBroker;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.transaction.Transaction;

/**
 * Rolls back a transaction of which a part was refused, and tells the client why.
 *
 * <p>The broker alone would report "COMMIT FAILED" without the reason, leave a rollback-only
 * transaction open, and commit an XA transaction whose only operation was refused.
 */
public final class WholeTransactions extends BrokerFilter {

  public WholeTransactions(Broker next) {
    super(next);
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

  private void requireWhole(ConnectionContext context, TransactionId id) throws Exception {
    Optional<Transaction> marked =
        find(this, context, id).filter(open -> open.isRollbackOnly() && !open.isPrepared());
    if (marked.isEmpty()) {
      return;
    }
    try {
      marked.get().prePrepare(); // throws, and is the only way to read the cause
    } catch (XAException e) {
      Optional<StoreException> refusal = Refusals.find(e);
      if (refusal.isEmpty() && !id.isXATransaction()) {
        throw e; // as on any other store
      }
      super.rollbackTransaction(context, id);
      throw Refusals.rolledBack(id, refusal.isPresent() ? refusal.get() : rootCause(e));
    }
  }

  private static Throwable rootCause(Throwable failure) {
    return failure.getCause() == null ? failure : rootCause(failure.getCause());
  }

  /** The broker's transaction; empty if it has ended or never began. */
  public static Optional<Transaction> find(
      Broker broker, ConnectionContext context, TransactionId id) {
    TransactionBroker transactions = (TransactionBroker) broker.getAdaptor(TransactionBroker.class);
    try {
      return context.getTransactions() == null && id.isLocalTransaction()
          ? Optional.empty()
          : Optional.of(transactions.getTransaction(context, id, true));
    } catch (JMSException | XAException unknown) {
      return Optional.empty();
    }
  }
}
