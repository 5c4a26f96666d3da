package io.levee.activemq.lookahead;

import io.levee.activemq.destination.QueueCursor;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.destination.Shortcut;
import io.levee.activemq.host.CursorMembers;
import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.limit.BudgetedCursor;
import io.levee.store.Position;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import org.apache.activemq.broker.region.IndirectMessageReference;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.PrefetchSubscription;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.broker.region.cursors.PendingList;
import org.apache.activemq.broker.region.cursors.QueueDispatchPendingList;
import org.apache.activemq.broker.region.cursors.StoreQueueCursor;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.usage.MemoryUsage;

/**
 * Pages in single messages from the middle of a queue, which are in the cursor's memory or only in
 * the store. If the cursor has no space, at least as many bytes of waiting messages go back to the
 * store. If that is not enough, only a consumer that {@link #mayPassMark} gets its message.
 */
final class Backlog {

  /** The result of {@link #take}. */
  sealed interface Result {}

  /** The message is paged in, and the caller must dispatch it. */
  record Taken(QueueMessageReference message) implements Result {}

  /** Why a message was not taken. */
  enum Missed implements Result {
    /** It has left the backlog. */
    GONE,
    /** It cannot be paged in now, and later messages must wait for it. */
    NOT_YET
  }

  /** Leaves room for producers, which ActiveMQ blocks at 100 %. */
  private static final int MAX_PERCENT = 90;

  /** The part of the queue's limit that a consumer may hold above the cursor's mark. */
  private static final int BATCH_PERCENT = 20;

  private final Queue queue;
  private final QueueStoreAdapter store;
  private final QueueCursor cursor;
  private final StoreQueueCursor both;
  private final AbstractStoreCursor stored;

  Backlog(Queue queue, QueueStoreAdapter store, StoreQueueCursor both) {
    this.queue = queue;
    this.store = store;
    this.cursor = store.cursor();
    this.both = both;
    this.stored = (AbstractStoreCursor) both.getPersistent();
  }

  /**
   * The caller holds the queue's dispatch lock.
   *
   * @param bytes the memory that the message needs
   * @param epoch the cursor's {@link QueueCursor#epoch} before {@code entry} was read
   */
  Result take(StoredMessage entry, MessageId id, long bytes, long epoch, Subscription consumer)
      throws IOException {
    Position at = entry.position();
    // An acknowledgement takes the consumer's lock before the cursor's.
    boolean mayPassMark = !stored.hasSpace() && mayPassMark(queue, consumer);
    Lock lock = CursorMembers.cursorLock(queue);
    lock.lock();
    try {
      if (!store.isInCursor(at) || cursor.epoch().orElse(-1) != epoch) {
        return Missed.NOT_YET;
      }
      if (isPagedIn(id)) {
        return Missed.GONE;
      }
      Optional<MessageReference> buffered = CursorMembers.takeBuffered(stored, id);
      if (buffered.isEmpty()) {
        return takeUnpaged(entry, bytes, mayPassMark);
      }
      cursor.takeAhead(at);
      CursorMembers.recount(both);
      return pageIn(buffered.get().getMessage());
    } finally {
      lock.unlock();
    }
  }

  private Result takeUnpaged(StoredMessage entry, long bytes, boolean mayPassMark)
      throws IOException {
    Position at = entry.position();
    boolean cached = stored.isCacheEnabled();
    if (!cursor.owes(at, cached) || store.acks().awaitsLetter(at)) {
      return Missed.GONE;
    }
    try (var memory = store.reservation(entry, stored)) {
      // With the cache on, new messages would overtake the evicted ones.
      boolean hasRoom =
          (stored.hasSpace() && memory.tryAcquire())
              || (!cached && evict(bytes))
              || (mayPassMark && memory.tryAcquire());
      if (!hasRoom) {
        return Missed.NOT_YET;
      }
      Message message = store.toJms(entry).orElse(null);
      if (message == null) {
        return Missed.GONE;
      }
      memory.usedBy(message);
      return takeRead(message, at);
    }
  }

  /**
   * Whether {@code consumer} may be unable to make room itself: it has nothing to acknowledge, or
   * may wait for the rest of a batch while other consumers' messages fill the memory.
   */
  static boolean mayPassMark(Queue queue, Subscription consumer) {
    if (consumer.getDispatchedQueueSize() == 0) {
      return true;
    }
    ConsumerInfo info = consumer.getConsumerInfo();
    MemoryUsage usage = queue.getMemoryUsage();
    return (info.getSelector() != null
            || info.getAssignedGroupCount(queue.getActiveMQDestination()) > 0)
        && usage.getPercentUsage() < MAX_PERCENT
        && (usage.getParent() == null || usage.getParent().getPercentUsage() < MAX_PERCENT)
        && heldBytes(consumer) < usage.getLimit() / 100 * BATCH_PERCENT;
  }

  /**
   * ActiveMQ's own figure lacks the messages that still wait for the consumer's socket. Those are
   * within the last prefetch, so a large transaction is not summed again for each message.
   */
  private static long heldBytes(Subscription consumer) {
    long newest =
        PrivateMembers.withDispatched(
            (PrefetchSubscription) consumer,
            held ->
                held.reversed().stream()
                    .limit(Math.max(1, consumer.getPrefetchSize()))
                    .mapToLong(MessageReference::getSize)
                    .sum());
    return Math.max(newest, consumer.getInFlightMessageSize());
  }

