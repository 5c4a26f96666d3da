package io.levee.activemq.admin;

import static java.util.stream.Collectors.partitioningBy;

import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.host.CursorMembers;
import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.schema.JmsMessages;
import io.levee.store.Position;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.activemq.broker.region.IndirectMessageReference;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.cursors.AbstractPendingMessageCursor;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.broker.region.cursors.PendingList;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;
import org.apache.activemq.broker.region.cursors.QueueDispatchPendingList;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;

/**
 * Keeps stored messages of a running queue from its consumers while an edit commits. A message
 * waits for a consumer, is in the cursor's memory, or has not been paged in. No lock of the queue
 * is held between {@link #take} and {@link #end}, so the edit can send to any destination.
 */
final class QueueClaims {

  private final Queue queue;
  private final QueueStoreAdapter store;
  private final PendingMessageCursor cursor;

  /** The queue's own reference to each message, or null if it was not paged in. */
  private final Map<MessageId, QueueMessageReference> claims = new HashMap<>();

  /** The claimed messages that waited in the page, with true for a closed consumer's. */
  private final Map<MessageId, Boolean> fromPage = new HashMap<>();

  QueueClaims(Queue queue, QueueStoreAdapter store) {
    this.queue = queue;
    this.store = store;
    this.cursor = PrivateMembers.persistent(queue.getMessages());
  }

  /**
   * Claims those of {@code messages} that no consumer has.
   *
   * @param part where {@link CursorScan#find} has found them, if it has. In a VM or file cursor,
   *     the first one that has moved on ends the claims.
   */
  void take(List<Message> messages, Optional<PendingMessageCursor> part)
      throws ReflectiveOperationException {
    Map<MessageId, Message> wanted = new LinkedHashMap<>();
    messages.stream()
        .filter(message -> !has(message))
        .forEach(message -> wanted.put(message.getMessageId(), message));
    if (wanted.isEmpty()) {
      return;
    }
    PrivateMembers.updateCursor(queue);
    locked(() -> {
      recount(); // after a reset, this is what makes the store's cursor current
      locked(CursorMembers.pagedInLock(queue), () -> takePagedIn(wanted));
      if (part.isEmpty() || part.get() instanceof AbstractStoreCursor) {
        takeFrom(part.orElse(cursor), wanted);
      } else {
        takeFound(part.get(), wanted);
      }
      takeUnpaged(wanted);
      // The message can come back as soon as the edit commits, and is no duplicate then.
      claims.keySet().forEach(queue.getMessages()::rollback);
      recount();
    });
  }

  boolean has(Message message) {
    return claims.containsKey(message.getMessageId());
  }

  private void takePagedIn(Map<MessageId, Message> wanted) {
    PendingList pagedIn = CursorMembers.pagedIn(queue);
    for (MessageId id : List.copyOf(wanted.keySet())) {
      if (pagedIn.get(id) instanceof QueueMessageReference reference) {
        wanted.remove(id);
        boolean redelivery = PrivateMembers.redeliveries(page()).contains(reference);
        if (!reference.isAcked() && !reference.isDropped() && page().remove(reference) != null) {
          pagedIn.remove(reference);
          claims.put(id, reference);
          fromPage.put(id, redelivery);
        }
      }
    }
  }

  private QueueDispatchPendingList page() {
    return (QueueDispatchPendingList) CursorMembers.undispatched(queue);
  }

  private void takeFrom(PendingMessageCursor part, Map<MessageId, Message> wanted) {
    if (part instanceof AbstractStoreCursor paging) {
      for (MessageId id : List.copyOf(wanted.keySet())) {
        CursorMembers.takeBuffered(paging, id).ifPresent(own -> claim(own, wanted));
      }
    } else {
      CursorScan.take(part, message -> wanted.containsKey(message.getMessageId()), wanted.size())
          .values()
          .forEach(own -> claim(own, wanted));
    }
  }

