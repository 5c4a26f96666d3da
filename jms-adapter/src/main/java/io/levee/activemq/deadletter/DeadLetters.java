package io.levee.activemq.deadletter;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.destination.DeadLetterSends;
import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.limit.InternalSend;
import io.levee.activemq.queue.LeveeQueue;
import io.levee.activemq.schema.JmsMessages;
import io.levee.activemq.schema.Origin;
import io.levee.store.Bytes;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.virtual.VirtualTopicInterceptor;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.slf4j.Logger;

/**
 * Replaces a message that the broker gives up by its dead letter, in one commit that it shares with
 * the destination's other {@code DroppedMessages}. It runs above the plug-ins, which may send
 * something else instead, or nothing.
 */
public final class DeadLetters {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

  private final Broker next;
  private final RefusedDeadLetters refused;

  /** The copies in durable subscriptions whose dead letters are not committed yet. */
  private final Set<StoredOriginal.Pending> beingReplaced = ConcurrentHashMap.newKeySet();

  public DeadLetters(Broker next) {
    this.next = next;
    refused = new RefusedDeadLetters(next);
  }

  public void start() {
    next.getScheduler().executePeriodically(refused, RefusedDeadLetters.PERIOD_MILLIS);
  }

  public void stop() {
    refused.stop();
  }

  /** Whether the broker gives up a copy that a queue or a durable subscription has held. */
  static boolean isHeldCopy(MessageReference message, Subscription consumer) {
    return message.getRegionDestination() instanceof Destination region
        && (region.getActiveMQDestination().isQueue()
            ? message instanceof QueueMessageReference
            : consumer instanceof DurableTopicSubscription);
  }

  public boolean replace(
      ConnectionContext context, MessageReference message, Subscription consumer, Throwable cause) {
    Predicate<DeadLetterSends> send =
        sends ->
            InternalSend.because(
                new DeadLetter(message, consumer, sends, null),
                () -> next.sendToDeadLetterQueue(context, message, consumer, cause));
    if (message.isDropped() && message.getRegionDestination() instanceof LeveeQueue) {
      return false; // it has met its fate while a consumer still had it
    }
    DestinationStore source = DestinationStore.of(message);
    try {
      if (source != null && isHeldCopy(message, consumer)) {
        Optional<Position> position = source.locate(message.getMessageId());
        if (position.isPresent()) {
          return replace(source, position.get(), message, consumer, cause, send);
        }
      } else if (consumer == null && message.isExpired() && hasOtherCopies(source, message)) {
        return false;
      }
    } catch (IOException e) { // the removal needs the same store
      LOG.warn("Cannot dead-letter {} of {}", message.getMessageId(), source.getDestination(), e);
      return false;
    }
    return send.test(new DeadLetterSends(null));
  }

  private boolean replace(
      DestinationStore source,
      Position position,
      MessageReference message,
      Subscription consumer,
      Throwable cause,
      Predicate<DeadLetterSends> send) {
    MessageId id = message.getMessageId();
    Optional<Bytes> subscription = Origin.of(source.getDestination(), consumer).subscription();
    Consumer<Throwable> retry = why -> refused.add(source, position, message, consumer, cause, why);
    StoredOriginal original = new StoredOriginal(source, id, position, subscription, retry);
    DeadLetterSends sends = new DeadLetterSends(original);
    boolean sent = false;
    try {
      if (!original.claim(beingReplaced)) {
        sends.ended(null);
      } else if (original.isSettled()) {
        sends.ended(null);
        // A subscription can also reject what it was given from a recovery policy or a log.
        sent = !message.isExpired() && send.test(sends);
      } else {
        sent = send.test(sends);
        if (sends.isOpen() && sends.isEmpty()) { // discarded on purpose
          sends.ended(null);
          return sent;
        } else if (sends.isOpen()) {
          source.acks().replace(sends);
        }
      }
    } catch (IOException e) {
      LOG.warn("Cannot dead-letter {}, so it stays in {}", id, source.getDestination(), e);
      sends.ended(e);
    } catch (RuntimeException | Error e) { // the broker does not get to its removal
      sends.ended(e);
      throw e;
    }
    sends.expectRemoval();
    return sent;
  }

  /**
   * Whether other copies stand for a message that expired before its dispatch. It is stored all the
   * same if it is a resend, or from a topic's slow transaction. A virtual topic has forwarded it.
   */
  private boolean hasOtherCopies(DestinationStore source, MessageReference message)
      throws IOException {
    if (message.getRegionDestination() instanceof Topic topic && onlyForwards(topic)) {
      return true;
    }
    MessageIdentity identity = JmsMessages.identity(message.getMessageId());
    return source != null
        && !source.isRemoved()
        && source
            .gate()
            .call(store -> store.locate(source.storeDestination(), identity))
            .isPresent();
  }

  private boolean onlyForwards(Topic topic) {
    ActiveMQDestination name = topic.getActiveMQDestination();
    return topic.getDurableTopicSubs().isEmpty()
        && next.getDestinationMap(name).get(name) instanceof DestinationFilter filter
        && filter.getAdaptor(VirtualTopicInterceptor.class) != null;
  }

  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    if (!InternalSend.isGivingUp()) {
      next.send(producer, message);
      return;
    }
    try (InternalSend send = InternalSend.begin()) {
      next.send(send.follow(producer), message);
    }
  }
}