  /** Pages in a new message that the cursor will never get. See {@link Shortcut#dispatch}. */
  Optional<Taken> takeNew(
      Message message, CompletableFuture<Position> position, Shortcut.Acceptance send)
      throws IOException {
    Lock lock = CursorMembers.cursorLock(queue);
    lock.lock();
    try {
      if (!(both instanceof BudgetedCursor budgeted)
          || !stored.hasSpace()
          || (position.isDone() && !store.awaitsCursor(position.join()))
          || !stored.recordUniqueId(message.getMessageId())) {
        return Optional.empty();
      }
      var _ = position.thenAccept(cursor::bypass);
      if (!accept(send, message)) {
        return Optional.empty();
      }
      budgeted.leaveOut(message);
      message.incrementReferenceCount();
      return Optional.of(pageIn(message));
    } finally {
      lock.unlock();
    }
  }

  private boolean accept(Shortcut.Acceptance send, Message message) throws IOException {
    boolean accepted = false;
    try {
      accepted = send.accept();
      return accepted;
    } finally {
      if (!accepted) { // or the audit would drop the producer's next attempt
        stored.rollback(message.getMessageId());
      }
    }
  }

  private Result takeRead(Message message, Position at) {
    message.setRegionDestination(queue);
    store.markHandedOut(message);
    boolean unique = stored.recordUniqueId(message.getMessageId());
    if (!unique && message.isRecievedByDFBridge()) { // a rewound cursor has had it before
      return Missed.GONE;
    }
    cursor.takeAhead(at);
    CursorMembers.shrink(stored, 1);
    CursorMembers.recount(both);
    if (!unique) { // it was resent after the original was consumed
      queue.duplicateFromStore(message, null);
      queue.getDestinationStatistics().getMessages().decrement();
      return Missed.GONE;
    }
    message.incrementReferenceCount();
    return pageIn(message);
  }

  private Taken pageIn(Message message) {
    QueueMessageReference reference = new IndirectMessageReference(message);
    Lock lock = CursorMembers.pagedInLock(queue);
    lock.lock();
    try {
      CursorMembers.pagedIn(queue).addMessageLast(reference);
    } finally {
      lock.unlock();
    }
    return new Taken(reference);
  }

  private boolean isPagedIn(MessageId id) {
    Lock lock = CursorMembers.pagedInLock(queue);
    lock.lock();
    try {
      return CursorMembers.pagedIn(queue).get(id) != null;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Frees at least {@code bytes}, or returns false. The queue pages evicted messages in after those
   * that it has kept, so all of the cursor's go, and then the last ones of the page.
   */
  private boolean evict(long bytes) throws IOException {
    List<MessageReference> buffered;
    synchronized (stored) {
      buffered = List.copyOf(PrivateMembers.buffered(stored).values());
    }
    long missing = bytes - buffered.stream().mapToLong(MessageReference::getSize).sum();
    PendingList page = CursorMembers.undispatched(queue);
    PendingList redeliveries = PrivateMembers.redeliveries((QueueDispatchPendingList) page);
    List<MessageReference> paged = new ArrayList<>();
    for (MessageReference each : List.copyOf(page.values()).reversed()) {
      // The store lacks a redelivery's counter, and the expiry scan may be removing a message.
      if (missing > 0
          && each.isPersistent()
          && !redeliveries.contains(each)
          && !each.isExpired()
          && !each.isDropped()) {
        paged.add(each);
        missing -= each.getSize();
      }
    }
    if (missing > 0 || !evictPaged(paged)) {
      return false;
    }
    for (MessageReference each : buffered) {
      Optional<Position> at = store.locate(each.getMessageId());
      if (at.isPresent() && CursorMembers.takeBuffered(stored, each.getMessageId()).isPresent()) {
        each.decrementReferenceCount();
        giveBack(each, at.get());
      }
    }
    return true;
  }

  private boolean evictPaged(List<MessageReference> messages) throws IOException {
    if (messages.isEmpty()) {
      return true;
    }
    // A purge holds this lock while it works on a copy of the page.
    Lock purges = CursorMembers.sendLock(queue);
    if (!purges.tryLock()) {
      return false;
    }
    try {
      for (MessageReference each : messages) {
        Optional<Position> at = store.locate(each.getMessage().getMessageId());
        if (at.isPresent() && ((QueueMessageReference) each).dropIfLive()) {
          pageOut(each);
          giveBack(each, at.get());
        }
      }
      return true;
    } finally {
      purges.unlock();
    }
  }

  private void pageOut(MessageReference message) {
    CursorMembers.undispatched(queue).remove(message);
    Lock lock = CursorMembers.pagedInLock(queue);
    lock.lock();
    try {
      CursorMembers.pagedIn(queue).remove(message);
    } finally {
      lock.unlock();
    }
  }

  private void giveBack(MessageReference message, Position at) {
    stored.rollback(message.getMessageId());
    CursorMembers.shrink(stored, -1);
    CursorMembers.recount(both);
    cursor.evicted(at);
  }
}
