package io.levee.activemq.admin;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.admin.EditTransaction.Route;
import io.levee.activemq.admin.QueueBatch.Item;
import io.levee.activemq.admin.QueueBatch.Outcome;
import io.levee.activemq.destination.LaneScan;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.queue.QueueClaims.Reach;
import io.levee.activemq.schema.PriorityBand;
import io.levee.store.DestinationInfo;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.MessageReferenceFilter;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.slf4j.Logger;

/**
 * One JMX operation on the messages that a queue has at its start. It visits them where they are:
 * paged in, in the cursor, or only in the store. So it neither fills the memory nor dispatches.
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
    long lastStored = store.info().map(DestinationInfo::lastSequence).orElse(0L);
    endOfSends = queue.nextSequence();
    List<MessageReference> cached = queue.paged.cached(); // first, since they move on to the page
    visitPagedIn(queue.paged.all());
    visitCached(cached);
    visitCursor();
    for (PriorityBand band : PriorityBand.SERVED) {
      visit(new LaneScan(store::page, band.lane(), 0), lastStored);
    }
    return done;
  }

  private void visitPagedIn(List<MessageReference> pagedIn) throws Exception {
    Matches matches = new Matches(target == null ? Reach.DISPATCHED_TOO : Reach.WAITING);
    for (MessageReference each : pagedIn) {
      if (done < max && !each.isDropped() && !wasSentLater(each) && matches(each)) {
        visited.add(each.getMessageId());
        QueueMessageReference reference = (QueueMessageReference) each;
        // An acknowledged message belongs to a transaction, which may be prepared.
        boolean moves = target != null && route != Route.COPY;
        if (reference.isAcked() || (moves && reference.getLockOwner() != null)) {
          dispatched++;
        } else {
          matches.add(each.getMessage());
        }
      }
    }
    dispatched += matches.apply().size();
  }

  private void visitCached(List<MessageReference> cached) throws Exception {
    Matches matches = new Matches(Reach.WAITING);
    for (MessageReference each : cached) {
      if (done < max && isWanted(each.getMessage())) {
        visited.add(each.getMessageId());
        matches.add(each.getMessage());
      }
    }
    matches.apply();
  }

  /** Works in rounds, because the matches in a temporary store need not fit into the heap. */
  private void visitCursor() throws Exception {
    boolean endsAtMiss = queue.paged.unstoredPart().isTransient();
    long bytes = max == 1 ? 0 : Long.MAX_VALUE;
    MessageId lastMissed = null;
    boolean more = true;
    while (more && done < max) {
      List<MessageReference> pagedIn = new ArrayList<>();
      long room = Math.min(bytes, queue.roomForMatches());
      List<Message> found = queue.findUnstored(pagedIn::addAll, this::isWanted, room);
      visitPagedIn(pagedIn);
      long foundBytes = found.stream().mapToLong(Message::getSize).sum();
      more = foundBytes > room;
      bytes = max == 1 ? 0 : 2 * foundBytes;
      Matches matches = new Matches(Reach.FOUND);
      for (Message each : found) {
        // After a miss, it has spilled or a consumer is ahead, and each further one could cost a
        // scan.
        if (done < max && (matches.missed.isEmpty() || !endsAtMiss)) {
          matches.add(each);
        }
      }
      List<MessageId> missed = matches.apply();
      if (!missed.isEmpty() && endsAtMiss) {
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
    Matches matches = new Matches(Reach.WAITING);
    while (done < max
        && scan.advance(Integer.MAX_VALUE)
        && scan.current().position().sequence() <= lastStored) {
      Optional<Message> message = store.toJms(scan.current());
      if (message.isPresent() && matchesUnexpired(message.get())) {
        matches.add(message.get());
      }
    }
    matches.apply();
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

  /** Collects the matches of one place, and applies each batch when it is full. */
  private final class Matches {

    private final Reach reach;
    private final Map<MessageId, Item> batch = new LinkedHashMap<>();
    private final List<MessageId> missed = new ArrayList<>();
    private long bytesLeft;

    Matches(Reach reach) {
      this.reach = reach;
    }

    void add(Message message) throws Exception {
      if (batch.containsKey(message.getMessageId())) {
        apply();
      }
      if (batch.isEmpty()) { // its copies count against the broker's memory until the commit
        bytesLeft = Math.min(QueueBatch.MAX_BYTES, queue.roomForMatches() / 2);
      }
      batch.put(
          message.getMessageId(),
          new Item(message, Optional.ofNullable(target).map(to -> to.apply(message))));
      bytesLeft -= message.getSize();
      if (bytesLeft < 0 || batch.size() >= Math.min(QueueBatch.MAX_MESSAGES, max - done)) {
        apply();
      }
    }

    /** Returns all matches so far that had moved on, for example to a consumer. */
    List<MessageId> apply() throws Exception {
      if (!batch.isEmpty()) {
        batches.apply(List.copyOf(batch.values()), reach);
      }
      for (Item item : batch.values()) {
        MessageId id = item.message.getMessageId();
        if (item.outcome == Outcome.DONE) {
          visited.remove(id);
          done++;
        } else if (item.outcome == Outcome.MISSED) {
          missed.add(id);
        } else {
          stays(item);
          if (reach == Reach.FOUND) {
            visited.add(id);
          }
        }
      }
      batch.clear();
      return missed;
    }
  }
}
