package io.levee.activemq.limit;

import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.transaction.Transaction;

/**
 * A copy of a producer's context for one send in a transaction. A subclass overrides the methods
 * that destinations call, which {@link ConnectionContext#copy} does not allow.
 */
@SuppressWarnings("this-escape") // the superclass's setter only assigns a field
public abstract class DerivedContext extends ConnectionContext {

  private final ConnectionContext original;

  protected DerivedContext(ConnectionContext original, Transaction transaction) {
    super(original.getMessageEvaluationContext());
    this.original = original;
    super.setBroker(original.getBroker());
    super.setClientId(original.getClientId());
    super.setClientMaster(original.isClientMaster());
    super.setConnection(original.getConnection());
    super.setConnectionId(original.getConnectionId());
    super.setConnectionState(original.getConnectionState());
    super.setConnector(original.getConnector());
    super.setFaultTolerant(original.isFaultTolerant());
    super.setInRecoveryMode(original.isInRecoveryMode());
    super.setLongTermStoreContext(original.getLongTermStoreContext());
    super.setMessageAuthorizationPolicy(original.getMessageAuthorizationPolicy());
    super.setNetworkConnection(original.isNetworkConnection());
    super.setProducerFlowControl(original.isProducerFlowControl());
    super.setReconnect(original.isReconnect());
    super.setSecurityContext(original.getSecurityContext());
    super.setTransaction(transaction);
    super.setTransactions(original.getTransactions());
    super.setUserName(original.getUserName()); // after the security context, which overwrites it
    super.setWireFormatInfo(original.getWireFormatInfo());
    super.setXid(original.getXid());
  }

  protected final ConnectionContext original() {
    return original;
  }

  /** Follows a subclass's {@link #getTransaction}; the inherited method reads the field. */
  @Override
  public final boolean isInTransaction() {
    return getTransaction() != null;
  }

  @Override
  public final AtomicBoolean getStopping() {
    return original.getStopping();
  }

  /** The inherited method would return a plain context. */
  @Override
  public abstract ConnectionContext copy();
}
