package io.levee.activemq.failover;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.SessionId;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.state.ConnectionState;

/**
 * All that the transaction rules know about one connection. It is dropped with the connection.
 * Thread-safe.
 */
public final class Client {

  /** The broker's own record of the sessions and consumers. */
  final ConnectionState state;

  /** Null unless the client uses {@code failover:}. */
  final FailoverClient failover;

  /** Whether an earlier connection of this client was lost. */
  final boolean reconnected;

  /**
   * Its transactions that are neither prepared nor complete. Without failover, only XA branches.
   */
  final Map<TransactionId, TransactionPart> open;

  /** Refused replays, whose outcome the client may still replay. */
  final Map<TransactionId, TransactionPart> refused = new ConcurrentHashMap<>();

  /** Empty unless the client has reconnected. */
  final Map<ConsumerId, ReconnectedConsumer> consumers = new ConcurrentHashMap<>();

  /** The last XA branch in which each session has sent or acknowledged. */
  final Map<SessionId, TransactionId> latestBranches = new ConcurrentHashMap<>();

  /** The sessions that have shown that they may send without a transaction. */
  final Set<SessionId> sessionsOutsideBranches = ConcurrentHashMap.newKeySet();

  /** When its first XA branch began; null before that. */
  volatile Long firstBranch;

  /** When a slow branch was last rolled back; null if none was. */
  volatile Long slowRollback;

  Client(ConnectionState state) {
    this(state, null, false, new ConcurrentHashMap<>());
  }

  Client(
      ConnectionState state,
      FailoverClient failover,
      boolean reconnected,
      Map<TransactionId, TransactionPart> open) {
    this.state = state;
    this.failover = failover;
    this.reconnected = reconnected;
    this.open = open;
  }

  public boolean hasReconnected() {
    return reconnected;
  }

  TransactionPart begin(TransactionId id, long now) {
    TransactionPart part =
        failover == null
            ? new TransactionPart(this, id, 0, 0, false, now)
            : failover.begin(this, id, now);
    open.put(id, part);
    if (id.isXATransaction() && firstBranch == null) {
      firstBranch = now;
    }
    return part;
  }

  /** Null if the transaction is not open on this connection, or if {@code id} is null. */
  TransactionPart part(TransactionId id) {
    return id == null ? null : open.get(id);
  }

  int sessionCount() {
    return state.getSessionIds().size() - 1; // not session -1
  }

  Collection<TransactionPart> parts() {
    return open.values();
  }

  /** Records that the session works in transaction {@code id}, which may be null. */
  public void used(SessionId session, TransactionId id) {
    TransactionPart part = part(id);
    if (part != null) {
      part.sessions.add(session);
      if (id.isXATransaction()) {
        latestBranches.put(session, id);
      }
    }
  }

  public void removeSession(SessionId id) {
    latestBranches.remove(id);
    sessionsOutsideBranches.remove(id);
  }
}
