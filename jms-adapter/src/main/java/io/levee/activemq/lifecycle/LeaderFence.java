package io.levee.activemq.lifecycle;

import io.levee.activemq.destination.StoreHandle;
import io.levee.activemq.limit.BrokerTransactions;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.SuppressReplyException;
import org.apache.activemq.broker.TransportConnection;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.DestinationInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessagePull;
import org.apache.activemq.command.ProducerInfo;
import org.apache.activemq.command.RemoveSubscriptionInfo;
import org.apache.activemq.command.Response;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.transaction.Transaction;

/**
 * Closes a client's connection without a reply if the broker was deposed before its request ended.
 * A {@code failover:} client then repeats the request on the next leader.
 *
 * <p>It checks successes too, because the broker logs some store failures and carries on. It wraps
 * others so deeply that a client would be told of a rollback although the commit may take effect.
 */
public final class LeaderFence extends BrokerFilter {

  /** The broker's leadership. A broker without replication is never deposed. */
  public interface Leader {
    /** Whether the leadership has ended, as far as this node knows. */
    boolean isDeposed();

    /** Returns when a majority has confirmed the leadership. */
    void confirm();
  }

  private interface Request {
    void run() throws Exception;
  }

  private final Leader leader;
  private final StoreHandle handle;

  public LeaderFence(Broker next, Leader leader, StoreHandle handle) {
    super(next);
    this.leader = leader;
    this.handle = handle;
  }

  private <T> T whileLeader(Callable<T> request) throws Exception {
    T result;
    try {
      result = request.call();
    } catch (Exception e) {
      throw leader.isDeposed() ? noReply(e) : e;
    }
    if (leader.isDeposed()) {
      throw noReply(null);
    }
    return result;
  }

  private void reply(Request request) throws Exception {
    whileLeader(() -> {
      request.run();
      return null;
    });
  }

  /**
   * A deposed leader that has not noticed it yet would call a branch unknown that the next leader
   * has prepared. Completing a prepared branch is a write, which needs a majority anyway.
   */
  private void confirmUnlessPrepared(ConnectionContext context, TransactionId id) {
    if (id.isXATransaction()
        && BrokerTransactions.find(this, context, id).filter(Transaction::isPrepared).isEmpty()) {
      leader.confirm();
    }
  }

  /** The cause suppresses the reply, and an {@link IOException} closes the connection. */
  public static IOException noReply(Exception failure) {
    return new IOException(
        "This broker is no longer the leader.", new SuppressReplyException(failure));
  }

  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    reply(() -> super.send(producer, message));
  }

  @Override
  public void acknowledge(ConsumerBrokerExchange consumer, MessageAck ack) throws Exception {
    reply(() -> super.acknowledge(consumer, ack));
  }

  @Override
  public void beginTransaction(ConnectionContext context, TransactionId id) throws Exception {
    reply(() -> super.beginTransaction(context, id));
  }

  @Override
  public int prepareTransaction(ConnectionContext context, TransactionId id) throws Exception {
    return whileLeader(() -> super.prepareTransaction(context, id));
  }

  @Override
  public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    reply(() -> {
      if (!onePhase) {
        confirmUnlessPrepared(context, id);
      }
      super.commitTransaction(context, id, onePhase);
    });
  }

  @Override
  public void rollbackTransaction(ConnectionContext context, TransactionId id) throws Exception {
    reply(() -> {
      confirmUnlessPrepared(context, id);
      super.rollbackTransaction(context, id);
    });
  }

  @Override
  public void forgetTransaction(ConnectionContext context, TransactionId id) throws Exception {
    reply(() -> {
      leader.confirm();
      super.forgetTransaction(context, id);
    });
  }

  @Override
  public TransactionId[] getPreparedTransactions(ConnectionContext context) throws Exception {
    return whileLeader(() -> {
      leader.confirm();
      return super.getPreparedTransactions(context);
    });
  }

  @Override
  public void addProducer(ConnectionContext context, ProducerInfo info) throws Exception {
    reply(() -> super.addProducer(context, info));
  }

  /**
   * A clean close must not hide lost asynchronous sends. The broker only logs an exception here and
   * confirms the close, so the connection is closed instead.
   */
  @Override
  public void removeProducer(ConnectionContext context, ProducerInfo info) throws Exception {
    handle.current().ifPresent(stores -> stores.awaitPipelined(info.getProducerId()));
    if (leader.isDeposed() && context.getConnection() instanceof TransportConnection client) {
      client.serviceException(noReply(null));
    }
    super.removeProducer(context, info);
  }

  @Override
  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    return whileLeader(() -> super.addConsumer(context, info));
  }

  @Override
  public Response messagePull(ConnectionContext context, MessagePull pull) throws Exception {
    return whileLeader(() -> super.messagePull(context, pull));
  }

  /** Translates only failures, because the broker also removes consumers as it stops. */
  @Override
  public void removeConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    try {
      super.removeConsumer(context, info);
    } catch (Exception e) {
      throw leader.isDeposed() ? noReply(e) : e;
    }
  }

  @Override
  public void removeSubscription(ConnectionContext context, RemoveSubscriptionInfo info)
      throws Exception {
    reply(() -> super.removeSubscription(context, info));
  }

  @Override
  public void addDestinationInfo(ConnectionContext context, DestinationInfo info) throws Exception {
    reply(() -> super.addDestinationInfo(context, info));
  }

  @Override
  public void removeDestinationInfo(ConnectionContext context, DestinationInfo info)
      throws Exception {
    reply(() -> super.removeDestinationInfo(context, info));
  }
}
