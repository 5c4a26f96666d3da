package io.levee.activemq.failover;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.SessionId;
import org.apache.activemq.command.TransactionId;

/**
 * What one connection did in a transaction that is neither prepared nor complete. Only an XA branch
 * can have several parts.
 */
public final class TransactionPart {

  static final String LOST = "part of it may have been lost with the connection. Retry it.";

  final Client client;
  final TransactionId id;

  /** The number of the command that began it; 0 without {@code failover:}. */
  final int begin;

  /** The broker knows that the commands from its begin up to this one lost it nothing. */
  final int firstUnchecked;

  /** Whether it began before the client's replay was known to be over. */
  final boolean mayBeReplay;

  /** When it began, on the clock of {@link Clients}. */
  final long since;

  /** The number of the command that ended it; null while the client can add to it. */
  volatile Integer end;

  /** The sessions that have sent or acknowledged in it. The broker learns of no others. */
  final Set<SessionId> sessions = ConcurrentHashMap.newKeySet();

  /** How often a session has started, joined or resumed it. */
  final AtomicInteger starts = new AtomicInteger(1);

  /** Consumers that may have delivered to it without acknowledging, and that are closed since. */
  final Set<ConsumerId> closedSuspects = ConcurrentHashMap.newKeySet();

  /** Whether an acknowledgement has arrived whose message would be redelivered without it. */
  volatile boolean acknowledged;

  /** How many of the producers that sent in it were closed before the client replayed it. */
  int closedProducers; // guarded by the client

  /** Why it must roll back, with advice; null if no reason is known. */
  volatile String refusal;

  TransactionPart(
      Client client,
      TransactionId id,
      int begin,
      int firstUnchecked,
      boolean mayBeReplay,
      long since) {
    this.since = since;
    this.client = client;
    this.id = id;
    this.begin = begin;
    this.firstUnchecked = firstUnchecked;
    this.mayBeReplay = mayBeReplay;
  }

  /** Empty unless the client can replay it. */
  Optional<ReplayFence> fence() {
    return Optional.ofNullable(client.failover).map(failover -> failover.fence);
  }

  void refuse(String reason) {
    refusal = reason;
  }

  /** Compares command numbers, which wrap. */
  boolean beganBefore(int command) {
    return command - begin > 0;
  }

  /** False while it is active. */
  boolean endedBefore(int command) {
    Integer ended = end;
    return ended != null && command - ended > 0;
  }

  boolean mayBelongTo(SessionId session) {
    return sessions.size() < starts.get() || sessions.contains(session);
  }
}
