package io.levee.activemq.lifecycle;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.destination.LaneScan;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.host.CursorMembers;
import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.queue.PagedMessages;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import io.levee.store.Position;
import io.levee.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;
import org.apache.activemq.command.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the broker's cursors when a failed store is reopened. A commit whose fsync failed can be
 * in the store although the broker has rolled it back. Its messages would wait for the next
 * restart, and those that it acknowledged would be delivered again. The reopened store must have
 * every commit that the broker has seen.
 */
final class CursorReconciler {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private final Map<Queue, QueueStoreAdapter> queues = new HashMap<>();
  private final List<Topic> topics = new ArrayList<>();
  private final Map<Queue, Long> lastKnown = new HashMap<>();
  private final Map<Queue, List<Position>> added = new HashMap<>();
  private MessageStore reopened;

  /** {@code broker} may be null. */
  CursorReconciler(BrokerService broker) {
    if (broker != null && broker.getRegionBroker() != null) {
      broker.getRegionBroker().getDestinationMap().values().forEach(this::add);
    }
  }

  private void add(Destination destination) {
    if (destination instanceof DestinationFilter filter) {
      add(filter.getNext());
    } else if (destination instanceof Topic topic) {
      topics.add(topic);
    } else if (destination instanceof Queue queue
        && queue.getMessageStore() instanceof QueueStoreAdapter store) {
      queues.put(queue, store);
    }
  }

  /** Call once the failed store can announce nothing more. A retry keeps the first values. */
  void storeClosed() {
    queues.forEach((queue, store) -> lastKnown.putIfAbsent(queue, store.lastKnownSequence()));
  }

  /** Whether a queue knows of a sequence that {@code store} has yet to assign. */
  boolean areAheadOf(MessageStore store) {
    return queues.entrySet().stream()
        .anyMatch(each ->
            find(store, each.getValue())
                .filter(found -> found.lastSequence() < lastKnown.get(each.getKey()))
                .isPresent());
  }

  private static Optional<DestinationInfo> find(MessageStore store, QueueStoreAdapter queue) {
    return store.find(queue.storeDestination()).filter(found -> found.id() == queue.id());
  }

  /** Finds the messages that were never announced. Call before the broker uses {@code store}. */
  void storeOpened(MessageStore store) throws IOException {
    for (Map.Entry<Queue, QueueStoreAdapter> each : queues.entrySet()) {
      Optional<DestinationInfo> found = find(store, each.getValue());
      if (found.isPresent()) {
        Queue queue = each.getKey();
        added.put(queue, positionsAfter(store, found.get(), lastKnown.get(queue)));
      }
    }
    added.forEach(this::count);
    reopened = store;
  }

  private void count(Queue queue, List<Position> positions) {
    if (positions.isEmpty()) {
      return;
    }
    positions.forEach(queues.get(queue).unread()::add);
    queue.getDestinationStatistics().getEnqueues().add(positions.size());
    queue.getDestinationStatistics().getMessages().add(positions.size());
  }

  private static List<Position> positionsAfter(
      MessageStore store, DestinationInfo queue, long sequence) throws IOException {
    List<Position> positions = new ArrayList<>();
    for (int lane = 0; lane < queue.options().lanes(); lane++) {
      LaneScan scan = new LaneScan(page -> store.browse(queue.destination(), page), lane, sequence);
      while (scan.advance(Integer.MAX_VALUE)) {
        positions.add(scan.current().position());
      }
    }
    return positions;
  }

  /** Call once the broker can read the store. Does nothing unless it was reopened. */
  void updateCursors() {
    if (reopened != null) {
      added.keySet().forEach(this::update);
      topics.forEach(this::update);
    }
  }

  /** A failure must not keep the other destinations from resuming. */
  private void update(Destination destination) {
    try {
      if (destination instanceof Queue queue) {
        PagedMessages paged = new PagedMessages(queue);
        paged.dropWaiting(at -> wasRemoved(at, queues.get(queue).id()));
        if (queue.getMessages().isRecoveryRequired()) {
          load(queues.get(queue), added.get(queue), paged);
        }
        queue.wakeup();
      } else if (destination instanceof Topic topic) {
        for (DurableTopicSubscription subscription : topic.getDurableTopicSubs().values()) {
          reread(topic, subscription);
        }
      }
    } catch (Exception e) {
      LOG.error(
          "{} may lack messages that the reopened store has. Restart the broker to deliver them.",
          PlainText.of(destination.getActiveMQDestination().toString()),
          e);
    }
  }

  /** A VM or file cursor reads the store only when its queue starts. */
  private void load(QueueStoreAdapter store, List<Position> positions, PagedMessages paged)
      throws Exception {
    for (Position position : positions) {
      store.unread().remove(position);
      Optional<Message> message = store.toJms(reopened.read(position).orElseThrow());
      if (message.isPresent()) {
        paged.append(message.get());
      }
    }
  }

  /** False if the stored message is damaged: the queue then has the only copy. */
  private boolean wasRemoved(Position position, int queueId) {
    try {
      return position.destinationId() == queueId && reopened.read(position).isEmpty();
    } catch (StoreException e) {
      if (e.code() == StoreException.Code.CORRUPT) {
        return false;
      }
      throw e;
    }
  }

  private static void recount(PendingMessageCursor cursor) {
    try {
      cursor.reset();
    } finally {
      cursor.release();
    }
  }

  private static void reread(Topic topic, DurableTopicSubscription subscription)
      throws IOException {
    synchronized (CursorMembers.pendingLock(subscription)) {
      if (PrivateMembers.persistent(subscription, topic).orElse(null)
          instanceof AbstractStoreCursor cursor) {
        cursor.gc();
        boolean started = subscription.isActive() || subscription.isKeepDurableSubsActive();
        if (started && cursor.isEmpty()) {
          recount(cursor); // or the next send turns the cache on, and overtakes
        }
      }
    }
    subscription.dispatchPending();
  }
}
