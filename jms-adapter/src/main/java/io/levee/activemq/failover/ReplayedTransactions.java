package io.levee.activemq.failover;

import io.levee.activemq.limit.BrokerTransactions;
import jakarta.jms.TransactionRolledBackException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.TransactionBroker;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.LocalTransactionId;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.SessionId;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.state.ConsumerState;
import org.apache.activemq.transaction.Transaction;
import org.apache.activemq.transaction.XATransaction;

/**
 * Rolls back a transaction unless the broker can show that it holds all of its sends and
 * acknowledgements.
 *
 * <p>After a reconnect, a {@code failover:} client begins its open transactions again and replays
 * their sends, but not their acknowledgements. The broker would confirm the commit and redeliver
 * the messages. Decision 022 explains the evidence.
 */
public final class ReplayedTransactions extends BrokerFilter {

  /** Not per connection, because any connection may join or complete an XA branch. */
  private final Map<TransactionId, List<TransactionPart>> open = new ConcurrentHashMap<>();

  private final FailoverClients clients;

  public ReplayedTransactions(Broker next, FailoverClients clients) {
    super(next);
    this.clients = clients;
  }

  @Override
  public void addConnection(ConnectionContext context, ConnectionInfo info) throws Exception {
    super.addConnection(context, info);
    try {
      clients.add(context, info);
    } catch (IOException e) {
      super.removeConnection(context, info, e); // the broker would keep the client id reserved
      throw e;
    }
  }

  @Override
  public void removeConnection(ConnectionContext context, ConnectionInfo info, Throwable error)
      throws Exception {
    FailoverClient client = clients.remove(info);
    try {
      if (client != null) {
        client.parts().forEach(part -> leave(context, part));
      }
    } finally {
      super.removeConnection(context, info, error);
    }
  }

  /** The broker rolls back what a connection began, but not a branch that it only joined. */
  private void leave(ConnectionContext context, TransactionPart part) {
    open.computeIfPresent(
        part.id,
        (id, parts) -> {
          List<TransactionPart> others = parts.stream().filter(p -> !p.equals(part)).toList();
          return others.isEmpty() ? null : others;
        });
    if (part.id.isXATransaction() && !isWhole(context, part)) {
      BrokerTransactions.find(this, context, part.id)
          .ifPresent(branch -> branch.setRollbackOnly(rolledBack(part)));
    }
  }

  @Override
  public void beginTransaction(ConnectionContext context, TransactionId id) throws Exception {
    super.beginTransaction(context, id);
    FailoverClient client = clients.of(context);
    if (client != null && !isInternal(context, id)) {
      TransactionPart part = client.begin(id);
      if (id.isXATransaction() && transaction(context, id).isPrepared()) {
        client.close(part);
        client.fence.raiseAsync(part.begin); // the broker that prepared it may have died first
        return;
      }
      open.merge(id, List.of(part), (a, b) -> Stream.concat(a.stream(), b.stream()).toList());
    }
    if (id.isXATransaction()) {
      for (TransactionPart part : open.getOrDefault(id, List.of())) {
        part.client.fence.create(part.begin);
      }
      fenceIfJoined(context, id);
    }
  }

  /** A virtual topic with {@code transactedSend} runs its own transaction in a client's context. */
  private static boolean isInternal(ConnectionContext context, TransactionId id) {
    return id instanceof LocalTransactionId local
        && !context.getConnectionId().equals(local.getConnectionId());
  }