  private void takeFound(PendingMessageCursor part, Map<MessageId, Message> wanted) {
    for (Message message : List.copyOf(wanted.values())) {
      if (!CursorScan.remove(part, message)) {
        return;
      }
      claim(message, wanted);
    }
  }

  private void claim(MessageReference own, Map<MessageId, Message> wanted) {
    wanted.remove(own.getMessageId());
    claims.put(own.getMessageId(), new IndirectMessageReference(own.getMessage()));
  }

  private void takeUnpaged(Map<MessageId, Message> wanted) {
    if (cursor instanceof AbstractStoreCursor paging) {
      boolean cached = paging.isCacheEnabled();
      int before = claims.size();
      for (Message message : wanted.values()) {
        if (message.getMessageId().getEntryLocator() instanceof Position at
            && message.isPersistent()
            && store.claimUnpaged(at, cached)) {
          claims.put(message.getMessageId(), null);
        }
      }
      CursorMembers.shrink(paging, claims.size() - before);
    }
  }

  static Position position(Message stored) {
    return (Position) stored.getMessageId().getEntryLocator();
  }

  private void recount() {
    try {
      queue
          .getMessages()
          .setMaxBatchSize(1); // a reset pages in, and each dispatch sets its own size
      queue.getMessages().reset();
    } finally {
      queue.getMessages().release();
    }
  }

  /** Ends the claim on a message that the store no longer has. */
  void removed(Message message) {
    QueueMessageReference reference = claims.remove(message.getMessageId());
    fromPage.remove(message.getMessageId());
    if (reference == null) {
      store.endClaim(position(message), false);
    }
    if (reference == null || reference.dropIfLive()) { // or it has expired meanwhile
      countRemoval();
    }
  }

  private void countRemoval() {
    queue.getDestinationStatistics().getDequeues().increment();
    queue.getDestinationStatistics().getMessages().decrement();
  }

  boolean isPagedIn(Message message) {
    return pagedIn(queue, message.getMessageId()) != null;
  }

  /** The consumer to which the queue has dispatched the message, if any. */
  Optional<Subscription> consumer(Message message) {
    QueueMessageReference reference = pagedIn(queue, message.getMessageId());
    return reference != null && reference.getLockOwner() instanceof Subscription consumer
        ? Optional.of(consumer)
        : Optional.empty();
  }

  /** Pauses the queue, and waits for a dispatch that is under way. */
  void pauseDispatch() {
    locked(queue::pauseDispatch);
  }

  /** Returns null unless the queue has paged the message in. */
  static QueueMessageReference pagedIn(Queue queue, MessageId id) {
    Lock lock = CursorMembers.pagedInLock(queue);
    lock.lock();
    try {
      return (QueueMessageReference) CursorMembers.pagedIn(queue).get(id);
    } finally {
      lock.unlock();
    }
  }

  /** Drops an unclaimed message that the store no longer has. False if its consumer was first. */
  boolean dropDispatched(Message message) {
    QueueMessageReference reference = pagedIn(queue, message.getMessageId());
    if (reference == null || !reference.dropIfLive()) {
      return false;
    }
    countRemoval();
    locked(() -> {
      page().remove(reference); // its consumer may have closed
      locked(
          CursorMembers.pagedInLock(queue), () -> CursorMembers.pagedIn(queue).remove(reference));
      cursor.rollback(message.getMessageId());
    });
    queue.wakeup();
    return true;
  }

  /** Gives the queue those of {@code messages} back that are still claimed. */
  void end(List<Message> messages) {
    List<QueueMessageReference> references = new ArrayList<>();
    int unpaged = 0;
    boolean returns = messages.stream().anyMatch(this::has);
    for (Message message : messages) {
      if (has(message)) {
        QueueMessageReference reference = claims.remove(message.getMessageId());
        if (reference == null) {
          store.endClaim(position(message), true);
          unpaged++;
        } else {
          references.add(reference);
        }
      }
    }
    if (!references.isEmpty()) {
      locked(() -> locked(CursorMembers.pagedInLock(queue), () -> putBack(references)));
    }
    if (returns) {
      store.cursor().nextEpoch();
    }
    if (unpaged > 0) {
      queue.clearPendingMessages(unpaged); // as after the rollback of a recovered branch
    }
    queue.wakeup();
  }

