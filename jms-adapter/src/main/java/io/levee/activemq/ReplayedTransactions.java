package io.levee.activemq;

import jakarta.jms.TransactionRolledBackException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.transaction.xa.XAException;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.TransactionBroker;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.transaction.Transaction;

/**
 * Rolls back a transaction whose acknowledgements were lost with its connection.
 *
 * <p>A client that connects again over {@code failover:} begins anew what it had begun, sends the
 * messages of its transactions again, and leaves out their acknowledgements. It knows that and
 * rolls back, but not when it loses the connection while it commits. The broker would confirm that
 * commit, in which nothing is left, and hand the messages to the next consumer.
 */
final class ReplayedTransactions extends BrokerFilter {

  /** A connection that took the place of a lost one. */
  private static final class Renewed {

    /** The transactions that were open when the connection was lost, and maybe the next one. */
    private final Set<TransactionId> begunAnew = ConcurrentHashMap.newKeySet();

    /** Whether the client has gone on: what it begins from then on is new. */
    private volatile boolean goneOn;
  }

  private final Map<ConnectionId, Renewed> renewed = new ConcurrentHashMap<>();

  ReplayedTransactions(Broker next) {
    super(next);
  }

  @Override
  public void addConnection(ConnectionContext context, ConnectionInfo info) throws Exception {
    super.addConnection(context, info);
    if (info.isFailoverReconnect()) {
      renewed.put(info.getConnectionId(), new Renewed());
    }
  }

  @Override
  public void removeConnection(ConnectionContext context, ConnectionInfo info, Throwable error)
      throws Exception {
    renewed.remove(info.getConnectionId());
    super.removeConnection(context, info, error);
  }

  @Override
  public void beginTransaction(ConnectionContext context, TransactionId id) throws Exception {
    Renewed connection = of(context);
    if (connection != null && !connection.goneOn) {
      connection.begunAnew.add(id);
    }
    super.beginTransaction(context, id);
  }

  @Override
  public void acknowledge(ConsumerBrokerExchange consumer, MessageAck ack) throws Exception {
    Renewed connection = of(consumer.getConnectionContext());
    if (connection != null) {
      connection.goneOn = true;
    }
    super.acknowledge(consumer, ack);
  }

  @Override
  public int prepareTransaction(ConnectionContext context, TransactionId id) throws Exception {
    requireAcknowledgements(context, id);
    return super.prepareTransaction(context, id);
  }

  @Override
  public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    requireAcknowledgements(context, id);
    super.commitTransaction(context, id, onePhase);
  }

  @Override
  public void rollbackTransaction(ConnectionContext context, TransactionId id) throws Exception {
    Renewed connection = of(context);
    if (connection != null) {
      connection.begunAnew.remove(id);
    }
    super.rollbackTransaction(context, id);
  }

  /**
   * A client begins a transaction when it has something to do in it. So one that was begun anew and
   * is empty had acknowledgements. Only a transaction manager may begin one for nothing; it loses
   * nothing with it.
   */
  private void requireAcknowledgements(ConnectionContext context, TransactionId id)
      throws Exception {
    Renewed connection = of(context);
    if (connection == null) {
      return;
    }
    connection.goneOn = true;
    if (connection.begunAnew.remove(id) && isEmpty(context, id)) {
      super.rollbackTransaction(context, id);
      throw rolledBack(id);
    }
  }

  private Renewed of(ConnectionContext context) {
    return renewed.isEmpty() || context.getConnectionId() == null
        ? null
        : renewed.get(context.getConnectionId());
  }

  private boolean isEmpty(ConnectionContext context, TransactionId id) throws Exception {
    return transaction(context, id).getState() == Transaction.START_STATE;
  }

  private Transaction transaction(ConnectionContext context, TransactionId id) throws Exception {
    return ((TransactionBroker) getAdaptor(TransactionBroker.class))
        .getTransaction(context, id, true);
  }

  private static Exception rolledBack(TransactionId id) {
    String message = id + " is rolled back: what was done in it was lost with the connection";
    return id.isXATransaction()
        ? Transaction.newXAException(message, XAException.XA_RBCOMMFAIL)
        : new TransactionRolledBackException(message);
  }
}
