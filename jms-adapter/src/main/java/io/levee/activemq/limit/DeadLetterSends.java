package io.levee.activemq.limit;

import io.levee.activemq.schema.codec.MessageKey;
import java.io.IOException;
import java.util.Optional;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;

/**
 * Keeps a message in its destination if the dead-letter queue refuses it. The broker sends a copy
 * to that queue, only logs a failure, and removes the original anyway. On a full disk the store
 * refuses the send but accepts the removal, so the message would be lost.
 *
 * <p>The send and the removal run on the same thread, one message at a time.
 */
public final class DeadLetterSends extends BrokerFilter {

  /** A send to a dead-letter queue that is in progress. */
  private static final class Copy {
    private final MessageReference original;
    private boolean refused;

    Copy(MessageReference original) {
      this.original = original;
    }
  }

  private static final ThreadLocal<Copy> CURRENT_COPY = new ThreadLocal<>();
  private static final ThreadLocal<MessageKey> LAST_REFUSED = new ThreadLocal<>();

  public DeadLetterSends(Broker next) {
    super(next);
  }

  /**
   * Whether this thread is sending to a dead-letter queue. The copy may use the disk reserve,
   * because it needs extra space only until the original is removed.
   */
  public static boolean isUnderWay() {
    return CURRENT_COPY.get() != null;
  }

  /** The message that this thread is copying to a dead-letter queue, if any. */
  public static Optional<MessageReference> original() {
    return Optional.ofNullable(CURRENT_COPY.get()).map(copy -> copy.original);
  }

  /** Records that this thread's dead-letter send, or a step that it depends on, was refused. */
  public static void noteRefusal() {
    Copy copy = CURRENT_COPY.get();
    if (copy != null) {
      copy.refused = true;
    }
  }

  /**
   * Returns true if the removal of this message must be skipped, because its dead-letter copy was
   * just refused. A message that the broker itself removes, as at expiry, reappears when the broker
   * restarts.
   *
   * @throws IOException if a consumer rejected the message, so that it is redelivered
   */
  public static boolean stays(ActiveMQDestination destination, MessageId id, MessageAck ack)
      throws IOException {
    MessageKey refused = LAST_REFUSED.get();
    if (refused == null) {
      return false; // remove() here would reallocate the thread-local entry on every ack
    }
    LAST_REFUSED.remove();
    boolean stays = new MessageKey(destination, id).equals(refused);
    if (stays && ack != null && ack.getConsumerId() != null) {
      throw new IOException(
          id + " was not removed because its dead-letter queue refused it. See the broker's log.");
    }
    return stays;
  }

  @Override
  public boolean sendToDeadLetterQueue(
      ConnectionContext context,
      MessageReference message,
      Subscription subscription,
      Throwable reason) {
    Copy copy = new Copy(message);
    LAST_REFUSED.remove();
    CURRENT_COPY.set(copy);
    try {
      return super.sendToDeadLetterQueue(context, message, subscription, reason);
    } finally {
      CURRENT_COPY.remove();
      if (copy.refused) {
        LAST_REFUSED.set(new MessageKey(sourceOf(message), message.getMessageId()));
      }
    }
  }

  /** A message that a virtual topic put into a queue may still name the topic. */
  private static ActiveMQDestination sourceOf(MessageReference message) {
    return message.getRegionDestination() instanceof Destination region
        ? region.getActiveMQDestination()
        : message.getMessage().getDestination();
  }

  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    if (!isUnderWay()) {
      super.send(producer, message);
      return;
    }
    try (InternalSend send = InternalSend.begin()) {
      super.send(send.follow(producer), message);
    } catch (Exception e) {
      if (message.isPersistent()) { // a failed advisory does not count
        noteRefusal();
      }
      throw e;
    }
  }
}
