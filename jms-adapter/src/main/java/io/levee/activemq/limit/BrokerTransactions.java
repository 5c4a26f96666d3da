package io.levee.activemq.limit;

import jakarta.jms.JMSException;
import java.util.Optional;
import javax.transaction.xa.XAException;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.TransactionBroker;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.transaction.Transaction;

/** Looks up the broker's own object for a transaction. */
public final class BrokerTransactions {

  private BrokerTransactions() {}

  /** Throws the broker's error, such as {@code XAER_NOTA}, if it has ended or never began. */
  public static Transaction get(Broker broker, ConnectionContext context, TransactionId id)
      throws JMSException, XAException {
    return ((TransactionBroker) broker.getAdaptor(TransactionBroker.class))
        .getTransaction(context, id, true);
  }

  /** Empty if it has ended or never began. */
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
}
