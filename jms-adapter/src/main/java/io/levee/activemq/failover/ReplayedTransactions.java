package io.levee.activemq.failover;

import io.levee.activemq.limit.BrokerTransactions;
import jakarta.jms.TransactionRolledBackException;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.LocalTransactionId;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.SessionId;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.state.ConsumerState;
import org.apache.activemq.transaction.Transaction;
import org.apache.activemq.transaction.XATransaction;
import org.apache.activemq.util.LRUCache;

/**
 * Rolls back a transaction unless the broker can show that it holds all of its sends and
 * acknowledgements.
 *
 * <p>After a reconnect, a {@code failover:} client begins its open transactions again and replays
 * their sends, but not their acknowledgements. The broker would confirm the commit and redeliver
 * the messages. Decision 022 explains the evidence.
 */
public final class ReplayedTransactions {

  private static final int MAX_ABANDONED = 10_000;

  /** Not per connection, because any connection may join or complete an XA branch. */
  private final Map<TransactionId, List<TransactionPart>> open = new ConcurrentHashMap<>();

  /** The connection with which each branch lost its work. The broker sees a join as a begin. */
  private final Map<TransactionId, ConnectionId> abandoned =
      Collections.synchronizedMap(new LRUCache<>(MAX_ABANDONED));

  private final Broker broker;
  private final Clients clients;

  public ReplayedTransactions(Broker broker, Clients clients) {
    this.broker = broker;
    this.clients = clients;
  }

  /** Call before the broker removes the connection. */
  public void disconnecting(ConnectionContext context, ConnectionInfo info) {
    Client client = clients.remove(info);
    if (client != null) {
      client.parts().forEach(part -> leave(context, part));
    }
  }

  /** The broker rolls back what a connection began, but not a branch that it only joined. */
  private void leave(ConnectionContext context, TransactionPart part) {
    Optional<Transaction> transaction = BrokerTransactions.find(broker, context, part.id);
    if (part.id.isXATransaction() && transaction.isPresent()) {
      boolean joined = isJoinedBy(context, transaction.get());
      if (!joined || !isWhole(context, part)) {
        transaction.get().setRollbackOnly(rolledBack(part)); // another connection may prepare it
      }
      if (joined) {
        forgetPart(part);
        return;
      }
      if (open.getOrDefault(part.id, List.of()).stream().anyMatch(p -> !p.sessions.isEmpty())) {
        abandoned.putIfAbsent(part.id, context.getConnectionId());
      }
    }
    close(part.id);
  }

  private void forgetPart(TransactionPart part) {
    open.computeIfPresent(
        part.id,
        (id, parts) -> {
          List<TransactionPart> others = parts.stream().filter(p -> !p.equals(part)).toList();
          return others.isEmpty() ? null : others;
        });
  }

  private static boolean isJoinedBy(ConnectionContext context, Transaction transaction) {
    return transaction instanceof XATransaction branch
        && !context.getConnectionId().equals(branch.getConnectionId());
  }

  /** Starts to track a transaction that the broker has begun. */
  public void begun(ConnectionContext context, TransactionId id) throws Exception {
    Client client = clients.of(context);
    if (client != null
        && (id.isXATransaction() || (client.failover != null && !isInternal(context, id)))) {
      TransactionPart part = client.begin(id, clients.now());
      if (id.isXATransaction() && transaction(context, id).isPrepared()) {
        client.open.remove(id);
        raiseFences(List.of(part)); // the broker that prepared it may have died first
        return;
      }
      if (id.isXATransaction()
          && !abandoned.remove(id, context.getConnectionId())
          && abandoned.containsKey(id)) {
        part.refuse(TransactionPart.LOST);
      }
      open.merge(id, List.of(part), (a, b) -> Stream.concat(a.stream(), b.stream()).toList());
    }
    if (id.isXATransaction()) {
      for (TransactionPart part : open.getOrDefault(id, List.of())) {
        part.fence().ifPresent(fence -> fence.create(part.begin));
      }
      fenceIfJoined(context, id);
    }
  }

  /**
   * A virtual topic with {@code transactedSend} runs its own transaction in a client's context.
   * From ActiveMQ 6.4.1 on, that has the client's connection id and a negative number.
   */
  private static boolean isInternal(ConnectionContext context, TransactionId id) {
    return id instanceof LocalTransactionId local
        && (local.getValue() < 0 || !context.getConnectionId().equals(local.getConnectionId()));
  }

  /** After a restart, one connection could replay and prepare before the other is back. */
  private void fenceIfJoined(ConnectionContext context, TransactionId id) throws Exception {
    List<TransactionPart> parts = open.getOrDefault(id, List.of());
    if (parts.isEmpty() || !isJoinedBy(context, transaction(context, id))) {
      return;
    }
    for (TransactionPart part : parts) {
      try {
        if (part.client.failover != null) {
          part.client.failover.fence.raise(part.begin);
        }
      } catch (IOException e) {
        part.refuse("the broker could not record that several connections share it. Retry it.");
        throw e;
      }
    }
  }

  /** Records a send of a reconnected client. Returns false if the broker must ignore it. */
  public boolean admit(Client client, ProducerBrokerExchange producer, Message message)
      throws Exception {
    TransactionId id = message.getTransactionId();
    if (id == null) {
      return true;
    }
    client.failover.sendArrived();
    return client.part(id) != null || !isReplayOfPrepared(producer.getConnectionContext(), id);
  }

