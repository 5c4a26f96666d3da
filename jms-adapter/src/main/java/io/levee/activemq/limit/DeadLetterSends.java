package io.levee.activemq.limit;

import io.levee.activemq.codec.MessageKey;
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
 * Keeps a message in its place when its dead-letter queue does not take it. The broker sends a copy
 * there, only logs when that fails, and removes the original all the same. On a full disk this
 * store refuses the one and does the other, and the message would be gone.
 *
 * <p>All of that happens on one thread, one message after the other.
 */
public final class DeadLetterSends extends BrokerFilter {

  /** A copy on its way to a dead-letter queue. */
  private static final class Copy {
    private final MessageReference original;
    private boolean refused;

    Copy(MessageReference original) {
      this.original = original;
    }
  }

  private static final ThreadLocal<Copy> UNDER_WAY = new ThreadLocal<>();
  private static final ThreadLocal<MessageKey> STAYS = new ThreadLocal<>();

  public DeadLetterSends(Broker next) {
    super(next);
  }

  /**
   * Whether this thread is sending such a copy. It takes no room for long, and may use the disk
   * reserve.
   */
  public static boolean isUnderWay() {
    return UNDER_WAY.get() != null;
  }

  /** The message that this thread is copying to a dead-letter queue, if any. */
  public static Optional<MessageReference> original() {
    return Optional.ofNullable(UNDER_WAY.get()).map(copy -> copy.original);
  }

  /** Notes that something that this thread needed for its copy was refused. */
  public static void noteRefusal() {
    Copy copy = UNDER_WAY.get();
    if (copy != null) {
      copy.refused = true;
    }
  }

  /**
   * Whether a message stays that is removed right after its copy was refused. What nobody consumes,
   * as an expired message, comes again with the next start of the broker.
   *
   * @throws IOException when a consumer has given it up, which is handed it again then
   */
  public static boolean stays(ActiveMQDestination destination, MessageId id, MessageAck ack)
      throws IOException {
    MessageKey refused = STAYS.get();
    if (refused == null) {
      return false; // a removal would make every acknowledgement allocate the entry again
    }
    STAYS.remove();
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
    STAYS.remove();
    UNDER_WAY.set(copy);
    try {
      return super.sendToDeadLetterQueue(context, message, subscription, reason);
    } finally {
      UNDER_WAY.remove();
      if (copy.refused) {
        STAYS.set(new MessageKey(sourceOf(message), message.getMessageId()));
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
    try {
      super.send(producer, message);
    } catch (Exception e) {
      if (message.isPersistent()) { // and no advisory of it
        noteRefusal();
      }
      throw e;
    }
  }
}
