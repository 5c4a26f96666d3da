package io.levee.activemq.failover;

import jakarta.jms.IllegalStateException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.command.ProducerInfo;
import org.apache.activemq.command.SessionId;
import org.apache.activemq.command.SessionInfo;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.state.ConnectionState;

/**
 * Refuses a send that has escaped its XA branch, as when the work outlasts a timeout.
 *
 * <p>The client rejects a send outside a branch, except between a branch's end and its outcome.
 * Then it sends the message without a transaction, and the retry of the work duplicates it. That
 * state lasts for good if the client has failed a prepare by itself, which it does after a
 * reconnect.
 */
public final class SendsOutsideBranches extends BrokerFilter {

  /** Covers a send that passed the client's check just before the rollback was confirmed. */
  private static final long IN_TRANSIT_NANOS = Duration.ofSeconds(5).toNanos();

  /** A younger producer that has not sent yet was probably created for a send outside XA. */
  private static final long SHORTEST_TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();

  /** The producers whose last send, if any, was in a branch, and from when they can escape. */
  private final Map<ProducerId, Long> guarded = new ConcurrentHashMap<>();

  private final Set<SessionId> xaSessions = ConcurrentHashMap.newKeySet();
  private final Map<ConnectionId, Long> lastRollback = new ConcurrentHashMap<>();
  private final FailoverClients clients;

  public SendsOutsideBranches(Broker next, FailoverClients clients) {
    super(next);
    this.clients = clients;
  }

  @Override
  public void addProducer(ConnectionContext context, ProducerInfo info) throws Exception {
    super.addProducer(context, info);
    if (info.getProducerId() != null) {
      FailoverClient client = clients.reconnected(context);
      boolean restored = client != null && client.isRestoring();
      guarded.put(
          info.getProducerId(), System.nanoTime() + (restored ? 0 : SHORTEST_TIMEOUT_NANOS));
    }
  }

  @Override
  public void send(ProducerBrokerExchange exchange, Message message) throws Exception {
    ConnectionContext context = exchange.getConnectionContext();
    // Copies that the broker makes, such as dead letters, keep the id of the first producer.
    if (isOwn(exchange, message)) {
      ProducerId producer = message.getProducerId();
      TransactionId id = message.getTransactionId();
      if (id != null && id.isXATransaction()) {
        guarded.put(producer, System.nanoTime());
        xaSessions.add(producer.getParentId());
      } else if (id == null && hasEscaped(context, producer)) {
        throw new IllegalStateException(
            ("Producer %s sent a message outside its XA transaction, which may have timed out."
                    + " The message was not stored. Enlist the session, or use another one.")
                .formatted(producer));
      }
    }
    super.send(exchange, message);
  }

  private static boolean isOwn(ProducerBrokerExchange exchange, Message message) {
    return exchange.getProducerState() != null
        && message.getProducerId() != null
        && message.getProducerId().equals(exchange.getProducerState().getInfo().getProducerId());
  }

  /** A producer that leaves XA on purpose is refused at most once. */
  private boolean hasEscaped(ConnectionContext context, ProducerId producer) {
    Long from = guarded.remove(producer);
    if (from != null && System.nanoTime() - from >= 0 && isCompletingBranch(context)) {
      return true;
    }
    FailoverClient client = clients.reconnected(context);
    return client != null
        && xaSessions.contains(producer.getParentId())
        && client.parts().stream().anyMatch(TransactionPart::isUnfinishedBranch);
  }

  private boolean isCompletingBranch(ConnectionContext context) {
    ConnectionState state = context.getConnectionState();
    if (state == null) {
      return false;
    }
    Long rollback = lastRollback.get(context.getConnectionId());
    return (rollback != null && System.nanoTime() - rollback < IN_TRANSIT_NANOS)
        || state.getTransactionStates().stream()
            .anyMatch(open -> open.getId().isXATransaction() && !open.isPrepared());
  }

  @Override
  public void rollbackTransaction(ConnectionContext context, TransactionId id) throws Exception {
    try {
      super.rollbackTransaction(context, id);
    } finally {
      if (id.isXATransaction() && context.getConnectionState() != null) {
        lastRollback.put(context.getConnectionId(), System.nanoTime());
      }
    }
  }

  @Override
  public void removeProducer(ConnectionContext context, ProducerInfo info) throws Exception {
    guarded.remove(info.getProducerId());
    super.removeProducer(context, info);
  }

  @Override
  public void removeSession(ConnectionContext context, SessionInfo info) throws Exception {
    xaSessions.remove(info.getSessionId());
    super.removeSession(context, info);
  }

  @Override
  public void removeConnection(ConnectionContext context, ConnectionInfo info, Throwable error)
      throws Exception {
    if (info.getConnectionId() != null) {
      lastRollback.remove(info.getConnectionId());
    }
    super.removeConnection(context, info, error);
  }
}
