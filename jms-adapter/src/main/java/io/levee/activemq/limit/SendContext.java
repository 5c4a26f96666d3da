package io.levee.activemq.limit;

import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.broker.Connection;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.transaction.Transaction;

/**
 * The producer's context for one {@link PostponableSend}. A destination looks here for the
 * transaction of a postponed send. The connection's own context has by then forgotten it, or holds
 * the transaction of another send.
 */
final class SendContext extends ConnectionContext {

  private final ConnectionContext original;
  private final PostponableSend send;

  SendContext(ConnectionContext original, PostponableSend send) {
    super(original.getMessageEvaluationContext());
    this.original = original;
    this.send = send;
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
    setTransaction(send.transaction());
    setTransactions(original.getTransactions());
    setUserName(original.getUserName()); // after the security context, which overwrites it
    setWireFormatInfo(original.getWireFormatInfo());
    setXid(original.getXid());
  }

  PostponableSend send() {
    return send;
  }

  /** A queue keeps the context for advisories after the commit, which must not join it. */
  @Override
  public Transaction getTransaction() {
    Transaction current = super.getTransaction();
    return send.isFinished() && send.transaction().equals(current) ? null : current;
  }

  @Override
  public boolean isInTransaction() {
    return getTransaction() != null;
  }

  /** A destination calls this when it postpones its copy, before that copy can run. */
  @Override
  public void setDontSendReponse(boolean postponed) {
    if (postponed) {
      send.copyPostponed();
    }
  }

  @Override
  public Connection getConnection() {
    return send.hasPostponedCopies() ? send.replyInterceptor() : super.getConnection();
  }

  @Override
  public AtomicBoolean getStopping() {
    return original.getStopping();
  }

  @Override
  public ConnectionContext copy() {
    return new SendContext(original, send);
  }
}
