package io.levee.activemq.fanout;

import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.broker.ConnectionContext;

/**
 * The producer's context for the rest of a {@link FanOut}. A full destination asks its context
 * whether flow control applies, right before it postpones a copy and takes over the reply. This
 * context first makes the earlier copies durable, whatever the thread and the destination's policy.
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
    setTransaction(original.getTransaction());
    setTransactions(original.getTransactions());
    setUserName(original.getUserName()); // after the security context, which overwrites it
    setWireFormatInfo(original.getWireFormatInfo());
    setXid(original.getXid());
  }

  @Override
  public boolean isProducerFlowControl() {
    boolean applies = super.isProducerFlowControl();
    if (applies) {
      fanOut.beforeFlowControl();
    }
    return applies;
  }

  /** A composite destination with {@code concurrentSend} copies the context for each target. */
  @Override
  public ConnectionContext copy() {
    ConnectionContext copy = super.copy();
    copy.getStopping().set(getStopping().get());
    copy.setDontSendReponse(isDontSendReponse());
    return new FanOutContext(copy, fanOut);
  }

  // The connection shares the following state with the destinations.

  @Override
  public AtomicBoolean getStopping() {
    return original.getStopping();
  }

  @Override
  public boolean isDontSendReponse() {
    return original.isDontSendReponse();
  }

  @Override
  public void setDontSendReponse(boolean postponed) {
    original.setDontSendReponse(postponed);
  }
}
