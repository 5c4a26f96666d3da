package io.levee.activemq.transaction;

import io.levee.activemq.host.CursorMembers;
import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.limit.BrokerTransactions;
import io.levee.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.PrefetchSubscription;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.transaction.Synchronization;
import org.apache.activemq.transaction.Transaction;

/**
 * Leaves a message to the XA branch that acknowledged it, until that branch ends. The store hides
 * such a message from every page, but the broker still has it in memory. So does its client, which
 * redelivers it after the rollback of any later branch.
 *
 * <ul>
 *   <li>Another branch that acknowledges the message must roll back.
 *   <li>If its consumer closes, rejects it or finds it expired, the message is set aside. Among the
 *       waiting messages it would expire, and take the place of those that can be dispatched.
 *   <li>The rollback of its branch returns a message that was set aside.
 * </ul>
 */
public final class HeldMessages {

  /** Returns a message to its queue, ahead of all others. */
  public interface QueueHead {
    void putFirst(QueueMessageReference message);
  }

  private final Broker next;
  private final QueueHead head;
  private final Map<ConsumerId, Consumer> consumers = new ConcurrentHashMap<>();

  public HeldMessages(Broker next, QueueHead head) {
    this.head = head;
    this.next = next;
  }

  /** Passes on what {@code ack} may acknowledge. */
  void acknowledge(ConsumerBrokerExchange exchange, MessageAck ack) throws Exception {
    Consumer consumer = ack.getConsumerId() == null ? null : consumers.get(ack.getConsumerId());
    if (ack.isDeliveredAck() || ack.isRedeliveredAck()) {
      next.acknowledge(exchange, ack);
    } else if (ack.isInTransaction() && ack.getTransactionId().isXATransaction()) {
      acknowledgeInBranch(consumer, exchange, ack);
    } else if (consumer == null || ack.isInTransaction()) {
      next.acknowledge(exchange, ack);
    } else {
      consumer.acknowledgeUnheld(exchange, ack);
    }
  }

  private void acknowledgeInBranch(
      Consumer consumer, ConsumerBrokerExchange exchange, MessageAck ack) throws Exception {
    Transaction branch =
        BrokerTransactions.get(next, exchange.getConnectionContext(), ack.getTransactionId());
    if (consumer != null && consumer.refuses(ack, branch)) {
      return;
    }
    int before = branch.size();
    next.acknowledge(exchange, ack);
    if (branch.size() > before // else the broker ignored it
        && exchange.getSubscription() instanceof PrefetchSubscription subscription) {
      if (consumer == null || !consumer.subscription.equals(subscription)) {
        consumer = new Consumer(subscription);
        consumers.put(ack.getConsumerId(), consumer);
      }
      consumer.hold(ack, branch);
    }
  }