  /** After a restart, one connection could replay and prepare before the other is back. */
  private void fenceIfJoined(ConnectionContext context, TransactionId id) throws Exception {
    List<TransactionPart> parts = open.getOrDefault(id, List.of());
    if (parts.isEmpty()
        || (transaction(context, id) instanceof XATransaction branch
            && context.getConnectionId().equals(branch.getConnectionId()))) {
      return;
    }
    for (TransactionPart part : parts) {
      try {
        part.client.fence.raise(part.begin);
      } catch (IOException e) {
        part.refuse("the broker could not record that several connections share it. Retry it.");
        throw e;
      }
    }
  }

  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    ConnectionContext context = producer.getConnectionContext();
    TransactionId id = message.getTransactionId();
    FailoverClient client = id == null ? null : clients.reconnected(context);
    if (client != null) {
      client.sendArrived();
      TransactionPart part = client.part(id);
      if (part == null && isReplayOfPrepared(context, id)) {
        return;
      }
      if (part != null && client.isSending(message)) {
        part.sender = message.getProducerId().getParentId();
      }
    }
    super.send(producer, message);
  }

  @Override
  public int prepareTransaction(ConnectionContext context, TransactionId id) throws Exception {
    if (isReplayOfPrepared(context, id)) {
      return XAResource.XA_OK;
    }
    List<TransactionPart> parts = open.getOrDefault(id, List.of());
    boolean readOnly = false;
    try {
      requireWhole(context, id);
      readOnly = super.prepareTransaction(context, id) == XAResource.XA_RDONLY;
    } finally {
      // The client replays a refused prepare too, and the cause of the refusal may be gone by then.
      for (TransactionPart part : readOnly ? List.<TransactionPart>of() : parts) {
        part.client.fence.raiseAsync(part.begin);
      }
    }
    if (readOnly) {
      return XAResource.XA_RDONLY;
    }
    parts.forEach(part -> part.client.prepared(id));
    return XAResource.XA_OK;
  }

  @Override
  public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    requireWhole(context, id);
    super.commitTransaction(context, id, onePhase);
  }

  @Override
  public void rollbackTransaction(ConnectionContext context, TransactionId id) throws Exception {
    close(id);
    super.rollbackTransaction(context, id);
  }

  /**
   * A client also replays a prepared branch, which has survived. The broker would dispatch its
   * messages twice, and durable subscriptions would then drop them as duplicates.
   */
  private boolean isReplayOfPrepared(ConnectionContext context, TransactionId id) throws Exception {
    return id.isXATransaction() && context.isReconnect() && transaction(context, id).isPrepared();
  }

  /** Also stops tracking the transaction. */
  private void requireWhole(ConnectionContext context, TransactionId id) throws Exception {
    List<TransactionPart> parts = close(id);
    for (TransactionPart part : parts) {
      if (!isWhole(context, part)) {
        parts.forEach(each -> each.client.refused(each));
        super.rollbackTransaction(context, id);
        throw rolledBack(part);
      }
    }
  }

  private boolean isWhole(ConnectionContext context, TransactionPart part) {
    if (part.refusal != null || !part.mayBeReplay) {
      return part.refusal == null;
    }
    boolean complete = part.client.hasAllCommands(part);
    return part.id.isXATransaction()
        ? complete && !part.client.fence.covers(part.begin)
        : complete || !mayHaveAcknowledged(context, part);
  }

  /** The client keeps the consumers of a local transaction open until it ends. */
  private boolean mayHaveAcknowledged(ConnectionContext context, TransactionPart part) {
    // Not proof by itself: another thread's close can overtake the commit.
    boolean explained = part.client.lacksOnlyProducerCloses(part);
    return context.getConnectionState().getSessionStates().stream()
        .filter(
            state -> {
              SessionId id = state.getInfo().getSessionId();
              // Connection consumers are in session -1, and acknowledge through any session.
              return id.getValue() < 0 || part.mayBelongTo(id);
            })
        .flatMap(state -> state.getConsumerStates().stream())
        .map(ConsumerState::getInfo)
        .filter(FailoverClients::getsRedeliveries)
        .anyMatch(consumer -> !explained || !hasAlwaysBeenEmpty(consumer.getDestination()));
  }

  /**
   * A message whose acknowledgement was lost shows in these counters, until a restart or a reset.
   */
  private boolean hasAlwaysBeenEmpty(ActiveMQDestination source) {
    return source.isQueue()
        && getBrokerService().getNetworkConnectors().isEmpty()
        && getDestinations(source).stream()
            .map(Destination::getDestinationStatistics)
            .allMatch(
                queue ->
                    queue.isEnabled()
                        && queue.getMessages().getCount() == 0
                        && queue.getDequeues().getCount() == 0);
  }

  private List<TransactionPart> close(TransactionId id) {
    List<TransactionPart> parts = open.remove(id);
    if (parts == null) {
      return List.of();
    }
    parts.forEach(part -> part.client.close(part));
    return parts;
  }

  private Transaction transaction(ConnectionContext context, TransactionId id) throws Exception {
    return ((TransactionBroker) getAdaptor(TransactionBroker.class))
        .getTransaction(context, id, true);
  }

  private static Exception rolledBack(TransactionPart part) {
    String reason = Objects.requireNonNullElse(part.refusal, TransactionPart.LOST);
    String message = "Transaction %s was rolled back: %s".formatted(part.id, reason);
    return part.id.isXATransaction()
        ? Transaction.newXAException(message, XAException.XA_RBCOMMFAIL)
        : new TransactionRolledBackException(message);
  }
}
