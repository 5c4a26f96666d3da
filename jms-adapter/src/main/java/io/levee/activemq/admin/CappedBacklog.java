package io.levee.activemq.admin;

import static java.util.stream.Collectors.toSet;

import io.levee.activemq.admin.EditTransaction.Route;
import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.destination.LaneScan;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.destination.TopicStoreAdapter;
import io.levee.activemq.host.CursorMembers;
import io.levee.activemq.limit.QuotaCap.Size;
import io.levee.activemq.limit.QuotaRule;
import io.levee.activemq.queue.PagedMessages;
import io.levee.activemq.queue.QueueClaims;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.activemq.schema.Origin;
import io.levee.activemq.schema.PriorityBand;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.StoredMessage;
import jakarta.jms.ResourceAllocationException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.BaseDestination;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.IndirectMessageReference;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.policy.DeadLetterStrategy;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;

/** What a queue, or a durable subscription in one topic, has stored under a cap. */
sealed interface CappedBacklog {

  /** The scans leave out what prepared branches hold, as {@link #size} does. */
  LaneScan scan(int lane, long after);

  int lanes();

  /** The messages that consumers have. */
  Set<MessageIdentity> held();

  /** Never too high, because a message would then be dropped that fits. */
  Size size() throws IOException;

  /** Whether a consumer could be given another message now. */
  boolean hasReadyConsumer();

  /** Drops those of {@code messages} that no consumer has, and returns them. */
  List<StoredMessage> drop(List<StoredMessage> messages, QuotaRule rule) throws Exception;

  record OfQueue(Queue queue, QueueStoreAdapter store) implements CappedBacklog {

    @Override
    public LaneScan scan(int lane, long after) {
      return new LaneScan(store::page, lane, after);
    }

    @Override
    public int lanes() {
      return PriorityBand.SERVED.length;
    }

    @Override
    public Set<MessageIdentity> held() {
      return new PagedMessages(queue)
          .all().stream()
              .filter(each -> ((QueueMessageReference) each).getLockOwner() != null)
              .map(TopicEditor::identity)
              .collect(toSet());
    }

    @Override
    public Size size() throws IOException {
      return new Size(store.getMessageCount(), store.getMessageSize());
    }

    @Override
    public boolean hasReadyConsumer() {
      return queue.getConsumers().stream().anyMatch(each -> !each.isBrowser() && !each.isFull());
    }

    @Override
    public List<StoredMessage> drop(List<StoredMessage> messages, QuotaRule rule) throws Exception {
      Map<Position, Message> waiting = new LinkedHashMap<>();
      for (StoredMessage each : messages) {
        if (!store.acks().awaitsLetter(each.position())) {
          store.toJms(each).ifPresent(message -> waiting.put(each.position(), message));
        }
      }
      try (QueueClaims claims = new QueueClaims(queue, store);
          EditTransaction drops = begin(queue, store, null)) {
        claims.take(List.copyOf(waiting.values()), QueueClaims.Reach.WAITING);
        waiting.values().removeIf(message -> !claims.has(message));
        for (Message message : waiting.values()) {
          if (deadLetter(rule, queue, message, null)) {
            claims.removed(message); // if the letter is refused, it is sent again later
          } else {
            drops.remove(queue, message);
          }
        }
        if (waiting.values().stream().anyMatch(claims::has)) {
          drops.commit(() -> {});
          waiting.values().stream().filter(claims::has).forEach(claims::removed);
        }
      }
      return messages.stream().filter(each -> waiting.containsKey(each.position())).toList();
    }
  }

