package io.levee.activemq.limit;

import jakarta.jms.JMSException;
import java.util.Optional;
import javax.transaction.xa.XAException;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.TransactionBroker;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.transaction.Synchronization;
import org.apache.activemq.transaction.Transaction;

/** Looks up the broker's own object for a transaction, and follows it. */
public final class BrokerTransactions {

  /** The broker hides no branch from a context without a login. */
  private static final ConnectionContext NO_LOGIN = new ConnectionContext();

  private BrokerTransactions() {}

  /** Finds the XA branch of any login. Empty if it has ended or never began. */
  public static Optional<Transaction> findBranch(Broker broker, TransactionId id) {
    return find(broker, NO_LOGIN, id);
  }

  /** Throws the broker's error, such as {@code XAER_NOTA}, where {@link #find} is empty. */
  public static Transaction get(Broker broker, ConnectionContext context, TransactionId id)
      throws JMSException, XAException {
    return ((TransactionBroker) broker.getAdaptor(TransactionBroker.class))
        .getTransaction(context, id, true);
  }

  /** Empty if it has ended, never began, or belongs to another login. */
  public static Optional<Transaction> find(
      Broker broker, ConnectionContext context, TransactionId id) {
    try {
      return context.getTransactions() == null && id.isLocalTransaction()
          ? Optional.empty()
          : Optional.of(get(broker, context, id));
    } catch (JMSException | XAException unknown) {
      return Optional.empty();
    }
  }

  /** Runs {@code action} if {@code transaction} commits. */
  public static void afterCommit(Transaction transaction, Runnable action) {
    transaction.addSynchronization(
        new Synchronization() {
          @Override
          public void afterCommit() {
            action.run();
          }
        });
  }

  /** Runs {@code action} when {@code transaction} has committed or rolled back. */
  public static void atEnd(Transaction transaction, Runnable action) {
    transaction.addSynchronization(
        new Synchronization() {
          @Override
          public void afterCommit() {
            action.run();
          }

          @Override
          public void afterRollback() {
            action.run();
          }
        });
  }
}
