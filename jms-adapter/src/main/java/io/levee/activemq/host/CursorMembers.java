package io.levee.activemq.host;

import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.PrefetchSubscription;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.QueueDispatchSelector;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.broker.region.cursors.PendingList;
import org.apache.activemq.broker.region.cursors.StoreQueueCursor;
import org.apache.activemq.command.MessageId;

/**
 * The private members of queues and cursors that edits, the lookahead and a reopened store use.
 * ActiveMQ's own operations reach only the messages that fit into memory.
 */
public final class CursorMembers {

  private static final MemberLookup LOOKUP = new MemberLookup();

  private static final VarHandle DISPATCH_LOCK =
      LOOKUP.field(Queue.class, "pagedInPendingDispatchLock", ReentrantReadWriteLock.class);
  private static final VarHandle CURSOR_LOCK =
      LOOKUP.field(Queue.class, "messagesLock", ReentrantReadWriteLock.class);
  private static final VarHandle PAGED_IN_LOCK =
      LOOKUP.field(Queue.class, "pagedInMessagesLock", ReentrantReadWriteLock.class);
  private static final VarHandle PAGED_IN = LOOKUP.field(Queue.class, "pagedInMessages");
  private static final VarHandle UNDISPATCHED = LOOKUP.field(Queue.class, "dispatchPendingList");
  private static final VarHandle SEND_LOCK = LOOKUP.field(Queue.class, "sendLock", Lock.class);
  private static final VarHandle SELECTOR =
      LOOKUP.field(Queue.class, "dispatchSelector", QueueDispatchSelector.class);
  private static final VarHandle PENDING_COUNT =
      LOOKUP.field(StoreQueueCursor.class, "pendingCount", int.class);
  private static final VarHandle RESET_NEEDED =
      LOOKUP.field(Queue.class, "resetNeeded", boolean.class);
  private static final VarHandle LAST_CACHED =
      LOOKUP.field(AbstractStoreCursor.class, "lastCachedIds", MessageId[].class);
  private static final VarHandle SIZE = LOOKUP.field(AbstractStoreCursor.class, "size", int.class);
  private static final VarHandle PENDING_LOCK =
      LOOKUP.field(PrefetchSubscription.class, "pendingLock", Object.class);

  private CursorMembers() {}

  /** Throws unless the ActiveMQ on the class path has every member. */
  public static void requireAll() throws IOException {
    LOOKUP.requireAll();
  }

  /** Guards {@link #undispatched}. The queue takes it first. */
  public static Lock dispatchLock(Queue queue) {
    return ((ReentrantReadWriteLock) DISPATCH_LOCK.get(queue)).writeLock();
  }

  /** Guards the queue's cursor. */
  public static Lock cursorLock(Queue queue) {
    return ((ReentrantReadWriteLock) CURSOR_LOCK.get(queue)).writeLock();
  }

  /** Guards {@link #pagedIn}. The queue takes it last. */
  public static Lock pagedInLock(Queue queue) {
    return ((ReentrantReadWriteLock) PAGED_IN_LOCK.get(queue)).writeLock();
  }

  /** Held during a purge, and while a send enters the cursor. It precedes the other locks. */
  public static ReentrantLock sendLock(Queue queue) {
    return (ReentrantLock) SEND_LOCK.get(queue);
  }

  /** Returns null if the queue has none. The result is current under {@link #dispatchLock}. */
  public static Subscription exclusiveConsumer(Queue queue) {
    return ((QueueDispatchSelector) SELECTOR.get(queue)).getExclusiveConsumer();
  }

  /** Sets a cursor's size to that of its two parts. Its own {@code reset()} would page in. */
  public static void recount(StoreQueueCursor cursor) {
    synchronized (cursor) {
      PENDING_COUNT.set(cursor, cursor.getPersistent().size() + cursor.getNonPersistent().size());
    }
  }

  /** The messages that have left the cursor and are not acknowledged yet. */
  public static PendingList pagedIn(Queue queue) {
    return (PendingList) PAGED_IN.get(queue);
  }

  /** Those of {@link #pagedIn} that wait for a consumer. */
  public static PendingList undispatched(Queue queue) {
    return (PendingList) UNDISPATCHED.get(queue);
  }

  /** Removes a message from a cursor's memory, and passes the cursor's reference to the caller. */
  public static Optional<MessageReference> takeBuffered(AbstractStoreCursor cursor, MessageId id) {
    synchronized (cursor) {
      MessageReference message = PrivateMembers.buffered(cursor).get(id);
      if (message != null) {
        PrivateMembers.buffered(cursor).remove(message);
        shrink(cursor, 1);
      }
      return Optional.ofNullable(message);
    }
  }

  /** Tells a cursor that {@code count} messages which it has not paged in yet are gone. */
  public static void shrink(AbstractStoreCursor cursor, int count) {
    synchronized (cursor) {
      SIZE.set(cursor, (int) SIZE.get(cursor) - count);
    }
  }

  /**
   * Cancels the rewind of the cursor that follows a failed send. The queue would read its paged-in
   * messages again, and delete as duplicates those that its audit has forgotten.
   */
  public static void cancelRewind(Queue queue) {
    RESET_NEEDED.setVolatile(queue, false);
  }

  /** Makes a cursor page on after its last cached message. The caller holds its monitor. */
  public static void disableCache(AbstractStoreCursor cursor) {
    cursor.rebase();
    cursor.setCacheEnabled(false);
    Arrays.fill((MessageId[]) LAST_CACHED.get(cursor), null); // or a later rebase would rewind
  }

  /** The monitor without which a subscription neither gets nor dispatches a message. */
  public static Object pendingLock(PrefetchSubscription subscription) {
    return PENDING_LOCK.get(subscription);
  }
}
