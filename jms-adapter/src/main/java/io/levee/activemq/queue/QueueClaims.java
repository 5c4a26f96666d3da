package io.levee.activemq.queue;

import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.store.Position;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.activemq.broker.region.IndirectMessageReference;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;

/**
 * Keeps messages of a running queue from its consumers while an edit commits. A message waits in
 * the page, is in the cursor's memory, or is unread. No lock of the queue is held between {@link
 * #take} and {@link #close}, so the edit can send to any destination.
 */
public final class QueueClaims implements AutoCloseable {

  /** Where a claim looks for its messages. */
  public enum Reach {
    /** Wherever they wait. */
    WAITING,
    /** Where {@link CursorScan#find} has found them. The first that has moved on ends the claim. */
    FOUND,
    /** As {@link #WAITING}, and the caller will {@link #dropDispatched} the others. */
    DISPATCHED_TOO
  }

  private final Queue queue;
  private final QueueStoreAdapter store;
  private final PagedMessages paged;
  private final Optional<BacklogCursor> backlog;

  /** All that were asked for, in that order. */
  private final Map<MessageId, Message> asked = new LinkedHashMap<>();

  /** The queue's own reference to each message, or null if it was unread. */
  private final Map<MessageId, QueueMessageReference> claims = new HashMap<>();

  /** The claimed messages that a closed consumer had returned. */
  private final Set<MessageId> redeliveries = new HashSet<>();

  public QueueClaims(Queue queue, QueueStoreAdapter store) {
    this.queue = queue;
    this.store = store;
    this.paged = new PagedMessages(queue);
    this.backlog = paged.backlog();
  }

  /** Claims those of {@code messages} that no consumer has. */
  public void take(List<Message> messages, Reach reach) throws ReflectiveOperationException {
    Map<MessageId, Message> wanted = new LinkedHashMap<>();
    messages.forEach(message -> wanted.put(message.getMessageId(), message));
    asked.putAll(wanted);
    wanted.keySet().removeAll(claims.keySet());
    if (wanted.isEmpty()) {
      return;
    }
    paged.addAnnounced();
    paged.locked(() -> {
      wanted.keySet().removeIf(this::takePagedIn);
      if (reach == Reach.FOUND) {
        wanted.values().stream()
            .takeWhile(message -> CursorScan.remove(paged.unstoredPart(), message))
            .forEach(this::claim);
      } else if (backlog.isPresent()) {
        wanted.values().forEach(this::takeStored);
      } else {
        CursorScan.take(
                queue.getMessages(), each -> wanted.containsKey(each.getMessageId()), wanted.size())
            .values()
            .forEach(this::claim);
      }
      // The message can come back as soon as the edit commits, and is no duplicate then.
      claims.keySet().forEach(queue.getMessages()::rollback);
    });
  }

  public boolean has(Message message) {
    return claims.containsKey(message.getMessageId());
  }

  /** Returns whether the message is paged in, and so nowhere else. */
  private boolean takePagedIn(MessageId id) {
    QueueMessageReference own = paged.get(id);
    if (own != null && !own.isAcked() && !own.isDropped() && paged.page().contains(own)) {
      if (paged.redeliveries().contains(own)) {
        redeliveries.add(id);
      }
      paged.remove(own);
      claims.put(id, own);
    }
    return own != null;
  }

  private void takeStored(Message message) {
    Optional<Message> cached = backlog.orElseThrow().takeCached(message.getMessageId());
    if (cached.isPresent()) {
      claim(cached.get());
    } else if (takeUnread(message)) {
      claims.put(message.getMessageId(), null);
    }
  }

  private boolean takeUnread(Message message) {
    return message.isPersistent()
        && message.getMessageId().getEntryLocator() instanceof Position at
        && store.unread().remove(at);
  }

  private void claim(MessageReference own) {
    Message message = own.getMessage();
    claims.put(
        own.getMessageId(),
        queue instanceof LeveeQueue levee
            ? levee.newEntry(message)
            : new IndirectMessageReference(message));
  }

  public static Position position(Message stored) {
    return (Position) stored.getMessageId().getEntryLocator();
  }

  /** Ends the claim on a message that the store no longer has. */
  public void removed(Message message) {
    QueueMessageReference own = claims.remove(message.getMessageId());
    if (own == null) {
      backlog.orElseThrow().forget(position(message));
    }
    if (own == null || own.dropIfLive()) { // or it has expired meanwhile
      paged.countRemoval();
    }
  }

  public boolean isPagedIn(Message message) {
    return paged.get(message.getMessageId()) != null;
  }

  /** The consumer to which the queue has dispatched the message, if any. */
  public Optional<Subscription> consumer(Message message) {
    QueueMessageReference own = paged.get(message.getMessageId());
    return own != null && own.getLockOwner() instanceof Subscription consumer
        ? Optional.of(consumer)
        : Optional.empty();
  }

  /** Pauses the queue, and waits for a dispatch that is under way. */
  public void pauseDispatch() {
    paged.locked(queue::pauseDispatch);
  }

  /** Drops an unclaimed message that the store no longer has. False if its consumer was first. */
  public boolean dropDispatched(Message message) {
    boolean[] dropped = {false};
    paged.locked(() -> {
      // Its consumer may have closed, so that it is in the page or unread.
      QueueMessageReference own = paged.get(message.getMessageId());
      if (own != null) {
        paged.page().remove(own);
        dropped[0] = paged.drop(own);
      } else if (takeUnread(message)) {
        paged.countRemoval();
        dropped[0] = true;
      }
      if (dropped[0]) {
        queue.getMessages().rollback(message.getMessageId());
      }
    });
    queue.wakeup();
    return dropped[0];
  }

  /** Gives the queue the messages back that are still claimed, each in its place. */
  @Override
  public void close() throws IOException {
    if (!claims.isEmpty()) {
      paged.locked(() -> putBack(asked.values().stream().filter(this::has).toList()));
    }
    queue.wakeup();
  }

  private void putBack(List<Message> messages) throws IOException {
    List<QueueMessageReference> back = new ArrayList<>();
    for (Message message : messages) {
      QueueMessageReference own = claims.remove(message.getMessageId());
      if (own == null) {
        store.unread().add(position(message), message.getPriority(), true);
      } else if (!own.isDropped()) {
        back.add(own);
      }
    }
    if (backlog.isPresent() && messages.stream().anyMatch(Message::isPersistent)) {
      paged.giveBack(back.stream().filter(own -> !isRedelivery(own)).toList());
      paged.giveBackWaiting(false); // or later ones would come first
      back.removeIf(MessageReference::isDropped);
    }
    back.forEach(paged::add);
    QueuePage.insert(
        back.stream().filter(this::isRedelivery).toList(), paged.redeliveries(), Set.of());
    back.removeIf(this::isRedelivery);
    paged.putBack(back);
  }

  private boolean isRedelivery(MessageReference own) {
    return redeliveries.contains(own.getMessageId());
  }
}
