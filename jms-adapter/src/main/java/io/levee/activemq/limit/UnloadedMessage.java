package io.levee.activemq.limit;

import io.levee.activemq.host.CursorMembers;
import io.levee.activemq.host.GuardedTopic;
import io.levee.activemq.host.PrivateMembers;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.activemq.broker.Connection;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.IndirectMessageReference;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.Message;

/** A message that a durable subscriber has received, and that is now only in the store. */
final class UnloadedMessage extends IndirectMessageReference {

  private final DurableTopicSubscription subscription;
  private final int size;

  private UnloadedMessage(DurableTopicSubscription subscription, Message message) {
    Message header = new ActiveMQMessage();
    header.setMessageId(message.getMessageId());
    header.setDestination(message.getDestination());
    header.setRegionDestination(message.getRegionDestination());
    header.setMemoryUsage(null); // which the line above has set
    header.setPersistent(true);
    header.setPriority(message.getPriority());
    header.setExpiration(message.getExpiration());
    header.setRedeliveryCounter(message.getRedeliveryCounter()); // the redelivery plug-in's retries
    super(header);
    this.subscription = subscription;
    size = message.getSize();
  }

  /** Unloads what the subscriber's socket has taken. Returns the bytes that stay in memory. */
  static long unloadSent(DurableTopicSubscription subscription) {
    boolean keeps = Protocols.keepsDispatched(subscription);
    return PrivateMembers.withDispatched(
        subscription,
        all -> {
          Connection client = subscription.getContext().getConnection();
          int sent = keeps || client == null ? 0 : all.size() - client.getDispatchQueueSize();
          long held = 0;
          for (int i = 0; i < all.size(); i++) {
            if (all.get(i) instanceof IndirectMessageReference each
                && !(each instanceof UnloadedMessage)
                && !each.isAcked() // its transaction has released it, and finds it by identity
                && each.getRegionDestination() instanceof GuardedTopic topic) {
              if (i < sent && !topic.isAdvisoryForConsumed()) { // that needs it after its removal
                all.set(i, new UnloadedMessage(subscription, each.getMessage()));
                each.decrementReferenceCount();
              } else {
                held += each.getSize();
              }
            }
          }
          return held;
        });
  }

  @Override
  public int getSize() {
    return size;
  }

  /** Returns only the header if the store has lost the message to expiry or to an operator. */
  @Override
  public Message getMessage() {
    try {
      Message stored = isReturning() ? null : topic().loadMessage(getMessageId());
      if (stored == null) {
        return super.getMessage();
      }
      stored.setRegionDestination(topic());
      return stored;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The cursor has just got this back. It must page the message in, so that it is counted. */
  @Override
  public int decrementReferenceCount() {
    if (isReturning()) {
      PrivateMembers.persistent(subscription, topic())
          .ifPresent(at -> TopicMemory.giveBack((AbstractStoreCursor) at));
    }
    return 0;
  }

  /** Whether the calling thread is deactivating the subscription. */
  private boolean isReturning() {
    return !isAcked()
        && !subscription.isActive()
        && Thread.holdsLock(CursorMembers.pendingLock(subscription));
  }

  private Topic topic() {
    return (Topic) getRegionDestination();
  }
}
