package io.levee.activemq.queue;

import io.levee.store.Position;
import java.lang.ref.WeakReference;
import org.apache.activemq.broker.region.LockOwner;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;

/**
 * A paged-in message of a {@link LeveeQueue}. Once a stored message has been sent to its consumer,
 * the entry can {@link #unload} it. An acknowledgement needs only the entry, and anything else
 * reads the message again. Thread-safe.
 */
final class QueueEntry implements QueueMessageReference {

  private final LeveeQueue queue;

  /** Rises with each message that the queue pages in. */
  final long number;

  final byte priority;
  private final boolean persistent;
  private final int size;
  private final long expiration;
  private final String group;
  private final int groupSequence;
  private volatile MessageId id;
  private volatile Message message; // null while it is unloaded
  private WeakReference<Message> reread;
  private int redeliveries;
  private int references = 1;
  private ConsumerWindow window; // which counts it
  private LockOwner owner;
  private boolean sent;
  private boolean acked;
  private boolean delivered;
  private boolean dropped;
  private boolean expiryTaken;

  /** Takes over one reference to {@code message}. */
  QueueEntry(LeveeQueue queue, Message message, long number) {
    this.queue = queue;
    this.message = message;
    this.number = number;
    id = message.getMessageId().copy(); // which goes on naming a pending send
    priority = message.getPriority();
    persistent = message.isPersistent();
    size = message.getSize();
    expiration = message.getExpiration();
    group = message.getGroupID();
    groupSequence = message.getGroupSequence();
    redeliveries = message.getRedeliveryCounter();
  }

  /** Counts the message against the consumer that gets it. False if the store has lost it. */
  boolean assignTo(ConsumerWindow consumer) {
    Message found = find();
    synchronized (this) {
      if (found == null || dropped) {
        return false;
      }
      if (message == null) {
        message = found;
        found.incrementReferenceCount();
      }
      leaveWindow();
      sent = false;
      window = consumer;
      consumer.add(size);
      return true;
    }
  }

  /** Returns whether the broker now needs the message only if {@code consumer} gives it up. */
  synchronized boolean sentTo(Subscription consumer) {
    if (window != null && window.consumer.equals(consumer) && !window.keepsUntilAck) {
      leaveWindow();
      sent = true;
    }
    return sent;
  }

  private void leaveWindow() {
    if (window != null) {
      window.remove(size);
      window = null;
    }
  }

  /** Frees the memory of a sent message. Returns false if that has to wait until it is stored. */
  boolean unload() {
    Message freed;
    synchronized (this) {
      if (!sent || references == 0 || message == null) {
        return true;
      }
      if (!(message.getMessageId().getEntryLocator() instanceof Position)) {
        return false;
      }
      freed = message;
      id = freed.getMessageId();
      redeliveries = freed.getRedeliveryCounter();
      message = null;
    }
    freed.decrementReferenceCount();
    return true;
  }

  boolean isLoaded() {
    return message != null;
  }

  /** Its sequence in the store, or 0 if it has none yet. */
  long sequence() {
    Message loaded = message;
    return (loaded == null ? id : loaded.getMessageId()).getEntryLocator() instanceof Position at
        ? at.sequence()
        : 0;
  }

  /** Returns a message without content if it is unloaded and the store no longer has it. */
  @Override
  public Message getMessage() {
    Message found = find();
    return found == null ? queue.standIn(id) : found;
  }

  /** A copy that is read again is not counted, and lasts while a caller has it. */
  private Message find() {
    Message found = message;
    if (found != null) {
      return found;
    }
    synchronized (this) {
      found = reread == null ? null : reread.get();
    }
    found = found == null ? queue.reread((Position) id.getEntryLocator()) : found;
    if (found != null) {
      synchronized (this) {
        found.setRedeliveryCounter(redeliveries);
        found.getMessageId().setBrokerSequenceId(id.getBrokerSequenceId());
        reread = new WeakReference<>(found);
      }
    }
    return found;
  }

  @Override
  public Message getMessageHardRef() {
    return message;
  }

  @Override
  public MessageId getMessageId() {
    return id;
  }

  @Override
  public Message.MessageDestination getRegionDestination() {
    return queue;
  }

  @Override
  public synchronized int getRedeliveryCounter() {
    return message == null ? redeliveries : message.getRedeliveryCounter();
  }

  @Override
  public synchronized void incrementRedeliveryCounter() {
    redeliveries++;
    if (message != null) {
      message.incrementRedeliveryCounter();
    }
  }

  @Override
  public synchronized int getReferenceCount() {
    return references;
  }

  /** All references to the entry share one to its message, so that it can be unloaded at once. */
  @Override
  public synchronized int incrementReferenceCount() {
    if (references++ == 0 && message != null) {
      message.incrementReferenceCount();
    }
    return references;
  }

  @Override
  public synchronized int decrementReferenceCount() {
    if (references > 0 && --references == 0 && message != null) {
      message.decrementReferenceCount();
    }
    return references;
  }

  @Override
  public void drop() {
    dropIfLive();
  }

  @Override
  public synchronized boolean dropIfLive() {
    if (dropped) {
      return false;
    }
    dropped = true;
    owner = null;
    leaveWindow();
    decrementReferenceCount();
    return true;
  }

  @Override
  public synchronized boolean isDropped() {
    return dropped;
  }

  @Override
  public synchronized boolean lock(LockOwner consumer) {
    boolean free = !dropped && owner == null;
    owner = free ? consumer : owner;
    return free;
  }

  @Override
  public synchronized boolean unlock() {
    boolean locked = owner != null;
    owner = null;
    sent = false;
    return locked;
  }

  @Override
  public synchronized LockOwner getLockOwner() {
    return owner;
  }

  @Override
  public synchronized boolean isAcked() {
    return acked;
  }

  @Override
  public synchronized void setAcked(boolean acked) {
    this.acked = acked;
  }

  @SuppressWarnings("MissingOverride") // ActiveMQ 6.1 lacks it
  public synchronized boolean isDelivered() {
    return delivered;
  }

  @SuppressWarnings("MissingOverride") // ActiveMQ 6.1 lacks it
  public synchronized void setDelivered(boolean delivered) {
    this.delivered = delivered;
  }

  @Override
  public synchronized boolean canProcessAsExpired() {
    boolean first = !expiryTaken;
    expiryTaken = true;
    return first;
  }

  synchronized void allowExpiry() {
    expiryTaken = false;
  }

  @Override
  public boolean isExpired() {
    return getExpiration() > 0 && System.currentTimeMillis() > getExpiration();
  }

  @Override
  public long getExpiration() {
    Message loaded = message;
    return loaded == null ? expiration : loaded.getExpiration();
  }

  @Override
  public boolean isPersistent() {
    return persistent;
  }

  @Override
  public int getSize() {
    return size;
  }

  @Override
  public String getGroupID() {
    return group;
  }

  @Override
  public int getGroupSequence() {
    return groupSequence;
  }

  @Override
  public ConsumerId getTargetConsumerId() {
    return getMessage().getTargetConsumerId();
  }

  @Override
  public boolean isAdvisory() {
    return getMessage().isAdvisory();
  }

  @Override
  public String toString() {
    return "Message " + id;
  }
}