  /** Removes a consumer, without the redelivery of the messages that branches hold. */
  public void removeConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    Consumer consumer = consumers.remove(info.getConsumerId());
    if (consumer == null) {
      next.removeConsumer(context, info);
    } else {
      consumer.remove(context, info);
    }
  }

  /** A consumer that has acknowledged in a branch. Its monitor precedes the broker's locks. */
  private final class Consumer {

    private final PrefetchSubscription subscription;
    private final IdentityHashMap<MessageReference, Hold> holds = new IdentityHashMap<>();
    private boolean removed; // only a durable one, whose subscription outlives it

    Consumer(PrefetchSubscription subscription) {
      this.subscription = subscription;
    }

    synchronized void hold(MessageAck ack, Transaction branch) {
      Hold hold = new Hold(branch);
      for (MessageReference message : range(ack)) {
        // A durable subscription gets a message back from the store.
        boolean canReturn = message instanceof QueueMessageReference || message.isPersistent();
        if (canReturn && holds.putIfAbsent(message, hold) == null) {
          hold.messages.add(message);
        }
      }
      branch.addSynchronization(hold);
    }

    /** Marks {@code branch} for rollback if another one holds a message of {@code ack}. */
    synchronized boolean refuses(MessageAck ack, Transaction branch) {
      for (MessageReference message : holds.isEmpty() ? List.<MessageReference>of() : range(ack)) {
        Hold hold = holds.get(message);
        if (hold != null && !hold.branch.equals(branch)) {
          branch.setRollbackOnly(
              new StoreException(
                  StoreException.Code.MESSAGE_HELD,
                  "The XA branch %s holds message %s. Commit or roll back that branch."
                      .formatted(hold.branch.getTransactionId(), message.getMessageId())));
          return true;
        }
      }
      return false;
    }

    /** Applies an acknowledgement outside any transaction to the messages that no branch holds. */
    void acknowledgeUnheld(ConsumerBrokerExchange exchange, MessageAck ack) throws Exception {
      List<MessageReference> held = new ArrayList<>();
      List<MessageReference> rest = new ArrayList<>();
      synchronized (this) {
        if (!holds.isEmpty()) {
          range(ack).forEach(message -> (holds.containsKey(message) ? held : rest).add(message));
          held.forEach(this::setAside);
        }
      }
      if (held.isEmpty()) {
        next.acknowledge(exchange, ack);
      } else if (rest.isEmpty()) {
        subscription.dispatchPending();
        ((Destination) held.get(0).getRegionDestination()).wakeup();
      } else {
        MessageAck unheld = new MessageAck();
        ack.copy(unheld);
        unheld.setPoisonCause(ack.getPoisonCause());
        unheld.setFirstMessageId(rest.get(0).getMessageId());
        unheld.setLastMessageId(rest.getLast().getMessageId());
        unheld.setMessageCount(rest.size());
        next.acknowledge(exchange, unheld);
      }
    }

    void remove(ConnectionContext context, ConsumerInfo info) throws Exception {
      if (!(subscription instanceof DurableTopicSubscription)) {
        setAllAside(info);
        next.removeConsumer(context, info);
        return;
      }
      next.removeConsumer(context, info); // counts the deliveries, and refills the cursor
      synchronized (this) {
        removed = true;
        holds.forEach((message, hold) -> hold.evictIfPrepared(message));
      }
    }

    private synchronized void setAllAside(ConsumerInfo info) {
      if (holds.isEmpty()) {
        return;
      }
      MessageReference previous = null;
      for (MessageReference message : PrivateMembers.dispatched(subscription)) {
        if (!holds.containsKey(message)) {
          previous = message;
          continue;
        }
        setAside(message);
        // The queue marks its messages as redelivered only if it finds the last delivered one.
        if (previous != null && sequence(message) == info.getLastDeliveredSequenceId()) {
          info.setLastDeliveredSequenceId(sequence(previous));
        }
      }
    }

    /** A queue's message keeps its lock, which hides it from the expiry scan. */
    private void setAside(MessageReference message) {
      if (PrivateMembers.withDispatched(subscription, all -> all.remove(message))) {
        holds.get(message).aside.add(message);
        ((Destination) message.getRegionDestination())
            .getDestinationStatistics()
            .getInflight()
            .decrement();
        subscription
            .getSubscriptionStatistics()
            .getInflightMessageSize()
            .addSize(-message.getSize());
      }
    }

    /** The dispatched messages that {@code ack} names; none if the broker would find none. */
    private List<MessageReference> range(MessageAck ack) {
      return PrivateMembers.withDispatched(
          subscription,
          dispatched -> {
            var first = ack.isIndividualAck() ? ack.getLastMessageId() : ack.getFirstMessageId();
            List<MessageReference> range = new ArrayList<>();
            for (MessageReference message : dispatched) {
              if (first == null || !range.isEmpty() || first.equals(message.getMessageId())) {
                range.add(message);
                if (message.getMessageId().equals(ack.getLastMessageId())) {
                  return range;
                }
              }
            }
            return List.of();
          });
    }

    /** Makes a durable subscription page again from the store, which knows what is held. */
    private void reread(List<MessageReference> messages) throws IOException {
      synchronized (CursorMembers.pendingLock(subscription)) {
        for (MessageReference message : messages) {
          if (message.getRegionDestination() instanceof Topic topic) {
            PrivateMembers.persistent(subscription, topic).ifPresent(at -> forget(at, message));
          }
        }
      }
      subscription.dispatchPending();
    }

    /** The messages of one acknowledgement in a branch. */
    private final class Hold extends Synchronization {

      private final Transaction branch;
      private final List<MessageReference> messages = new ArrayList<>(1);
      private final List<MessageReference> aside = new ArrayList<>(0);

      Hold(Transaction branch) {
        this.branch = branch;
      }

      /** Also runs after the prepare, which can follow the consumer's removal. */
      @Override
      public void beforeCommit() {
        synchronized (Consumer.this) {
          if (removed) {
            messages.forEach(this::evictIfPrepared);
          }
        }
      }

      /** A durable subscription's cursor reads no page while it has a message in memory. */
      void evictIfPrepared(MessageReference message) {
        if (branch.isPrepared() && message.getRegionDestination() instanceof Topic topic) {
          aside.add(message);
          synchronized (CursorMembers.pendingLock(subscription)) {
            PrivateMembers.persistent(subscription, topic).ifPresent(at -> at.remove(message));
          }
        }
      }

      @Override
      public void afterCommit() {
        release();
      }

      @Override
      public void afterRollback() throws IOException {
        List<MessageReference> returning = release();
        if (!(subscription instanceof DurableTopicSubscription)) {
          for (int i = returning.size() - 1; i >= 0; i--) {
            // The queue's own callback follows. It clears the acknowledgement, and wakes the queue.
            head.putFirst((QueueMessageReference) returning.get(i));
          }
        } else if (!returning.isEmpty()) {
          reread(returning);
        }
      }

      /** Returns the messages that were set aside. */
      private List<MessageReference> release() {
        synchronized (Consumer.this) {
          messages.forEach(message -> holds.remove(message, this));
          List<MessageReference> released = List.copyOf(aside);
          aside.clear();
          return released;
        }
      }
    }
  }

  private static long sequence(MessageReference message) {
    return message.getMessageId().getBrokerSequenceId();
  }

  private static void forget(PendingMessageCursor cursor, MessageReference message) {
    cursor.rollback(message.getMessageId());
    cursor.clear();
  }
}
