package io.levee.activemq.limit;

import jakarta.jms.ResourceAllocationException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.transaction.Transaction;

/**
 * A copy of a producer's context for one send in a transaction. A subclass overrides the methods
 * that destinations call, which {@link ConnectionContext#copy} does not allow.
 */
@SuppressWarnings("this-escape") // the superclass's setter only assigns a field
public abstract class DerivedContext extends ConnectionContext {

  private final ConnectionContext original;
  private volatile Destination droppableIn;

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

  @Override
  public final Broker getBroker() {
    return new VirtualTopicQueues(super.getBroker());
  }

  /**
   * Dedicates this context to a copy that its virtual topic may drop if {@code queue} is full.
   *
   * @throws ResourceAllocationException to drop the copy now
   */
  protected void beforeDroppableCopy(Destination queue) throws ResourceAllocationException {
    droppableIn = queue;
  }

  /** The queue of this context's copy, if that may be dropped. */
  protected final Optional<Destination> droppableIn() {
    return Optional.ofNullable(droppableIn);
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
