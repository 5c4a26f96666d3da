package io.levee.activemq.failover;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConsumerControl;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.MessageAck;
import org.slf4j.Logger;

/**
 * Rolls back the XA branches of a consumer that has stopped acknowledging, and then closes it.
 *
 * <p>After a reconnect, the client fails the end of a branch that had received a message. If no
 * rollback follows, its consumer goes on receiving, but never acknowledges again, and a close that
 * waits for the outcome never happens. Narayana sends none unless the resource was delisted before
 * the commit.
 *
 * <p>The evidence is an abandoned branch: one that ended after the consumer was created, and that
 * has had no outcome during the whole of a later branch.
 */
final class SilentConsumers {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

  /** Long enough for a working consumer to acknowledge, and for a rollback to arrive. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  /** The first refusal can hit a branch that ended just before a message arrived. */
  private static final int MAX_OWN_REFUSALS = 3;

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
    for (TransactionPart part : consumer.client.parts()) {
      if (isSuspect(part, consumer)) {
        part.closedSuspects.add(consumer.id);
      }
    }
    consumer.unproven = null;
  }

  /**
   * The client sends these acknowledgements only from the callbacks that a silent consumer lacks.
   * One in the branch that created the consumer proves nothing: its close can still be waiting.
   */
  void acknowledging(ReconnectedConsumer consumer, MessageAck ack) {
    TransactionPart part = consumer.client.part(ack.getTransactionId());
    boolean inFirstBranch = part != null && part.beganBefore(consumer.created);
    if (!inFirstBranch
        && (ack.isStandardAck() || ack.isIndividualAck() || ack.isRedeliveredAck())) {
      consumer.unproven = null;
    }
  }

  /** After another reconnect, the consumer might no longer show that it had a message. */
  void begun(TransactionPart part) throws IOException {
    if (part.client.consumers.values().stream()
        .anyMatch(each -> abandonedBefore(part, each).findAny().isPresent())) {
      part.client.failover.fence.raise(part.begin);
    }
  }

  /** Call before the branch is prepared or committed. */
  void check(ConnectionContext context, TransactionPart part) {
    part.closedSuspects.stream()
        .filter(id -> mayHaveReceived(part, id))
        .forEach(id -> refuse(part, id));
    for (ReconnectedConsumer consumer : part.client.consumers.values()) {
      boolean suspect = isSuspect(part, consumer);
      if (suspect) {
        refuse(part, consumer.id);
      } else if (!holdsMessages(consumer) || abandoned(consumer).findAny().isEmpty()) {
        consumer.firstSuspicion = null;
        consumer.ownRefusals.set(0);
      }
      if (wasCreatedInAbandonedBranch(part, consumer) || (suspect && staysSilent(part, consumer))) {
        close(context, consumer);
      }
    }
  }

  /** Spring creates a consumer for each branch, and its close then waits for the outcome. */
  private static boolean wasCreatedInAbandonedBranch(
      TransactionPart later, ReconnectedConsumer consumer) {
    return holdsMessages(consumer)
        && abandonedBefore(later, consumer).anyMatch(part -> part.beganBefore(consumer.created))
        && consumer.client.parts().stream()
            .noneMatch(part -> part.end == null && part.beganBefore(consumer.created));
  }

  /** Whether {@code part} may have received from the consumer without acknowledging. */
  private static boolean isSuspect(TransactionPart part, ReconnectedConsumer consumer) {
    return mayHaveReceived(part, consumer.id)
        && holdsMessages(consumer)
        && abandonedBefore(part, consumer).findAny().isPresent();
  }

  private static boolean mayHaveReceived(TransactionPart part, ConsumerId id) {
    return part.id.isXATransaction() && !part.acknowledged && part.mayBelongTo(id.getParentId());
  }

  private static boolean holdsMessages(ReconnectedConsumer consumer) {
    Subscription unproven = consumer.unproven;
    return unproven != null && unproven.getDispatchedQueueSize() > 0;
  }

  private static Stream<TransactionPart> abandonedBefore(
      TransactionPart part, ReconnectedConsumer consumer) {
    return abandoned(consumer).filter(other -> other.endedBefore(part.begin));
  }

  /** The branches whose missing rollback can have silenced the consumer. */
  private static Stream<TransactionPart> abandoned(ReconnectedConsumer consumer) {
    if (consumer.unproven == null) {
      return Stream.empty();
    }
    return consumer.client.parts().stream()
        .filter(part ->
            part.id.isXATransaction() && part.end != null && !part.endedBefore(consumer.created))
        .filter(part -> part.mayBelongTo(consumer.id.getParentId()));
  }

  private static void refuse(TransactionPart part, ConsumerId id) {
    part.refuse(
        ("consumer %s may have stopped acknowledging, because an earlier branch had no outcome."
                + " Create the consumer again, and delist the resource before each commit.")
            .formatted(id));
  }

  /**
   * Counts a refusal. Branches of its own session show that the consumer is silent. Otherwise only
   * time tells it from one that is waiting to be polled.
   */
  private boolean staysSilent(TransactionPart part, ReconnectedConsumer consumer) {
    if (consumer.firstSuspicion == null) {
      consumer.firstSuspicion = clients.now();
    }
    if (part.client.sessionCount() == 1 || part.sessions.contains(consumer.id.getParentId())) {
      return consumer.ownRefusals.incrementAndGet() >= MAX_OWN_REFUSALS;
    }
    boolean mayBeBusy =
        part.client.parts().stream()
            .filter(other -> !other.equals(part) && other.end == null)
            .anyMatch(other -> !clients.isWithin(GRACE, other.since));
    return !mayBeBusy && !clients.isWithin(GRACE, consumer.firstSuspicion);
  }

  /** The client can defer the close, and would then remove the consumer once for each request. */
  private void close(ConnectionContext context, ReconnectedConsumer consumer) {
    if (clients.isWithin(GRACE, consumer.closeRequested)) {
      return;
    }
    consumer.closeRequested = clients.now();
    ConsumerId id = consumer.id;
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
