package io.levee.activemq.limit;

import io.levee.activemq.host.PrivateMembers;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.util.SubscriptionKey;

/**
 * Counts the references that one topic's durable subscriptions hold. Above the mark, only those
 * subscriptions keep caching whose subscriber keeps up. Thread-safe.
 */
public final class TopicMemory {

  private static final long BYTES_BETWEEN_UPDATES = 64 << 10;

  private final MemoryBudget budget;
  private final AtomicLong bytesUntilUpdate = new AtomicLong();
  private final Map<SubscriptionKey, WeakReference<AbstractStoreCursor>> bySubscription =
      new ConcurrentHashMap<>();
  private List<AbstractStoreCursor> cursors = List.of();
  private long counted;

  public TopicMemory(MemoryBudget budget) {
    this.budget = budget;
  }

  /** Call before the topic dispatches {@code message}. */
  public void beforeSend(Message message) {
    if (message.getRegionDestination() instanceof Topic topic
        && bytesUntilUpdate.addAndGet(-message.getSize()) < 0) {
      bytesUntilUpdate.set(BYTES_BETWEEN_UPDATES);
      count();
      List<AbstractStoreCursor> all = new ArrayList<>();
      for (DurableTopicSubscription subscription : topic.getDurableTopicSubs().values()) {
        if (PrivateMembers.persistent(subscription, topic).orElse(null)
            instanceof AbstractStoreCursor cursor) {
          all.add(cursor);
          register(subscription.getSubscriptionKey(), cursor);
          int mark = subscription.getCursorMemoryHighWaterMark();
          if (budget.hasReached(MemoryBudget.MARK, topic.getMemoryUsage(), mark)
              && (!subscription.isActive() || cursor.size() >= topic.getMaxPageSize())) {
            cursor.setCacheEnabled(false); // until the subscriber has caught up
          }
        }
      }
      watch(all);
      budget.topics.add(this);
    }
  }

  /** Call before {@code cursor} pages. An acknowledgement holds a lock that forbids a lookup. */
  public void register(SubscriptionKey subscription, AbstractStoreCursor cursor) {
    bySubscription.put(subscription, new WeakReference<>(cursor));
  }

  public void unregister(SubscriptionKey subscription) {
    bySubscription.remove(subscription);
  }

  /** Lets the garbage collector have a message that a subscription is done with. */
  public void acknowledged(SubscriptionKey subscription, MessageId id) {
    WeakReference<AbstractStoreCursor> cursor = bySubscription.get(subscription);
    if (cursor != null) {
      PrivateMembers.forgetLast(cursor.get(), last -> id.equals(last.getMessageId()));
    }
  }

  /** Call when the topic stops. */
  public void stop() {
    budget.topics.remove(this);
    watch(List.of());
    count();
  }

  private synchronized void watch(List<AbstractStoreCursor> all) {
    cursors = all;
  }

  /** Takes no lock of a cursor, because sends to other destinations call this. */
  synchronized void count() {
    long now = cursors.stream().mapToLong(cursor -> PrivateMembers.buffered(cursor).size()).sum();
    budget.references.addAndGet(now - counted);
    counted = now;
  }
}