  /** Puts each stored message where it was: among the redeliveries, in the page or the cursor. */
  private void putBack(List<QueueMessageReference> references) {
    List<MessageReference> back = new ArrayList<>(references);
    back.removeIf(MessageReference::isDropped);
    if (cursor instanceof AbstractPendingMessageCursor audited) {
      back.forEach(each -> audited.recordUniqueId(each.getMessageId()));
    }
    if (cursor instanceof AbstractStoreCursor paging) {
      synchronized (paging) {
        PendingList buffered = PrivateMembers.buffered(paging);
        Optional<MessageReference> head = buffered.values().stream().min(this::inDispatchOrder);
        Predicate<MessageReference> later =
            each ->
                !fromPage.containsKey(each.getMessageId())
                    && each.isPersistent()
                    && head.filter(first -> inDispatchOrder(first, each) < 0).isPresent();
        List<Message> cached =
            back.stream().filter(later).map(MessageReference::getMessage).toList();
        back.removeIf(later);
        withLater(cached, buffered, _ -> true).forEach(buffered::addMessageLast);
        CursorMembers.shrink(paging, -cached.size());
      }
      recount();
    }
    PendingList pagedIn = CursorMembers.pagedIn(queue); // a browse or move follows its order
    withLater(back, pagedIn, _ -> true).forEach(pagedIn::addMessageLast);
    PendingList redeliveries = PrivateMembers.redeliveries(page());
    Map<Boolean, List<MessageReference>> isRedelivery =
        back.stream()
            .collect(partitioningBy(each -> fromPage.getOrDefault(each.getMessageId(), false)));
    page().addForRedelivery(withLater(isRedelivery.get(true), redeliveries, _ -> true), false);
    withLater(isRedelivery.get(false), page(), each -> !redeliveries.contains(each))
        .forEach(page()::addMessageLast);
    references.forEach(each -> fromPage.remove(each.getMessageId()));
  }

  /**
   * A list can only append. So this removes its later messages that are {@code movable}, and
   * returns them in order with {@code messages}.
   */
  private List<MessageReference> withLater(
      List<? extends MessageReference> messages,
      PendingList list,
      Predicate<MessageReference> movable) {
    if (messages.isEmpty()) {
      return List.of();
    }
    MessageReference first = Collections.min(messages, this::inDispatchOrder);
    List<MessageReference> later =
        list.values().stream()
            .filter(each -> inDispatchOrder(first, each) < 0)
            .filter(movable)
            .toList();
    later.forEach(list::remove);
    return JmsMessages.inStoreOrder(Stream.concat(later.stream(), messages.stream())).stream()
        .sorted(this::byPriority)
        .toList();
  }

  private int inDispatchOrder(MessageReference one, MessageReference other) {
    int byPriority = byPriority(one, other);
    return byPriority != 0
        ? byPriority
        : Long.compare(JmsMessages.sequence(one), JmsMessages.sequence(other));
  }

  private int byPriority(MessageReference one, MessageReference other) {
    return queue.isPrioritizedMessages()
        ? Byte.compare(other.getMessage().getPriority(), one.getMessage().getPriority())
        : 0;
  }

  private void locked(Runnable step) {
    // Between the cursor and the waiting messages, a page is in neither.
    synchronized (queue instanceof EditableQueue own ? own.paging() : this) {
      locked(
          CursorMembers.dispatchLock(queue), () -> locked(CursorMembers.cursorLock(queue), step));
    }
  }

  private static void locked(Lock lock, Runnable step) {
    lock.lock();
    try {
      step.run();
    } finally {
      lock.unlock();
    }
  }
}
