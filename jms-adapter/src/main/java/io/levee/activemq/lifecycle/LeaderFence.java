package io.levee.activemq.lifecycle;

import io.levee.activemq.access.Request;
import io.levee.activemq.destination.BrokerStores;
import io.levee.activemq.destination.StoreHandle;
import io.levee.activemq.limit.BrokerTransactions;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.SuppressReplyException;
import org.apache.activemq.broker.TransportConnection;
import org.apache.activemq.command.ProducerInfo;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.transaction.Transaction;

/**
 * Closes a client's connection without a reply if the broker was deposed before its request ended.
 * A {@code failover:} client then repeats the request on the next leader.
 *
 * <p>It checks successes too, because the broker logs some store failures and carries on. It wraps
 * others so deeply that a client would be told of a rollback although the commit may take effect.
 */
public final class LeaderFence {

  /** The broker's leadership. A broker without replication is never deposed. */
  public interface Leader {
    /** Whether the leadership has ended, as far as this node knows. */
    boolean isDeposed();

    /** Returns when a majority has confirmed the leadership. */
    void confirm();
  }

  private final Broker broker;
  private final Leader leader;
  private final StoreHandle handle;

  public LeaderFence(Broker broker, Leader leader, StoreHandle handle) {
    this.broker = broker;
    this.leader = leader;
    this.handle = handle;
  }

  public <T> T call(Callable<T> request) throws Exception {
    T result;
    try {
      result = request.call();
    } catch (Exception e) {
      throw translate(e);
    }
    if (leader.isDeposed()) {
      throw noReply(null);
    }
    return result;
  }

  public void run(Request request) throws Exception {
    call(() -> {
      request.run();
      return null;
    });
  }

  /**
   * A deposed leader that has not noticed it yet would call a branch unknown that the next leader
   * has prepared. Completing a prepared branch is a write, which needs a majority anyway.
   */
  public void confirmUnlessPrepared(ConnectionContext context, TransactionId id) {
    if (id.isXATransaction()
        && mayReplicate()
        && BrokerTransactions.find(broker, context, id).filter(Transaction::isPrepared).isEmpty()) {
      leader.confirm();
    }
  }

  public void confirm() {
    leader.confirm();
  }

  private boolean mayReplicate() {
    return handle.current().map(BrokerStores::isReplicated).orElse(true);
  }

  public Exception translate(Exception failure) {
    return leader.isDeposed() ? noReply(failure) : failure;
  }

  /** The cause suppresses the reply, and an {@link IOException} closes the connection. */
  public static IOException noReply(Exception failure) {
    return new IOException(
        "This broker is no longer the leader.", new SuppressReplyException(failure));
  }

  /**
   * A clean close must not hide lost asynchronous sends. The broker only logs an exception here and
   * confirms the close, so the connection is closed instead.
   */
  public void removingProducer(ConnectionContext context, ProducerInfo info) {
    handle.current().ifPresent(stores -> stores.awaitPipelined(info.getProducerId()));
    if (leader.isDeposed() && context.getConnection() instanceof TransportConnection client) {
      client.serviceException(noReply(null));
    }
  }
}
