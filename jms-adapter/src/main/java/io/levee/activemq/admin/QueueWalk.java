package io.levee.activemq.admin;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.admin.EditTransaction.Route;
import io.levee.activemq.admin.QueueBatch.Item;
import io.levee.activemq.admin.QueueBatch.Outcome;
import io.levee.activemq.destination.LaneScan;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.schema.PriorityBand;
import io.levee.store.DestinationInfo;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.MessageReferenceFilter;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.slf4j.Logger;

/**
 * One JMX operation on the messages that a queue has at its start. It visits them where they are:
 * paged in, in a VM or file cursor, or in the store. So it neither fills the memory nor dispatches.
 */
final class QueueWalk {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

  private final EditableQueue queue;
  private final QueueStoreAdapter store;
  private final ConnectionContext context;
  private final MessageReferenceFilter filter;

  /** The matches in memory or in the temporary store that a later step may meet again. */
  private final Set<MessageId> visited = new HashSet<>();

  private final int max;

  /** The copies of a batch count against the broker's memory until its commit. */
  private long batchBytes;

  private Route route;
  private QueueBatch batches;
  private Function<Message, ActiveMQDestination> target;
  private long endOfSends;
  private int done;
  private int dispatched;
  private int dropped;
  private String whyDropped;

  /** A retry has many targets, so it goes on after a refusal, and throws the first at its end. */
  private Exception refusal;

  /** There is no limit unless {@code max} is positive. */
  QueueWalk(
      EditableQueue queue, ConnectionContext context, MessageReferenceFilter filter, int max) {
    this.queue = queue;
    this.store = queue.stored;
    this.context = context;
    this.filter = filter;
    this.max = max > 0 ? max : Integer.MAX_VALUE;
  }

  /** Copies each match, also if a consumer has it, and returns their number. */
  int copy(ActiveMQDestination to) throws Exception {
    target = _ -> to;
    try {
      return walk(Route.COPY);
    } catch (IOException e) { // ActiveMQ calls a send that must not wait for room "aborted"
      throw new IOException(
          "The copy to %s has stopped after %d messages. If its quota or the store is full, make room, and copy the rest. Cause: %s"
              .formatted(to, done, e.getMessage()),
          e);
    }
  }

  /** Removes each match, as a purge does also if a consumer has it, and returns their number. */
  int remove() throws Exception {
    return walk(Route.DIRECT);
  }

  /** Moves each match that no consumer has, and returns their number. */
  int move(Route by, Function<Message, ActiveMQDestination> to) throws Exception {
    target = to;
    walk(by);
    if (dispatched > 0) {
      LOG.warn(
          "A move has left {} messages in {}, because consumers had them. 'levee move --online"
              + " --dispatched' takes such messages.",
          dispatched,
          queue.getActiveMQDestination());
    }
    if (dropped > 0) {
      LOG.warn(
          "A move has left {} messages in {}. The reason for the last: {}.",
          dropped,
          queue.getActiveMQDestination(),
          whyDropped);
    }
    if (refusal != null) {
      throw refusal;
    }
    return done;
  }

  private int walk(Route by) throws Exception {
    route = by;
    batches = new QueueBatch(queue, store, context, by, () -> {});
    long lastStored =
        store
            .read(open -> open.find(store.storeDestination()))
            .map(DestinationInfo::lastSequence)
            .orElse(0L);
    endOfSends = queue.nextSequence();
    visitPagedIn(queue.pagedIn());
    visit(queue.paged.unstoredPart());
    for (PriorityBand band : PriorityBand.SERVED) {
      visit(new LaneScan(store::page, band.lane(), 0), lastStored);
    }
    return done;
  }

  private void visitPagedIn(List<MessageReference> pagedIn) throws Exception {
    List<Message> matches = new ArrayList<>();
    long bytes = 0;
    for (MessageReference each : pagedIn) {
      if (bytes > QueueBatch.MAX_BYTES) { // dispatched ones may have been read again for this
        dispatched += apply(matches, Optional.empty(), target == null).size();
        matches.clear();
        bytes = 0;
      }
      if (done < max && !each.isDropped() && !wasSentLater(each) && matches(each)) {
        visited.add(each.getMessageId());
        QueueMessageReference reference = (QueueMessageReference) each;
        // An acknowledged message belongs to a transaction, which may be prepared.
        boolean moves = target != null && route != Route.COPY;
        if (reference.isAcked() || (moves && reference.getLockOwner() != null)) {
          dispatched++;
        } else {
          matches.add(each.getMessage());
          bytes += each.getSize();
        }
      }
    }
    dispatched += apply(matches, Optional.empty(), target == null).size();
  }

