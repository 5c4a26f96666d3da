package io.levee.activemq.failover;

import io.levee.activemq.failover.ClientHistory.Loss;
import jakarta.jms.TransactionRolledBackException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.TransactionBroker;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.LocalTransactionId;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.state.ConnectionState;
import org.apache.activemq.transaction.Transaction;
import org.apache.activemq.util.LRUCache;

/**
 * Rolls back a transaction whose acknowledgements were lost with its connection.
 *
 * <p>After a reconnect, a {@code failover:} client begins its open transactions again and replays
 * their sends, but not their acknowledgements. The broker would confirm the commit and redeliver
 * the messages. A replayed transaction looks like a new one, so this filter remembers what lost
 * connections were doing. Decision 022 lists the rules.
 */
public final class ReplayedTransactions extends BrokerFilter {

  /** Many clients never come back. One that is forgotten is treated as after a restart. */
  private static final int REMEMBERED_LOSSES = 10_000;

  private final Map<ConnectionId, ClientHistory> clients = new ConcurrentHashMap<>();
  private final Map<ConnectionId, Loss> losses =
      Collections.synchronizedMap(new LRUCache<>(REMEMBERED_LOSSES));

  /** Not per connection, because any connection may join or complete an XA transaction. */
  private final Map<TransactionId, TransactionWork> open = new ConcurrentHashMap<>();

  private final BooleanSupplier replicated;

  public ReplayedTransactions(Broker next, BooleanSupplier replicated) {
    super(next);
    this.replicated = replicated;
  }

  @Override
  public void addConnection(ConnectionContext context, ConnectionInfo info) throws Exception {
    super.addConnection(context, info);
    if (info.isFaultTolerant() || info.isFailoverReconnect()) {
      Optional<Loss> loss = Optional.ofNullable(losses.remove(info.getConnectionId()));
      clients.put(info.getConnectionId(), new ClientHistory(info.isFailoverReconnect(), loss));
    }
  }

  @Override
  public void removeConnection(ConnectionContext context, ConnectionInfo info, Throwable error)
      throws Exception {
    ConnectionId connection = info.getConnectionId();
    ClientHistory client = connection == null ? null : clients.remove(connection);
    if (client != null) {
      Map<TransactionId, TransactionWork> own = new HashMap<>(open);
      own.values().removeIf(work -> !work.wasBegunBy(client));
      own.forEach(open::remove);
      if (isLost(context)) {
        client.lost(own).ifPresent(loss -> losses.put(connection, loss));
      }
    }
    super.removeConnection(context, info, error);
  }

  /** In an orderly close the client removes its connection before the transport stops. */
  private static boolean isLost(ConnectionContext context) {
    return context.getStopping().get();
  }

