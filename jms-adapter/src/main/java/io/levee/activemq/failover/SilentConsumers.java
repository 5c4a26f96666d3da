package io.levee.activemq.failover;

import io.levee.activemq.access.AdapterLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConsumerControl;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.MessageAck;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rolls back the XA branches of a consumer that has stopped acknowledging, and then closes it.
 *
 * <p>After a reconnect, the client fails the end of a branch that had received a message. If no
 * rollback follows, its consumer goes on receiving, but never acknowledges again. Narayana sends
 * none unless the resource was delisted before the commit. Only a new consumer works again.
 */
final class SilentConsumers {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  /** Long enough for a working consumer to acknowledge, and for a rollback to arrive. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  private final Clients clients;

  SilentConsumers(Clients clients) {
    this.clients = clients;
  }

  void added(ReconnectedConsumer consumer, Subscription subscription) {
    boolean inSession = consumer.id.getSessionId() >= 0;
    if (inSession && consumer.client.failover.isRestoring()) {
      consumer.unproven = subscription;
    }
  }

  void removing(ReconnectedConsumer consumer) {
    consumer.client.parts().forEach(part -> refuseIfSuspect(part, consumer));
    consumer.unproven = null;
  }

  /**
   * The client sends these acknowledgements only from the callbacks that a silent consumer lacks.
   */
  void acknowledging(ReconnectedConsumer consumer, MessageAck ack) {
    if (ack.isStandardAck() || ack.isIndividualAck() || ack.isRedeliveredAck()) {
      consumer.unproven = null;
    }
  }

  /** After another reconnect, the consumer might no longer show that it had a message. */
  void begun(TransactionPart part) throws IOException {
    if (part.client.consumers.values().stream()
        .anyMatch(each -> each.unproven != null && !unfinished(part, each).isEmpty())) {
      part.client.failover.fence.raise(part.begin);
    }
  }

  /** Call before the branch is prepared or committed. */
  void check(ConnectionContext context, TransactionPart part) {
    for (ReconnectedConsumer consumer : part.client.consumers.values()) {
      if (refuseIfSuspect(part, consumer)
          && isOlderThanGrace(consumer.firstSuspicion)
          && unfinished(part, consumer).stream().anyMatch(other -> isOlderThanGrace(other.since))
          && !mayBeBusy(part)) {
        close(context, consumer.id);
      }
    }
  }

  private boolean isOlderThanGrace(long since) {
    return !clients.isWithin(GRACE, since);
  }

  /** Whether {@code part} may have received from the consumer without acknowledging. */
  private boolean refuseIfSuspect(TransactionPart part, ReconnectedConsumer consumer) {
    Subscription subscription = consumer.unproven;
    if (subscription == null
        || !part.id.isXATransaction()
        || part.acknowledged
        || !part.mayBelongTo(consumer.id.getParentId())) {
      return false;
    }
    if (subscription.getDispatchedQueueSize() == 0 || unfinished(part, consumer).isEmpty()) {
      consumer.firstSuspicion = null;
      return false;
    }
    if (consumer.firstSuspicion == null) {
      consumer.firstSuspicion = clients.now();
    }
    part.refuse(
        ("consumer %s may have stopped acknowledging, because an earlier branch had no outcome."
                + " Create the consumer again, and delist the resource before each commit.")
            .formatted(consumer.id));
    return true;
  }

  /** The other branches whose missing rollback can have silenced the consumer. */
  private static List<TransactionPart> unfinished(
      TransactionPart part, ReconnectedConsumer consumer) {
    return others(part).stream()
        .filter(other -> other.id.isXATransaction() && (other.mayBeReplay || other.end != null))
        .filter(other -> other.mayBelongTo(consumer.id.getParentId()))
        .toList();
  }

  /** A branch without sends can be another session's, while the consumer's own works for long. */
  private boolean mayBeBusy(TransactionPart part) {
    int sessions = part.client.state.getSessionIds().size() - 1; // not session -1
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
