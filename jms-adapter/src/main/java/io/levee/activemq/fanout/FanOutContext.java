package io.levee.activemq.fanout;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.broker.Connection;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.transaction.Transaction;

/**
 * The producer's context for one {@link FanOut}. It holds the transaction, and tells the fan-out
 * what full destinations do.
 */
final class FanOutContext extends ConnectionContext {

  private final ConnectionContext original;
  private final FanOut fanOut;

  FanOutContext(ConnectionContext original, FanOut fanOut) {
    super(original.getMessageEvaluationContext());
    this.original = original;
    this.fanOut = fanOut;
    setBroker(original.getBroker());
    setClientId(original.getClientId());
    setClientMaster(original.isClientMaster());
    setConnection(original.getConnection());
    setConnectionId(original.getConnectionId());
    setConnectionState(original.getConnectionState());
    setConnector(original.getConnector());
    setFaultTolerant(original.isFaultTolerant());
    setInRecoveryMode(original.isInRecoveryMode());
    setLongTermStoreContext(original.getLongTermStoreContext());
    setMessageAuthorizationPolicy(original.getMessageAuthorizationPolicy());
    setNetworkConnection(original.isNetworkConnection());
    setProducerFlowControl(original.isProducerFlowControl());
    setReconnect(original.isReconnect());
    setSecurityContext(original.getSecurityContext());
    setTransaction(fanOut.transaction());
    setTransactions(
        new ConcurrentHashMap<>(
            Map.of(fanOut.transaction().getTransactionId(), fanOut.transaction())));
    setUserName(original.getUserName()); // after the security context, which overwrites it
    setWireFormatInfo(original.getWireFormatInfo());
    setXid(original.getXid());
  }

  /** A context that is not in the transaction, if {@code context} is that of a fan-out. */
  static ConnectionContext outside(ConnectionContext context) {
    if (!(context instanceof FanOutContext inside)) {
      return context;
    }
    ConnectionContext outside = inside.original.copy();
    outside.setConnectionState(inside.getConnectionState());
    outside.setTransaction(null);
    return outside;
  }

  /** Destinations keep the context for the dispatch, whose advisories cannot join any more. */
  @Override
  public Transaction getTransaction() {
    return fanOut.transaction().isCommitted() ? null : super.getTransaction();
  }

  @Override
  public boolean isInTransaction() {
    return getTransaction() != null;
  }

  @Override
  public boolean isProducerFlowControl() {
    return super.isProducerFlowControl() && fanOut.appliesFlowControl(this);
  }

  @Override
  public void setDontSendReponse(boolean postponed) {
    if (postponed) {
      fanOut.copyPostponed();
    }
  }

  @Override
  public Connection getConnection() {
    return fanOut.replyTo(super.getConnection());
  }

  @Override
  public AtomicBoolean getStopping() {
    return original.getStopping();
  }

  /** A composite destination with {@code concurrentSend} copies the context for each target. */
  @Override
  public ConnectionContext copy() {
    ConnectionContext copy = new FanOutContext(original, fanOut);
    copy.setProducerFlowControl(super.isProducerFlowControl());
    return copy;
  }
}
