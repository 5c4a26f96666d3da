package io.levee.activemq.failover;

import io.levee.activemq.access.AdapterLog;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.ConsumerControl;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.TransactionId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rolls back the XA branches of a consumer that has stopped acknowledging, and then closes it.
 *
 * <p>After a reconnect, the client fails the end of a branch that had received a message. If no
 * rollback follows, its consumer goes on receiving, but never acknowledges again. Narayana sends
 * none unless the resource was delisted before the commit. Only a new consumer works again.
 */
public final class SilentConsumers extends BrokerFilter {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  /** Long enough for a working consumer to acknowledge, and for a rollback to arrive. */
  private static final long GRACE_NANOS = Duration.ofSeconds(10).toNanos();

  /** A consumer from before the reconnect that has not shown since that it works. */
  private static final class Unproven {
    final Subscription subscription;
    volatile Long firstRefusal;

    Unproven(Subscription subscription) {
      this.subscription = subscription;
    }

    ConsumerId id() {
      return subscription.getConsumerInfo().getConsumerId();
    }
  }

  private final Map<ConnectionId, Map<ConsumerId, Unproven>> unproven = new ConcurrentHashMap<>();
  private final FailoverClients clients;

  public SilentConsumers(Broker next, FailoverClients clients) {
    super(next);
    this.clients = clients;
  }

  @Override
  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    Subscription subscription = super.addConsumer(context, info);
    FailoverClient client = clients.reconnected(context);
    boolean inSession = info.getConsumerId().getSessionId() >= 0;
    if (client != null
        && client.isRestoring()
        && inSession
        && subscription != null
        && FailoverClients.getsRedeliveries(info)) {
      unproven
          .computeIfAbsent(context.getConnectionId(), any -> new ConcurrentHashMap<>())
          .put(info.getConsumerId(), new Unproven(subscription));
    }
    return subscription;
  }

  @Override
  public void removeConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    FailoverClient client = clients.reconnected(context);
    Unproven consumer = client == null ? null : forget(context, info.getConsumerId());
    if (consumer != null) {
      client.parts().forEach(part -> refuseIfSuspect(part, consumer));
    }
    super.removeConsumer(context, info);
  }

  private Unproven forget(ConnectionContext context, ConsumerId id) {
    Map<ConsumerId, Unproven> own = unproven.get(context.getConnectionId());
    if (own == null) {
      return null;
    }
    Unproven consumer = own.remove(id);
    if (own.isEmpty()) {
      unproven.remove(context.getConnectionId(), own);
    }
    return consumer;
  }

  /**
   * The client sends these acknowledgements only from the callbacks that a silent consumer lacks.
   */
  @Override
  public void acknowledge(ConsumerBrokerExchange consumer, MessageAck ack) throws Exception {
    ConnectionContext context = consumer.getConnectionContext();
    FailoverClient client = clients.reconnected(context);
    if (client != null
        && (ack.isStandardAck() || ack.isIndividualAck() || ack.isRedeliveredAck())) {
      forget(context, ack.getConsumerId());
    }
    super.acknowledge(consumer, ack);
  }

  /** After another reconnect, the consumer might no longer show that it had a message. */
  @Override
  public void beginTransaction(ConnectionContext context, TransactionId id) throws Exception {
    super.beginTransaction(context, id);
    TransactionPart part = xaPart(context, id);
    if (part != null
        && unprovenOf(context).stream().anyMatch(each -> !unfinished(part, each).isEmpty())) {
      part.client.fence.raise(part.begin);
    }
  }

  @Override
  public int prepareTransaction(ConnectionContext context, TransactionId id) throws Exception {
    check(context, id);
    return super.prepareTransaction(context, id);
  }

  @Override
  public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    check(context, id);
    super.commitTransaction(context, id, onePhase);
  }

  /** Null unless it is an XA branch of a reconnected client. */
  private TransactionPart xaPart(ConnectionContext context, TransactionId id) {
    FailoverClient client = id.isXATransaction() ? clients.reconnected(context) : null;
    return client == null ? null : client.part(id);
  }

  private Collection<Unproven> unprovenOf(ConnectionContext context) {
    return unproven.getOrDefault(context.getConnectionId(), Map.of()).values();
  }

  private void check(ConnectionContext context, TransactionId id) {
    TransactionPart part = xaPart(context, id);
    if (part == null) {
      return;
    }
    for (Unproven consumer : unprovenOf(context)) {
      if (refuseIfSuspect(part, consumer)
          && isOlderThanGrace(consumer.firstRefusal)
          && unfinished(part, consumer).stream().anyMatch(other -> isOlderThanGrace(other.since))
          && !mayBeBusy(context, part)) {
        close(context, consumer.id());
      }
    }
  }

  private static boolean isOlderThanGrace(long nanoTime) {
    return System.nanoTime() - nanoTime > GRACE_NANOS;
  }

  /** Whether {@code part} may have received from the consumer without acknowledging. */
  private static boolean refuseIfSuspect(TransactionPart part, Unproven consumer) {
    if (!part.id.isXATransaction()
        || part.acknowledged
        || !part.mayBelongTo(consumer.id().getParentId())) {
      return false;
    }
    if (consumer.subscription.getDispatchedQueueSize() == 0
        || unfinished(part, consumer).isEmpty()) {
      consumer.firstRefusal = null;
      return false;
    }
    if (consumer.firstRefusal == null) {
      consumer.firstRefusal = System.nanoTime();
    }
    part.refuse(
        ("consumer %s may have stopped acknowledging, because an earlier branch had no outcome."
                + " Create the consumer again, and delist the resource before each commit.")
            .formatted(consumer.id()));
    return true;
  }

  /** The other branches whose missing rollback can have silenced the consumer. */
  private static List<TransactionPart> unfinished(TransactionPart part, Unproven consumer) {
    return others(part).stream()
        .filter(other -> other.id.isXATransaction() && (other.mayBeReplay || other.end != null))
        .filter(other -> other.mayBelongTo(consumer.id().getParentId()))
        .toList();
  }

  /** A branch without sends can be another session's, while the consumer's own works for long. */
  private static boolean mayBeBusy(ConnectionContext context, TransactionPart part) {
    int sessions = context.getConnectionState().getSessionIds().size() - 1; // not session -1
    return part.sender == null
        && sessions > 1
        && others(part).stream()
            .anyMatch(other -> other.end == null && isOlderThanGrace(other.since));
  }

  private static List<TransactionPart> others(TransactionPart part) {
    return part.client.parts().stream().filter(other -> !other.equals(part)).toList();
  }

  private static void close(ConnectionContext context, ConsumerId id) {
    LOG.warn(
        "Closing consumer {}, which has stopped acknowledging since its connection failed over."
            + " Its client should delist the XA resource before each commit.",
        id);
    ConsumerControl control = new ConsumerControl();
    control.setConsumerId(id);
    control.setClose(true);
    context.getConnection().dispatchAsync(control);
  }
}
