package io.levee.activemq.fanout;

import io.levee.activemq.limit.DerivedContext;
import jakarta.jms.ResourceAllocationException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.broker.Connection;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.transaction.Transaction;

/**
 * The producer's context for one {@link FanOut}. It holds the transaction, and tells the fan-out
 * what full destinations do.
 */
final class FanOutContext extends DerivedContext {

  private final FanOut fanOut;

  FanOutContext(ConnectionContext original, FanOut fanOut) {
    super(original, fanOut.transaction());
    this.fanOut = fanOut;
    setTransactions(
        new ConcurrentHashMap<>(
            Map.of(fanOut.transaction().getTransactionId(), fanOut.transaction())));
  }

  /** A context that is not in the transaction, if {@code context} is that of a fan-out. */
  static ConnectionContext outside(ConnectionContext context) {
    if (!(context instanceof FanOutContext inside)) {
      return context;
    }
    ConnectionContext outside = inside.original().copy();
    outside.setConnectionState(inside.getConnectionState());
    outside.setTransaction(null);
    return outside;
  }

  /**
   * Returns null after the commit. Destinations keep this context for the dispatch, and its
   * advisories can no longer join the transaction.
   */
  @Override
  public Transaction getTransaction() {
    return fanOut.transaction().isCommitted() ? null : super.getTransaction();
  }

  @Override
  public boolean isProducerFlowControl() {
    return super.isProducerFlowControl() && fanOut.appliesFlowControl(this);
  }

  @Override
  protected void beforeDroppableCopy(Destination queue) throws ResourceAllocationException {
    super.beforeDroppableCopy(queue);
    if (super.isProducerFlowControl() && !isNetworkConnection()) {
      fanOut.requireRoom(queue);
    }
  }

  @Override
  public void setDontSendReponse(boolean postponed) {
    if (postponed) {
      fanOut.copyPostponed();
    }
  }

  @Override
  public Connection getConnection() {
    return fanOut.replyTo(super.getConnection(), droppableIn());
  }

  /** A composite destination with {@code concurrentSend} copies the context for each target. */
  @Override
  public ConnectionContext copy() {
    ConnectionContext copy = new FanOutContext(original(), fanOut);
    copy.setProducerFlowControl(super.isProducerFlowControl());
    return copy;
  }
}