  /**
   * Whether a failed send may be the replay of a branch that another connection has completed. The
   * send is asynchronous, so its error would fail the whole connection. {@code client} may be null.
   */
  public static boolean isReplayOfCompleted(Client client, Message message, XAException failure) {
    return failure.errorCode == XAException.XAER_NOTA
        && !message.isResponseRequired()
        && client != null
        && client.hasReconnected()
        && client.failover.isReplayingFenced(message.getTransactionId());
  }

  /** Whether an unprepared branch may be a replay. It has no parts while its connection closes. */
  public static boolean mayBeReplay(List<TransactionPart> parts) {
    return parts.isEmpty() || parts.stream().anyMatch(part -> part.mayBeReplay);
  }

  public void voted(List<TransactionPart> parts, int vote) {
    if (vote == XAResource.XA_RDONLY) {
      return;
    }
    raiseFences(parts);
    for (TransactionPart part : parts) {
      if (part.client.failover != null) {
        part.client.failover.prepared(part.id);
      }
    }
  }

  /** The client replays a refused prepare too, and the cause of the refusal may be gone by then. */
  public void failedToPrepare(List<TransactionPart> parts) {
    raiseFences(parts);
  }

  private static void raiseFences(List<TransactionPart> parts) {
    parts.forEach(part -> part.fence().ifPresent(fence -> fence.raiseAsync(part.begin)));
  }

  /**
   * A client also replays a prepared branch, which has survived. The broker would dispatch its
   * messages twice, and durable subscriptions would then drop them as duplicates.
   */
  public boolean isReplayOfPrepared(ConnectionContext context, TransactionId id) throws Exception {
    return id.isXATransaction() && context.isReconnect() && transaction(context, id).isPrepared();
  }

  /** The error for a transaction that may have lost an operation, and must roll back. */
  public Optional<Exception> findLoss(ConnectionContext context, List<TransactionPart> parts) {
    for (TransactionPart part : parts) {
      if (!isWhole(context, part)) {
        Client asking = clients.of(context); // only its replay can go on to an outcome
        parts.stream()
            .filter(
                each -> each.client.equals(asking) && each.mayBeReplay && each.id.isXATransaction())
            .forEach(each -> each.client.refused.put(each.id, each));
        allowReuse(part.id);
        return Optional.of(rolledBack(part));
      }
    }
    return Optional.empty();
  }

  /** Call when the transaction manager learns of the branch's rollback, or asks for it. */
  public void allowReuse(TransactionId id) {
    abandoned.remove(id);
  }

  private boolean isWhole(ConnectionContext context, TransactionPart part) {
    if (part.refusal != null || !part.mayBeReplay) {
      return part.refusal == null;
    }
    boolean complete = part.client.failover.hasAllCommands(part);
    return part.id.isXATransaction()
        ? complete && !part.client.failover.fence.covers(part.begin)
        : complete || !mayHaveAcknowledged(context, part);
  }

  /** The client keeps the consumers of a local transaction open until it ends. */
  private boolean mayHaveAcknowledged(ConnectionContext context, TransactionPart part) {
    // Not proof by itself: another thread's close can overtake the commit.
    boolean explained = part.client.failover.lacksOnlyProducerCloses(part);
    return context.getConnectionState().getSessionStates().stream()
        .filter(state -> {
          SessionId id = state.getInfo().getSessionId();
          // Connection consumers are in session -1, and acknowledge through any session.
          return id.getValue() < 0 || part.mayBelongTo(id);
        })
        .flatMap(state -> state.getConsumerStates().stream())
        .map(ConsumerState::getInfo)
        .filter(Clients::getsRedeliveries)
        .anyMatch(consumer -> !explained || !hasAlwaysBeenEmpty(consumer.getDestination()));
  }

  /**
   * A message whose acknowledgement was lost shows in these counters, until a restart or a reset.
   */
  private boolean hasAlwaysBeenEmpty(ActiveMQDestination source) {
    return source.isQueue()
        && broker.getBrokerService().getNetworkConnectors().isEmpty()
        && broker.getDestinations(source).stream()
            .map(Destination::getDestinationStatistics)
            .allMatch(queue ->
                queue.isEnabled()
                    && queue.getMessages().getCount() == 0
                    && queue.getDequeues().getCount() == 0);
  }

  /** Stops tracking a transaction, and returns what each connection did in it. */
  public List<TransactionPart> close(TransactionId id) {
    List<TransactionPart> parts = open.remove(id);
    if (parts == null) {
      return List.of();
    }
    parts.forEach(part -> part.client.open.remove(id));
    return parts;
  }

  /** The broker can roll a branch back by itself, as at its {@code maxUncommittedCount}. */
  public void closeIfUnknown(TransactionId id, XAException failure) {
    if (failure.errorCode == XAException.XAER_NOTA) {
      close(id);
    }
  }

  private Transaction transaction(ConnectionContext context, TransactionId id) throws Exception {
    return BrokerTransactions.get(broker, context, id);
  }

  private static Exception rolledBack(TransactionPart part) {
    String reason = Objects.requireNonNullElse(part.refusal, TransactionPart.LOST);
    String message = "Transaction %s was rolled back: %s".formatted(part.id, reason);
    return part.id.isXATransaction()
        ? Transaction.newXAException(message, XAException.XA_RBCOMMFAIL)
        : new TransactionRolledBackException(message);
  }
}
