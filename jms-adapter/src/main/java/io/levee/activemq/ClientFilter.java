package io.levee.activemq;

import io.levee.activemq.admin.Disconnects;
import io.levee.activemq.admin.OriginalIds;
import io.levee.activemq.deadletter.DeadLetters;
import io.levee.activemq.destination.StoreHandle;
import io.levee.activemq.failover.Clients;
import io.levee.activemq.failover.InactivityTimeouts;
import io.levee.activemq.failover.Reconnects;
import io.levee.activemq.lifecycle.LeaderFence;
import io.levee.activemq.limit.RefusalReports;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.DestinationInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.MessagePull;
import org.apache.activemq.command.ProducerInfo;
import org.apache.activemq.command.RemoveSubscriptionInfo;
import org.apache.activemq.command.Response;
import org.apache.activemq.command.TransactionId;

/**
 * The filter above the plug-ins, which decides what clients see. Each method lists its rules in
 * order. They must hear of failures and events before plug-ins do, and hide aliases from them.
 */
final class ClientFilter extends BrokerFilter implements Disconnects.Owner {

  private final LeaderFence fence;
  private final InactivityTimeouts timeouts;
  private final Disconnects disconnects;
  private final RefusalReports refusals;
  private final Reconnects reconnects;
  private final DeadLetters deadLetters;

  ClientFilter(
      Broker next,
      StoreHandle handle,
      Clients clients,
      LeaderFence.Leader leader,
      Supplier<Optional<Duration>> inactivityTimeout) {
    super(next);
    fence = new LeaderFence(next, leader, handle);
    timeouts = new InactivityTimeouts(inactivityTimeout);
    disconnects = new Disconnects(next);
    refusals = new RefusalReports(next, handle.quotas());
    reconnects = new Reconnects(next, clients);
    deadLetters = new DeadLetters(next);
  }

  @Override
  public Disconnects disconnects() {
    return disconnects;
  }

  @Override
  public void start() throws Exception {
    next.start();
    deadLetters.start();
    timeouts.start(getBrokerService());
  }

  @Override
  public void stop() throws Exception {
    deadLetters.stop();
    next.stop();
  }

  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    fence.run(() -> refusals.send(producer, message, () -> deadLetters.send(producer, message)));
  }

  @Override
  public void preProcessDispatch(MessageDispatch dispatch) {
    boolean returned = disconnects.hasReturned(dispatch); // later rules may replace its message
    next.preProcessDispatch(dispatch);
    OriginalIds.show(getBrokerService(), dispatch);
    reconnects.applyAlias(dispatch);
    if (returned) {
      disconnects.mark(dispatch);
    }
  }

  @Override
  public void acknowledge(ConsumerBrokerExchange consumer, MessageAck ack) throws Exception {
    fence.run(() -> {
      if (disconnects.admit(consumer, ack)) {
        refusals.acknowledge(consumer, ack, () -> reconnects.acknowledge(consumer, ack));
      }
    });
  }

  @Override
  public boolean sendToDeadLetterQueue(
      ConnectionContext context, MessageReference message, Subscription consumer, Throwable cause) {
    return deadLetters.replace(context, message, consumer, cause);
  }

  @Override
  public void beginTransaction(ConnectionContext context, TransactionId id) throws Exception {
    fence.run(() -> reconnects.beginTransaction(context, id));
  }

  @Override
  public int prepareTransaction(ConnectionContext context, TransactionId id) throws Exception {
    return fence.call(() -> {
      reconnects.check(context, id);
      return next.prepareTransaction(context, id);
    });
  }

  @Override
  public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    fence.run(() -> {
      if (!onePhase) {
        fence.confirmUnlessPrepared(context, id);
      }
      reconnects.check(context, id);
      next.commitTransaction(context, id, onePhase);
    });
  }

  @Override
  public void rollbackTransaction(ConnectionContext context, TransactionId id) throws Exception {
    fence.run(() -> {
      fence.confirmUnlessPrepared(context, id);
      next.rollbackTransaction(context, id);
    });
  }

  @Override
  public void forgetTransaction(ConnectionContext context, TransactionId id) throws Exception {
    fence.run(() -> {
      fence.confirm();
      next.forgetTransaction(context, id);
    });
  }

  @Override
  public TransactionId[] getPreparedTransactions(ConnectionContext context) throws Exception {
    return fence.call(() -> {
      fence.confirm();
      return next.getPreparedTransactions(context);
    });
  }

  @Override
  public void addConnection(ConnectionContext context, ConnectionInfo info) throws Exception {
    timeouts.connecting(context);
    next.addConnection(context, info);
  }

  @Override
  public void removeConnection(ConnectionContext context, ConnectionInfo info, Throwable error)
      throws Exception {
    disconnects.removingConnection(context, info, error);
    next.removeConnection(context, info, error);
  }

  @Override
  public void addProducer(ConnectionContext context, ProducerInfo info) throws Exception {
    fence.run(() -> next.addProducer(context, info));
  }

  @Override
  public void removeProducer(ConnectionContext context, ProducerInfo info) throws Exception {
    fence.removingProducer(context, info);
    next.removeProducer(context, info);
  }

  @Override
  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    return fence.call(() -> {
      disconnects.awaitEdits(context, info);
      return reconnects.addConsumer(context, info);
    });
  }

  /** The fence translates only failures, because the broker also removes consumers as it stops. */
  @Override
  public void removeConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    try {
      disconnects.removingConsumer(context, info);
      reconnects.removeConsumer(context, info);
    } catch (Exception e) {
      throw fence.translate(e);
    }
  }

  @Override
  public Response messagePull(ConnectionContext context, MessagePull pull) throws Exception {
    return fence.call(() -> next.messagePull(context, pull));
  }

  @Override
  public void removeSubscription(ConnectionContext context, RemoveSubscriptionInfo info)
      throws Exception {
    fence.run(() -> next.removeSubscription(context, info));
  }

  @Override
  public void addDestinationInfo(ConnectionContext context, DestinationInfo info) throws Exception {
    fence.run(() -> next.addDestinationInfo(context, info));
  }

  @Override
  public void removeDestinationInfo(ConnectionContext context, DestinationInfo info)
      throws Exception {
    fence.run(() -> next.removeDestinationInfo(context, info));
  }
}