  record OfSubscription(Topic topic, TopicStoreAdapter store, DurableTopicSubscription subscription)
      implements CappedBacklog {

    @Override
    public LaneScan scan(int lane, long after) {
      return store.pending(JmsSubscriptions.name(subscription.getSubscriptionKey()), after);
    }

    @Override
    public int lanes() {
      return 1;
    }

    @Override
    public Set<MessageIdentity> held() {
      return TopicEditor.dispatched(subscription);
    }

    /**
     * A new message is pending for every subscription until its dispatch has tried the selector. So
     * this leaves out the undispatched ones, and needs a moment in which no other is stored.
     */
    @Override
    public Size size() throws IOException {
      String client = subscription.getSubscriptionKey().getClientId();
      String name = subscription.getSubscriptionKey().getSubscriptionName();
      while (true) {
        long last = lastSequence();
        Size unsure = Size.NONE;
        for (Position each : store.undispatched()) {
          Optional<StoredMessage> stored = store.gate().call(open -> open.read(each));
          unsure = unsure.plus(stored.map(Size::of).orElse(Size.NONE));
        }
        Size all =
            new Size(store.getMessageCount(client, name), store.getMessageSize(client, name));
        if ((subscription.getSelector() == null && !subscription.getConsumerInfo().isNoLocal())
            || last == lastSequence()) {
          return all.minus(unsure);
        }
      }
    }

    private long lastSequence() throws IOException {
      return store
          .gate()
          .call(
              open -> open.find(store.storeDestination()).map(it -> it.lastSequence()).orElse(0L));
    }

    @Override
    public boolean hasReadyConsumer() {
      return !subscription.isFull();
    }

    @Override
    public List<StoredMessage> drop(List<StoredMessage> messages, QuotaRule rule) throws Exception {
      synchronized (CursorMembers.pendingLock(subscription)) {
        Set<MessageIdentity> held = held();
        Set<Position> uncounted = Set.copyOf(store.undispatched());
        List<StoredMessage> taken = new ArrayList<>(messages);
        taken.removeIf(
            it -> held.contains(it.identity().orElseThrow()) || uncounted.contains(it.position()));
        taken.removeIf(stillPending(messages).negate());
        if (taken.isEmpty()) {
          return taken;
        }
        try {
          settle(taken, rule);
        } finally {
          taken.removeIf(stillPending(messages));
          TopicEditor.forget(
              topic,
              subscription,
              taken.stream().flatMap(it -> it.identity().stream()).collect(toSet()));
        }
        if (taken.isEmpty()) {
          throw new IOException(
              "The dead-letter queue refuses messages. See the earlier warnings.");
        }
        return taken;
      }
    }

    private Predicate<StoredMessage> stillPending(List<StoredMessage> messages) throws IOException {
      Set<Position> pending = new HashSet<>();
      long last = messages.getLast().position().sequence();
      LaneScan scan = scan(0, messages.getFirst().position().sequence() - 1);
      while (scan.advance(messages.size()) && scan.current().position().sequence() <= last) {
        pending.add(scan.current().position());
      }
      return each -> pending.contains(each.position());
    }

    private void settle(List<StoredMessage> messages, QuotaRule rule) throws IOException {
      try (EditTransaction drops = begin(topic, store, subscription)) {
        for (StoredMessage each : messages) {
          Message message = rule.deadLetters() ? store.toJms(each).orElse(null) : null;
          if (message == null || !deadLetter(rule, topic, message, subscription)) {
            drops.settle(store, each.position().sequence());
          }
        }
        drops.commit(() -> {});
      }
    }
  }

  private static EditTransaction begin(
      BaseDestination source, DestinationStore store, Subscription consumer) {
    Origin origin = Origin.of(source.getActiveMQDestination(), consumer);
    return new EditTransaction(origin, store, source.createConnectionContext(), Route.DIRECT);
  }

  /**
   * Takes the broker's two steps for a dead letter, which the adapter makes one commit. Returns
   * false if there is to be none, as in a dead-letter queue, to which it could come back for ever.
   */
  private static boolean deadLetter(
      QuotaRule rule, BaseDestination source, Message message, Subscription consumer)
      throws IOException {
    DeadLetterStrategy strategy = source.getDeadLetterStrategy();
    ActiveMQDestination name = source.getActiveMQDestination();
    message.setRegionDestination(source);
    if (!rule.deadLetters()
        || strategy == null
        || name.isDLQ()
        || name.equals(strategy.getDeadLetterQueueFor(message, consumer))) {
      return false;
    }
    MessageReference reference =
        new IndirectMessageReference(message) {
          @Override
          public boolean isExpired() {
            return true; // or the redelivery plug-in would send it back
          }
        };
    Exception cause = new ResourceAllocationException("Dropped by the store quota " + rule.name());
    ConnectionContext context = source.createConnectionContext();
    context.getBroker().getRoot().sendToDeadLetterQueue(context, reference, consumer, cause);
    MessageAck ack = new MessageAck(message, MessageAck.STANDARD_ACK_TYPE, 1);
    source.acknowledge(context, consumer, ack, reference);
    return true;
  }
}
