package io.levee.activemq.failover;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.TransactionId;

/**
 * What the broker knows about one connection of a failover client, and about what the client may
 * have lost with the connection before. Thread-safe.
 */
final class ClientHistory {

  /**
   * The state of a connection when it was lost.
   *
   * @param unacknowledged whether its consumers may have had unacknowledged messages
   * @param open its transactions that were neither prepared nor complete
   */
  record Loss(boolean unacknowledged, Map<TransactionId, TransactionWork> open) {}

  private final Map<ConsumerId, Subscription> consumers = new HashMap<>();
  private final Map<TransactionId, TransactionWork> awaitingReplay = new HashMap<>();
  private final Map<TransactionId, TransactionWork> suspectBranches = new HashMap<>();
  private final Set<ConsumerId> resetConsumers = new HashSet<>();
  private final boolean lossKnown;
  private final boolean hadMessages;
  private boolean replaying;
  private boolean unseenMessages;
  private boolean hasMessages;
  private int prepares;

  /** {@code loss} is empty if this broker did not see the previous connection end. */
  ClientHistory(boolean reconnect, Optional<Loss> loss) {
    replaying = reconnect;
    lossKnown = loss.isPresent();
    hadMessages = loss.filter(Loss::unacknowledged).isPresent();
    loss.ifPresent(known -> awaitingReplay.putAll(known.open()));
  }

  /** Whether messages that the consumer has not acknowledged outlive its connection. */
  static boolean getsRedeliveries(ConsumerInfo info) {
    return !info.isBrowser()
        && !info.getDestination().isTemporary()
        && (info.getDestination().isQueue() || info.isDurable());
  }

  /** Whether only its destinations can tell if a consumer that is added now had messages. */
  synchronized boolean needsEvidence() {
    return replaying && !lossKnown;
  }

  synchronized void consumerAdded(
      ConsumerId id, Subscription subscription, boolean mayHaveReceived) {
    consumers.put(id, subscription);
    unseenMessages |= mayHaveReceived;
  }

  synchronized boolean tracks(ConsumerId id) {
    return consumers.containsKey(id);
  }

  synchronized void consumerRemoved(ConsumerId id, boolean connectionLost) {
    Subscription subscription = consumers.remove(id);
    hasMessages |=
        connectionLost && subscription != null && subscription.getDispatchedQueueSize() > 0;
  }

  /** Starts tracking a transaction. A client restores its consumers before its transactions. */
  synchronized TransactionWork begin(TransactionId id) {
    TransactionWork earlier = awaitingReplay.remove(id);
    boolean mayHaveAcknowledged =
        (replaying || earlier != null)
            && !consumers.isEmpty()
            && (unseenMessages || mayHaveLostInTransit(id));
    TransactionWork work =
        new TransactionWork(this, mayHaveAcknowledged, Optional.ofNullable(earlier));
    if (mayHaveAcknowledged && id.isXATransaction()) {
      suspectBranches.put(id, work);
    }
    return work;
  }

  /** The client has asked to prepare, commit or roll back a transaction. */
  synchronized void completing(TransactionId id) {
    suspectBranches.remove(id);
  }

  /**
   * Whether {@code work} must roll back because it may acknowledge the messages of another branch.
   *
   * <p>The client fails the prepare of a branch that a failover interrupted without telling the
   * broker, or its own consumers. These then include that branch's messages in their next range. A
   * rollback by the broker resets a consumer, so one is enough for each.
   */
  synchronized boolean mustResetConsumers(TransactionWork work) {
    return suspectBranches.values().stream().anyMatch(TransactionWork::mayHaveLostAcknowledgements)
        && resetConsumers.addAll(work.acknowledgingConsumers());
  }

  /**
   * A client begins a local transaction only to do something in it, so an unknown past is reason
   * for doubt. An XA branch ends with a round trip: either its acknowledgements arrived, or the
   * client rolls it back itself. Only connection consumers (resource adapters) fail to do that.
   */
  private boolean mayHaveLostInTransit(TransactionId id) {
    return id.isLocalTransaction()
        ? hadMessages || !lossKnown
        : hadMessages
            && consumers.keySet().stream().anyMatch(consumer -> consumer.getSessionId() < 0);
  }

  /** The client sent something that it does not replay, so what it begins from now on is new. */
  synchronized void replayEnded() {
    replaying = false;
  }

  /**
   * The client has asked for a prepare. It replays those too, but each of its {@code sessions}
   * normally has one open branch, so the replay has ended after that many.
   */
  synchronized void prepared(int sessions) {
    if (replaying && ++prepares >= sessions) {
      replaying = false;
    }
  }

  /** What the next connection inherits; empty if this one ended before its own past was clear. */
  synchronized Optional<Loss> lost(Map<TransactionId, TransactionWork> open) {
    if (needsEvidence()) {
      return Optional.empty();
    }
    Map<TransactionId, TransactionWork> all = new HashMap<>(open);
    if (replaying) {
      all.putAll(awaitingReplay);
    }
    return Optional.of(new Loss(hasMessages || (replaying && hadMessages), all));
  }
}