  /** Works in rounds, because the matches in a temporary store need not fit into the heap. */
  private void visit(PendingMessageCursor part) throws Exception {
    long bytes = max == 1 ? 0 : Long.MAX_VALUE;
    MessageId lastMissed = null;
    boolean more = true;
    while (more && done < max) {
      List<MessageReference> pagedIn = new ArrayList<>();
      long room = Math.min(bytes, queue.roomForMatches());
      List<Message> matches = queue.findUnstored(pagedIn::addAll, this::isWanted, room);
      visitPagedIn(pagedIn);
      long found = matches.stream().mapToLong(Message::getSize).sum();
      more = found > room;
      bytes = max == 1 ? 0 : 2 * found;
      List<MessageId> missed = apply(matches, Optional.of(part), false);
      if (!missed.isEmpty() && part.isTransient()) {
        if (missed.get(0).equals(lastMissed)) {
          visited.add(lastMissed); // ActiveMQ's lists cannot remove a second message with one id
        }
        lastMissed = missed.get(0);
        more = true;
        bytes = 0;
      }
    }
  }

  private void visit(LaneScan scan, long lastStored) throws Exception {
    List<Message> matches = new ArrayList<>();
    long bytes = 0;
    while (done < max
        && scan.advance(Integer.MAX_VALUE)
        && scan.current().position().sequence() <= lastStored) {
      Optional<Message> message = store.toJms(scan.current());
      if (message.isPresent() && matchesUnexpired(message.get())) {
        matches.add(message.get());
        bytes += message.get().getSize();
      }
      if (isFull(matches.size(), bytes)) {
        apply(matches, Optional.empty(), false);
        matches.clear();
        bytes = 0;
      }
    }
    apply(matches, Optional.empty(), false);
  }

  private boolean isFull(int messages, long bytes) {
    return messages >= Math.min(QueueBatch.MAX_MESSAGES, max - done) || bytes > batchBytes;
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

  /**
   * Returns the matches that have moved on, for example to a consumer. A miss in a transient part
   * ends it: the part has spilled or a consumer is ahead, and each further miss could cost a scan.
   */
  private List<MessageId> apply(
      List<Message> matches, Optional<PendingMessageCursor> part, boolean evenDispatched)
      throws Exception {
    batchBytes = Math.min(QueueBatch.MAX_BYTES, queue.roomForMatches() / 2);
    List<MessageId> missed = new ArrayList<>();
    boolean endsAtMiss = part.filter(PendingMessageCursor::isTransient).isPresent();
    for (int next = 0; next < matches.size() && done < max && (missed.isEmpty() || !endsAtMiss); ) {
      List<Item> batch = firstBatch(matches.subList(next, matches.size()));
      next += batch.size();
      batches.apply(batch, part, evenDispatched);
      for (Item item : batch) {
        MessageId id = item.message.getMessageId();
        if (item.outcome == Outcome.DONE) {
          visited.remove(id);
          done++;
        } else if (item.outcome == Outcome.MISSED) {
          missed.add(id);
        } else {
          stays(item);
          part.ifPresent(_ -> visited.add(id));
        }
      }
    }
    return missed;
  }

  private void stays(Item item) throws Exception {
    if (item.outcome == Outcome.COPIED
        || (item.outcome == Outcome.DROPPED && route == Route.COPY)) { // as any unheard send
      done++;
    } else if (item.outcome == Outcome.DROPPED) {
      dropped++;
      whyDropped = item.reason;
    } else if (item.outcome == Outcome.REFUSED && route != Route.RETRY) {
      throw item.refusal;
    } else if (refusal == null) {
      refusal = item.refusal;
    }
  }

  private List<Item> firstBatch(List<Message> matches) {
    List<Item> batch = new ArrayList<>();
    Set<MessageId> ids = new HashSet<>();
    long bytes = 0;
    for (Message message : matches) {
      if (isFull(batch.size(), bytes) || !ids.add(message.getMessageId())) {
        break;
      }
      batch.add(new Item(message, Optional.ofNullable(target).map(to -> to.apply(message))));
      bytes += message.getSize();
    }
    return batch;
  }
}
