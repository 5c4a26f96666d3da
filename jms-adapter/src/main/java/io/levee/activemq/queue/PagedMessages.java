package io.levee.activemq.queue;

import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.host.CursorMembers;
import io.levee.store.Position;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.function.Predicate;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.cursors.PendingList;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;
import org.apache.activemq.broker.region.cursors.QueueDispatchPendingList;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;

/**
 * The locks and private lists of a queue. They have the messages that have left its cursor and are
 * not acknowledged yet. The <em>page</em> is those of them that wait for a consumer. This is apart
 * from {@link LeveeQueue}, because edits also reach the queues of a custom destination factory.
 *
 * <p>The order of the locks is: sends, dispatch, a consumer's, the cursor's, and last the list's.
 */
public final class PagedMessages implements QueueStoreAdapter.Reader {

  /** Work under a lock. */
  interface Step<E extends Exception> {
    void run() throws E;
  }

  private final Queue queue;

  /** Guards the page. While it is held, no consumer comes or goes. */
  final Lock dispatchLock;

  final Lock cursorLock;
  private final Lock listLock;
  private final PendingList all;

  public PagedMessages(Queue queue) {
    this.queue = queue;
    this.dispatchLock = CursorMembers.dispatchLock(queue);
    this.cursorLock = CursorMembers.cursorLock(queue);
    this.listLock = CursorMembers.pagedInLock(queue);
    this.all = CursorMembers.pagedIn(queue);
  }

  /** Gives {@code queue} its cursor. For {@link QueueStoreAdapter#attachWith}. */
  public static PagedMessages attach(Queue queue, QueueStoreAdapter store) {
    BacklogCursor.install(queue, store);
    return new PagedMessages(queue);
  }

  @Override
  public void addAnnounced() throws ReflectiveOperationException {
    CursorMembers.updateCursor(queue);
  }

  /** Runs {@code step} while no message moves between the cursor, the page and a consumer. */
  <E extends Exception> void locked(Step<E> step) throws E {
    under(dispatchLock, () -> under(cursorLock, step));
  }

  /** Runs {@code step} while no message enters the queue. */
  <E extends Exception> void withoutSends(Step<E> step) throws E {
    under(CursorMembers.sendLock(queue), step);
  }

  /** Only a purge pages while it keeps sends out. */
  static boolean isPurging(Queue queue) {
    return CursorMembers.sendLock(queue).isHeldByCurrentThread();
  }

  static <E extends Exception> void under(Lock lock, Step<E> step) throws E {
    lock.lock();
    try {
      step.run();
    } finally {
      lock.unlock();
    }
  }

  QueueDispatchPendingList page() {
    return CursorMembers.undispatched(queue);
  }

  /** The part of the page that closed consumers have returned. It is dispatched first. */
  PendingList redeliveries() {
    return CursorMembers.redeliveries(page());
  }

  /** Returns null unless the message is paged in. */
  public QueueMessageReference get(MessageId id) {
    listLock.lock();
    try {
      return (QueueMessageReference) all.get(id);
    } finally {
      listLock.unlock();
    }
  }

  /** In the order in which they were paged in. */
  public List<MessageReference> all() {
    listLock.lock();
    try {
      return List.copyOf(all.values());
    } finally {
      listLock.unlock();
    }
  }

  void add(MessageReference message) {
    under(listLock, () -> all.addMessageLast(message));
  }

  /** Also removes it from the page. The caller holds the dispatch lock. */
  void remove(MessageReference message) {
    page().remove(message);
    under(listLock, () -> all.remove(message));
  }

  /** Counts the removal of a message that the store no longer has. False if that is done. */
  boolean drop(QueueMessageReference message) {
    if (!message.dropIfLive()) {
      return false;
    }
    under(listLock, () -> all.remove(message));
    countRemoval();
    return true;
  }

  void countRemoval() {
    queue.getDestinationStatistics().getDequeues().increment();
    queue.getDestinationStatistics().getMessages().decrement();
  }

