package io.levee.activemq.host;

import java.lang.invoke.VarHandle;
import java.lang.reflect.Method;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.activemq.broker.region.PrefetchSubscription;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.QueueDispatchSelector;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.broker.region.cursors.PendingList;
import org.apache.activemq.broker.region.cursors.QueueDispatchPendingList;

/**
 * The private members of queues and cursors. Only the package {@code queue} may use those of a
 * queue.
 */
public final class CursorMembers {

  static final MemberLookup LOOKUP = new MemberLookup();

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
  private static final VarHandle REDELIVERIES =
      LOOKUP.field(QueueDispatchPendingList.class, "redeliveredWaitingDispatch", PendingList.class);
  private static final Method CURSOR_ADDITIONS =
      LOOKUP.method(Queue.class, "doPendingCursorAdditions");
  private static final VarHandle SIZE = LOOKUP.field(AbstractStoreCursor.class, "size", int.class);
  private static final VarHandle PENDING_LOCK =
      LOOKUP.field(PrefetchSubscription.class, "pendingLock", Object.class);

  private CursorMembers() {}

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

  /** The messages that have left the cursor and are not acknowledged yet. */
  public static PendingList pagedIn(Queue queue) {
    return (PendingList) PAGED_IN.get(queue);
  }

  /** Those of {@link #pagedIn} that wait for a consumer. */
  public static QueueDispatchPendingList undispatched(Queue queue) {
    return (QueueDispatchPendingList) UNDISPATCHED.get(queue);
  }

  /** Those of {@link #undispatched} that the queue dispatches first. */
  public static PendingList redeliveries(QueueDispatchPendingList undispatched) {
    return (PendingList) REDELIVERIES.get(undispatched);
  }

  /** Moves the messages that the store has announced into the queue's cursor, under its locks. */
  public static void updateCursor(Queue queue) throws ReflectiveOperationException {
    CURSOR_ADDITIONS.invoke(queue);
  }

  /** Tells a cursor that {@code count} messages which it has not paged in yet are gone. */
  public static void shrink(AbstractStoreCursor cursor, int count) {
    synchronized (cursor) {
      SIZE.set(cursor, (int) SIZE.get(cursor) - count);
    }
  }

  /** The monitor without which a subscription neither gets nor dispatches a message. */
  public static Object pendingLock(PrefetchSubscription subscription) {
    return PENDING_LOCK.get(subscription);
  }
}