  @Override
  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    Subscription subscription = super.addConsumer(context, info);
    ClientHistory client = clientOf(context);
    if (client != null && ClientHistory.getsRedeliveries(info)) {
      // In a network the client may come from a broker with another store.
      boolean mayHaveReceived =
          !getBrokerService().getNetworkConnectors().isEmpty()
              || (client.needsEvidence() && hasHadMessages(info, subscription));
      client.consumerAdded(info.getConsumerId(), subscription, mayHaveReceived);
    }
    return subscription;
  }

  /** A message whose acknowledgement was lost is still stored, or was dispatched again. */
  private boolean hasHadMessages(ConsumerInfo info, Subscription subscription) {
    if (info.isDurable()) {
      return subscription.getPendingQueueSize() > 0 || subscription.getDispatchedCounter() > 0;
    }
    return getDestinations(info.getDestination()).stream()
        .map(Destination::getDestinationStatistics)
        .anyMatch(
            queue ->
                !queue.isEnabled()
                    || queue.getMessages().getCount() > 0
                    || queue.getDequeues().getCount() > 0);
  }

  @Override
  public void removeConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    ClientHistory client = clientOf(context);
    if (client != null) {
      client.consumerRemoved(info.getConsumerId(), isLost(context));
    }
    super.removeConsumer(context, info);
  }

  @Override
  public void beginTransaction(ConnectionContext context, TransactionId id) throws Exception {
    super.beginTransaction(context, id);
    ClientHistory client = clientOf(context);
    if (client != null && !isInternal(context, id) && !transaction(context, id).isPrepared()) {
      open.computeIfAbsent(id, client::begin);
    }
  }

  /** A virtual topic with {@code transactedSend} runs its own transaction in a client's context. */
  private static boolean isInternal(ConnectionContext context, TransactionId id) {
    return id instanceof LocalTransactionId local
        && !context.getConnectionId().equals(local.getConnectionId());
  }

  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    if (isReplayOfPrepared(producer.getConnectionContext(), message.getTransactionId())) {
      return;
    }
    workOf(message.getTransactionId()).ifPresent(TransactionWork::sent);
    super.send(producer, message);
  }

  @Override
  public void acknowledge(ConsumerBrokerExchange consumer, MessageAck ack) throws Exception {
    ClientHistory client = clientOf(consumer.getConnectionContext());
    if (client != null) {
      client.replayEnded();
      if ((ack.isStandardAck() || ack.isIndividualAck()) && client.tracks(ack.getConsumerId())) {
        workOf(ack.getTransactionId()).ifPresent(work -> work.acknowledged(ack.getConsumerId()));
      }
    }
    super.acknowledge(consumer, ack);
  }

  @Override
  public int prepareTransaction(ConnectionContext context, TransactionId id) throws Exception {
    if (isReplayOfPrepared(context, id)) {
      return XAResource.XA_OK;
    }
    ClientHistory client = clientOf(context);
    if (client != null) {
      client.prepared(sessionCount(context));
    }
    requireNothingLost(context, id);
    return super.prepareTransaction(context, id);
  }

  /** Without the pseudo-session that every connection has for its connection consumers. */
  private static int sessionCount(ConnectionContext context) {
    ConnectionState state = context.getConnectionState();
    return state == null ? 0 : state.getSessionIds().size() - 1;
  }

  @Override
  public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    ClientHistory client = clientOf(context);
    if (client != null && onePhase) {
      client.replayEnded();
    }
    requireNothingLost(context, id);
    super.commitTransaction(context, id, onePhase);
  }

  @Override
  public void rollbackTransaction(ConnectionContext context, TransactionId id) throws Exception {
    close(context, id);
    super.rollbackTransaction(context, id);
  }

  /**
   * A client also replays a prepared branch, which has survived. The broker would dispatch its
   * messages twice, and durable subscriptions would then drop them as duplicates.
   */
  private boolean isReplayOfPrepared(ConnectionContext context, TransactionId id) throws Exception {
    return id != null
        && id.isXATransaction()
        && context.isReconnect()
        && transaction(context, id).isPrepared();
  }

  private void requireNothingLost(ConnectionContext context, TransactionId id) throws Exception {
    TransactionWork work = close(context, id);
    if (work == null) {
      return;
    }
    if (work.isIncomplete()
        || isSuspectBranch(context, id, work)
        || (context.isReconnect() && work.isSuspectIfEmpty() && isEmpty(context, id))) {
      super.rollbackTransaction(context, id);
      throw rolledBack(id);
    }
  }

  /**
   * A new leader has never seen the acknowledgements that were sent to the old one. Failovers are
   * routine in a cluster, so it rolls back even a branch with sends, which may have had none.
   */
  private boolean isSuspectBranch(
      ConnectionContext context, TransactionId id, TransactionWork work) {
    if (!id.isXATransaction() || !replicated.getAsBoolean()) {
      return false;
    }
    ClientHistory client = clientOf(context);
    return work.mayHaveLostAcknowledgements()
        || (client != null && client.mustResetConsumers(work));
  }

  /** Stops tracking a transaction. Returns null if it was not tracked. */
  private TransactionWork close(ConnectionContext context, TransactionId id) {
    ClientHistory client = clientOf(context);
    if (client != null) {
      client.completing(id);
    }
    return open.remove(id);
  }

  private Optional<TransactionWork> workOf(TransactionId id) {
    return Optional.ofNullable(id).map(open::get);
  }

  /** Null unless the connection is a failover client's. */
  private ClientHistory clientOf(ConnectionContext context) {
    return context == null || context.getConnectionId() == null
        ? null
        : clients.get(context.getConnectionId());
  }

  private boolean isEmpty(ConnectionContext context, TransactionId id) throws Exception {
    return transaction(context, id).getState() == Transaction.START_STATE;
  }

  private Transaction transaction(ConnectionContext context, TransactionId id) throws Exception {
    return ((TransactionBroker) getAdaptor(TransactionBroker.class))
        .getTransaction(context, id, true);
  }

  private static Exception rolledBack(TransactionId id) {
    String message =
        "Transaction %s was rolled back: part of it may have been lost with the connection. Retry it."
            .formatted(id);
    return id.isXATransaction()
        ? Transaction.newXAException(message, XAException.XA_RBCOMMFAIL)
        : new TransactionRolledBackException(message);
  }
}