  /** Drops those of the messages that consumers have returned which a reopened store lacks. */
  public void dropWaiting(Predicate<Position> lacks) {
    locked(() -> {
      for (MessageReference each : page().values()) {
        // A prepared branch has one that is acknowledged.
        if (each instanceof QueueMessageReference message
            && !message.isAcked()
            && message.isPersistent()
            && message.getMessageId().getEntryLocator() instanceof Position at
            && lacks.test(at)) {
          page().remove(message);
          drop(message);
        }
      }
      backlog().ifPresent(backlog -> backlog.dropReturned(lacks, this::countRemoval));
    });
  }

  /** Returns paged-in messages to their places in the page. The caller holds the dispatch lock. */
  void putBack(List<? extends MessageReference> messages) {
    if (!messages.isEmpty()) {
      QueuePage.insert(messages, page(), new HashSet<>(redeliveries().values()));
    }
  }

  /** Appends a stored message to a VM or file cursor, which reads the store only at its start. */
  public void append(Message message) throws Exception {
    message.setRegionDestination(queue);
    locked(() -> {
      // No consumer can free space while the connectors are closed.
      if (!queue.getMessages().tryAddMessageLast(message, 50)) {
        throw new IOException("The temporary store is full");
      }
    });
  }

  /** Puts a message that a rollback has freed at the head of its queue. */
  public static void redeliverFirst(QueueMessageReference message) {
    PagedMessages paged = new PagedMessages((Queue) message.getRegionDestination());
    under(
        paged.dispatchLock,
        () -> {
          if (!message.isDropped()) { // by a purge
            message.unlock();
            message.incrementRedeliveryCounter();
            paged.redeliveries().addMessageFirst(message);
          }
        });
  }

  /** The persistent messages that the cursor has in memory, unless it is a VM or file cursor. */
  public List<MessageReference> cached() {
    List<MessageReference> cached = new ArrayList<>();
    under(cursorLock, () -> backlog().ifPresent(backlog -> cached.addAll(backlog.cached())));
    return cached;
  }

  /** The part of the cursor that has the non-persistent messages. */
  public PendingMessageCursor unstoredPart() {
    return backlog().map(BacklogCursor::getNonPersistent).orElse(queue.getMessages());
  }

  /** Is empty for a VM or file cursor, which keeps every message. */
  Optional<BacklogCursor> backlog() {
    return queue.getMessages() instanceof BacklogCursor own ? Optional.of(own) : Optional.empty();
  }

  /**
   * Leaves all waiting messages to the store, so that they are read again in their order. The
   * caller holds the locks, and the queue has a {@link BacklogCursor}.
   */
  void giveBackWaiting(boolean alsoRedeliveries) throws IOException {
    PendingList kept = redeliveries();
    giveBack(
        page().values().stream().filter(each -> alsoRedeliveries || !kept.contains(each)).toList());
    backlog().orElseThrow().giveBackCached(true);
  }

  /** Drops the stored ones among {@code messages}, which no consumer has, and makes them unread. */
  void giveBack(Collection<? extends MessageReference> messages) throws IOException {
    BacklogCursor backlog = backlog().orElseThrow();
    for (MessageReference each : messages) {
      QueueMessageReference message = (QueueMessageReference) each;
      // ActiveMQ's own expiry scan may be removing an expired one.
      boolean free =
          message.isPersistent()
              && !message.isAcked()
              && (message instanceof QueueEntry || !message.isExpired());
      Optional<Position> at =
          free ? backlog.store.locate(message.getMessageId()) : Optional.empty();
      if (at.isPresent() && !message.isDropped()) {
        int priority =
            message instanceof QueueEntry entry
                ? entry.priority
                : message.getMessage().getPriority();
        message.drop();
        remove(message);
        backlog.giveBack(at.get(), priority, message);
      }
    }
  }
}
