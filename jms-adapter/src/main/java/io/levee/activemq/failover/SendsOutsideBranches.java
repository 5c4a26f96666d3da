package io.levee.activemq.failover;

import io.levee.activemq.limit.BrokerTransactions;
import jakarta.jms.IllegalStateException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.SessionId;
import org.apache.activemq.command.SessionInfo;
import org.apache.activemq.command.TransactionId;

/**
 * Refuses a send that has escaped its XA branch, as when the work outlasts a timeout.
 *
 * <p>The client rejects a send outside a branch, except between a branch's end and its outcome.
 * Then it sends the message without a transaction, and the retry of the work duplicates it. That
 * state lasts for good if the client has failed a prepare by itself, as it can after a reconnect.
 *
 * <p>Some sessions may send outside branches, and the broker is not told which. So this filter
 * spares a session that has done so before, and any send whose caller would not see the error.
 */
public final class SendsOutsideBranches extends BrokerFilter {

  /** A timeout lasts a second or more, and a resource is enlisted after it has started. */
  private static final long SLOW_BRANCH_NANOS = Duration.ofMillis(500).toNanos();

  /** Covers a send that passed the client's check just before the rollback was confirmed. */
  private static final long IN_TRANSIT_NANOS = Duration.ofSeconds(1).toNanos();

  private enum Use {
    ONLY_XA,
    ALSO_OUTSIDE
  }

  /** A connection that has used XA. */
  private static final class Client {
    /** For each open branch, when it starts to count as slow. */
    final Map<TransactionId, Long> slowFrom = new ConcurrentHashMap<>();

    final long since = System.nanoTime();
    volatile long guardedUntil = since;
  }

  private final Map<SessionId, Use> sessions = new ConcurrentHashMap<>();
  private final Map<ConnectionId, Client> xaClients = new ConcurrentHashMap<>();
  private final FailoverClients failoverClients;

  public SendsOutsideBranches(Broker next, FailoverClients failoverClients) {
    super(next);
    this.failoverClients = failoverClients;
  }

  @Override
  public void beginTransaction(ConnectionContext context, TransactionId id) throws Exception {
    super.beginTransaction(context, id);
    if (id.isXATransaction() && context.getConnectionState() != null) {
      FailoverClient reconnected = failoverClients.reconnected(context);
      boolean ageUnknown = reconnected != null && reconnected.mayBeReplaying();
      xaClients
          .computeIfAbsent(context.getConnectionId(), any -> new Client())
          .slowFrom
          .put(id, System.nanoTime() + (ageUnknown ? 0 : SLOW_BRANCH_NANOS));
    }
  }

  @Override
  public void acknowledge(ConsumerBrokerExchange consumer, MessageAck ack) throws Exception {
    if (isXa(ack.getTransactionId()) && ack.getConsumerId() != null) {
      sessions.putIfAbsent(ack.getConsumerId().getParentId(), Use.ONLY_XA);
    }
    super.acknowledge(consumer, ack);
  }

  @Override
  public void send(ProducerBrokerExchange exchange, Message message) throws Exception {
    if (isOwn(exchange, message)) {
      SessionId session = message.getProducerId().getParentId();
      if (isXa(message.getTransactionId())) {
        sessions.putIfAbsent(session, Use.ONLY_XA);
      } else if (!message.isInTransaction() && sessions.get(session) != Use.ALSO_OUTSIDE) {
        sendsOutside(exchange.getConnectionContext(), session, message);
      }
    }
    super.send(exchange, message);
  }

  /** Copies that the broker makes, such as dead letters, keep the id of the first producer. */
  private static boolean isOwn(ProducerBrokerExchange exchange, Message message) {
    return exchange.getConnectionContext().getConnectionState() != null
        && exchange.getProducerState() != null
        && message.getProducerId() != null
        && message.getProducerId().equals(exchange.getProducerState().getInfo().getProducerId());
  }

  private void sendsOutside(ConnectionContext context, SessionId session, Message message)
      throws IllegalStateException {
    if (!mayHaveEscaped(context, session)) {
      sessions.put(session, Use.ALSO_OUTSIDE);
    } else if (message.isResponseRequired()) {
      throw new IllegalStateException(
          ("Session %s sent a message outside its XA transaction, which may have timed out."
                  + " The message was not stored. Enlist the session, or use another one.")
              .formatted(session));
    }
  }

  private boolean mayHaveEscaped(ConnectionContext context, SessionId session) {
    Client client = xaClients.get(context.getConnectionId());
    if (client == null) {
      return false;
    }
    long now = System.nanoTime();
    boolean justRolledBack = now - client.guardedUntil < 0;
    client.slowFrom.keySet().removeIf(id -> !isOpen(context, id));
    if (sessions.containsKey(session)) {
      return justRolledBack || client.slowFrom.values().stream().anyMatch(from -> now - from >= 0);
    }
    // The session's XA work can predate a reconnect. A replayed branch then times out at once.
    boolean mayBeTimingOut = !client.slowFrom.isEmpty() && now - client.since < IN_TRANSIT_NANOS;
    return context.isReconnect() && (justRolledBack || mayBeTimingOut);
  }

  /** Another connection, or a filter above this one, may have completed the branch. */
  private boolean isOpen(ConnectionContext context, TransactionId id) {
    return BrokerTransactions.find(this, context, id)
        .filter(open -> !open.isPrepared())
        .isPresent();
  }

  @Override
  public int prepareTransaction(ConnectionContext context, TransactionId id) throws Exception {
    forget(context, id);
    return super.prepareTransaction(context, id);
  }

  @Override
  public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    forget(context, id);
    super.commitTransaction(context, id, onePhase);
  }

  @Override
  public void rollbackTransaction(ConnectionContext context, TransactionId id) throws Exception {
    Long slowFrom = forget(context, id);
    boolean slow = slowFrom != null && System.nanoTime() - slowFrom >= 0;
    try {
      super.rollbackTransaction(context, id);
    } finally {
      Client client = slow ? xaClients.get(context.getConnectionId()) : null;
      if (client != null) {
        client.guardedUntil = System.nanoTime() + IN_TRANSIT_NANOS;
      }
    }
  }

  private Long forget(ConnectionContext context, TransactionId id) {
    ConnectionId connection = id.isXATransaction() ? context.getConnectionId() : null;
    Client client = connection == null ? null : xaClients.get(connection);
    return client == null ? null : client.slowFrom.remove(id);
  }

  private static boolean isXa(TransactionId id) {
    return id != null && id.isXATransaction();
  }

  @Override
  public void removeSession(ConnectionContext context, SessionInfo info) throws Exception {
    sessions.remove(info.getSessionId());
    super.removeSession(context, info);
  }

  @Override
  public void removeConnection(ConnectionContext context, ConnectionInfo info, Throwable error)
      throws Exception {
    if (info.getConnectionId() != null) {
      xaClients.remove(info.getConnectionId());
    }
    super.removeConnection(context, info, error);
  }
}
