package io.levee.activemq.limit;

import io.levee.activemq.access.AdapterLog;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodHandles.Lookup;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.PrefetchSubscription;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.transaction.Synchronization;
import org.apache.activemq.transaction.Transaction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Redelivers what an AMQP transaction has consumed if its commit fails. The connector does that for
 * a rollback, but forgets the messages when it asks for a commit. They would stay in flight until
 * their consumer closes. All instances are equal, so that a transaction can look up its own.
 */
final class AmqpRedelivery extends Synchronization {

  /** The protected fields of a subscription that hold its unacknowledged messages. */
  private record Fields(VarHandle dispatched, VarHandle lock) {}

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final Optional<Fields> FIELDS = findFields();

  private final Transaction transaction;
  private final ConnectionContext context;
  private final Map<PrefetchSubscription, Set<MessageId>> consumed = new HashMap<>();

  private AmqpRedelivery(Transaction transaction, ConnectionContext context) {
    this.transaction = transaction;
    this.context = context;
  }

  private static Optional<Fields> findFields() {
    Class<?> owner = PrefetchSubscription.class;
    try {
      Lookup lookup = MethodHandles.privateLookupIn(owner, MethodHandles.lookup());
      return Optional.of(
          new Fields(
              lookup.findVarHandle(owner, "dispatched", List.class),
              lookup.findVarHandle(owner, "dispatchLock", Object.class)));
    } catch (ReflectiveOperationException e) {
      LOG.warn(
          "With this ActiveMQ, a failed AMQP commit redelivers only when the consumer closes", e);
      return Optional.empty();
    }
  }

  /** Notes an acknowledgement. Runs on the connection's thread, like the rollback. */
  static void note(
      Transaction transaction,
      ConnectionContext context,
      PrefetchSubscription subscription,
      MessageId id) {
    AmqpRedelivery redelivery = new AmqpRedelivery(transaction, context);
    if (transaction.findMatching(redelivery) instanceof AmqpRedelivery known) {
      redelivery = known;
    } else {
      transaction.addSynchronization(redelivery);
    }
    redelivery.consumed.computeIfAbsent(subscription, unused -> new HashSet<>()).add(id);
  }

  /** The broker also calls this after a commit of which only a later step has failed. */
  @Override
  public void afterRollback() {
    if (FIELDS.isEmpty() || transaction.isCommitted() || context.getStopping().get()) {
      return;
    }
    consumed.forEach(
        (subscription, ids) -> {
          for (MessageReference message : inFlight(subscription, ids)) {
            redeliver(subscription, message);
          }
        });
  }

  private static List<MessageReference> inFlight(
      PrefetchSubscription subscription, Set<MessageId> ids) {
    Fields fields = FIELDS.orElseThrow();
    List<MessageReference> found = new ArrayList<>();
    Object lock = fields.lock().get(subscription);
    synchronized (lock) {
      for (Object each : (List<?>) fields.dispatched().get(subscription)) {
        if (each instanceof MessageReference message && ids.contains(message.getMessageId())) {
          found.add(message);
        }
      }
    }
    return found;
  }

  private void redeliver(PrefetchSubscription subscription, MessageReference reference) {
    MessageDispatch dispatch = new MessageDispatch();
    dispatch.setConsumerId(subscription.getConsumerInfo().getConsumerId());
    dispatch.setDestination(
        ((Destination) reference.getRegionDestination()).getActiveMQDestination());
    dispatch.setMessage(reference.getMessage());
    if (dispatch.getDestination().isQueue()) {
      reference.incrementRedeliveryCounter();
      dispatch.setRedeliveryCounter(reference.getRedeliveryCounter());
    } else { // a topic's subscriptions share the message and its counter
      dispatch.setRedeliveryCounter(reference.getRedeliveryCounter() + 1);
    }
    context.getConnection().dispatchAsync(dispatch);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof AmqpRedelivery;
  }

  @Override
  public int hashCode() {
    return AmqpRedelivery.class.hashCode();
  }
}
