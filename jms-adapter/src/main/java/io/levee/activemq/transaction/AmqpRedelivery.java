package io.levee.activemq.transaction;

import io.levee.activemq.host.PrivateMembers;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.PrefetchSubscription;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.transaction.Synchronization;
import org.apache.activemq.transaction.Transaction;

/**
 * Redelivers what an AMQP transaction has consumed if its commit fails. The connector does that for
 * a rollback, but forgets the messages when it asks for a commit. They would stay in flight until
 * their consumer closes. All instances are equal, so that a transaction can look up its own.
 */
final class AmqpRedelivery extends Synchronization {

  private final Transaction transaction;
  private final ConnectionContext context;
  private final Map<PrefetchSubscription, Set<MessageId>> consumed = new HashMap<>();

  private AmqpRedelivery(Transaction transaction, ConnectionContext context) {
    this.transaction = transaction;
    this.context = context;
  }

  /** Records an acknowledgement. Runs on the connection's thread, like the rollback. */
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
    redelivery.consumed.computeIfAbsent(subscription, _ -> new HashSet<>()).add(id);
  }

  /** The broker also calls this if the commit succeeded and a later step failed. */
  @Override
  public void afterRollback() {
    if (transaction.isCommitted() || context.getStopping().get()) {
      return;
    }
    consumed.forEach((subscription, ids) -> {
      for (MessageReference message : PrivateMembers.dispatched(subscription)) {
        if (ids.contains(message.getMessageId())) {
          redeliver(subscription, message);
        }
      }
    });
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
