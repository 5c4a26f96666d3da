package io.levee.activemq.edit;

import io.levee.activemq.cursor.LaneScan;
import io.levee.activemq.edit.QueueClaims.Action;
import io.levee.activemq.queue.QueueStoreAdapter;
import io.levee.activemq.schema.PriorityBand;
import io.levee.store.DestinationInfo;
import jakarta.jms.JMSException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.MessageReferenceFilter;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;
import org.apache.activemq.broker.region.cursors.StoreQueueCursor;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;

/**
 * One JMX operation on the messages that a queue has at its start. It visits them where they are:
 * paged in, in the cursor, or only in the store. So it neither fills the memory nor dispatches.
 */
final class QueueWalk {

  private final EditableQueue queue;
  private final QueueStoreAdapter store;
  private final ConnectionContext context;
  private final MessageReferenceFilter filter;

  /** The matches in memory or in the temporary store that a later step may meet again. */
  private final Set<MessageId> visited = new HashSet<>();

  private final int max;
  private Action action;
  private boolean removes;
  private long endOfSends;
  private int done;

  /** There is no limit unless {@code max} is positive. */
  QueueWalk(
      EditableQueue queue, ConnectionContext context, MessageReferenceFilter filter, int max) {
    this.queue = queue;
    this.store = queue.stored;
    this.context = context;
    this.filter = filter;
    this.max = max > 0 ? max : Integer.MAX_VALUE;
  }

  /** Applies an action that removes its message to each match, and returns their number. */
  int remove(Action removal) throws Exception {
    removes = true;
    return read(removal);
  }

  /** Applies an action to each match, and returns their number. */
  int read(Action each) throws Exception {
    action = each;
    long lastStored =
        store
            .read(open -> open.find(store.storeDestination()))
            .map(DestinationInfo::lastSequence)
            .orElse(0L);
    endOfSends = queue.nextSequence();
    visitPagedIn();
    if (queue.getMessages() instanceof StoreQueueCursor both) {
      visit(both.getPersistent());
      visit(both.getNonPersistent());
    } else {
      visit(queue.getMessages());
    }
    for (PriorityBand band : PriorityBand.SERVED) {
      visit(new LaneScan(store::page, band.lane(), 0), lastStored);
    }
    return done;
  }

  /** As in ActiveMQ, this includes the messages that consumers have not acknowledged yet. */
  private void visitPagedIn() throws Exception {
    for (MessageReference message : queue.pagedIn()) {
      if (done < max && !message.isDropped() && !wasSentLater(message) && matches(message)) {
        visited.add(message.getMessageId());
        action.apply((QueueMessageReference) message);
        done++;
      }
    }
  }

  /** Works in rounds, because the matches in a temporary store need not fit into the heap. */
  private void visit(PendingMessageCursor part) throws Exception {
    long mostBytes = max == 1 ? 0 : queue.brokerMemoryLimit() / 8;
    long bytes = mostBytes;
    MessageId missed = null;
    boolean more = true;
    while (more && done < max) {
      List<MessageReference> pagedIn;
      List<Message> matches;
      synchronized (queue.paging()) { // a page between the two would be in neither
        pagedIn = queue.pagedIn();
        matches = queue.find(part, this::isWanted, bytes);
      }
      for (MessageReference each : pagedIn) {
        if (done < max
            && !each.isDropped()
            && isWanted(each.getMessage())
            && !apply(each.getMessage(), Optional.of(part))) {
          visited.add(each.getMessageId());
        }
      }
      long found = matches.stream().mapToLong(Message::getSize).sum();
      more = found > bytes;
      bytes = Math.min(mostBytes, 2 * found);
      for (int i = 0; i < matches.size() && done < max; i++) {
        if (!apply(matches.get(i), Optional.of(part)) && part.isTransient()) {
          // It has spilled or a consumer is ahead, and each further miss could cost a scan.
          MessageId id = matches.get(i).getMessageId();
          if (id.equals(missed)) { // ActiveMQ's lists cannot remove a second message with one id
            visited.add(id);
          }
          missed = id;
          more = true;
          bytes = 0;
          break;
        }
      }
    }
  }

  private void visit(LaneScan scan, long lastStored) throws Exception {
    while (done < max
        && scan.advance(Integer.MAX_VALUE)
        && scan.current().position().sequence() <= lastStored) {
      Optional<Message> message = store.toJms(scan.current());
      if (message.isPresent() && matchesUnexpired(message.get())) {
        apply(message.get(), Optional.empty());
      }
    }
  }

  private boolean isWanted(Message message) {
    return !wasSentLater(message) && matchesUnexpired(message);
  }

  private boolean wasSentLater(MessageReference message) {
    return message.getMessageId().getBrokerSequenceId() >= endOfSends;
  }

  private boolean matchesUnexpired(Message message) {
    return !message.isExpired() && matches(queue.reference(message));
  }

  private boolean matches(MessageReference message) {
    try {
      return !visited.contains(message.getMessageId()) && filter.evaluate(context, message);
    } catch (JMSException e) {
      throw new IllegalStateException(
          "Cannot apply the selector to %s: %s".formatted(message.getMessageId(), e.getMessage()),
          e);
    }
  }

  /** Returns false if the message has moved on, for example to a consumer. */
  private boolean apply(Message message, Optional<PendingMessageCursor> part) throws Exception {
    if (!removes) {
      part.ifPresent(unused -> visited.add(message.getMessageId()));
      action.apply(queue.reference(message));
      done++;
      return true;
    }
    QueueClaims claims = new QueueClaims(queue, store);
    try {
      if (part.isPresent()) {
        claims.take(message, part.get());
      } else {
        claims.take(List.of(message));
      }
      if (!claims.has(message)) {
        return false;
      }
      claims.removeBy(queue.reference(message), action);
      done++;
      return true;
    } finally {
      claims.end(List.of(message));
    }
  }
}
