package io.levee.activemq.memory;

import io.levee.activemq.memory.MemoryBudget.Use;
import io.levee.activemq.reflect.PrivateMembers;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.store.MessageRecoveryListener;
import org.apache.activemq.usage.MemoryUsage;

/**
 * Applies the {@link MemoryBudget} to the caches and pages of one topic's durable subscriptions.
 * Their cursors already compare their mark with the broker's usage, so it only has to follow the
 * subscriber's state. Thread-safe.
 */
public final class TopicMemory {

  private static final long BYTES_BETWEEN_UPDATES = 64 << 10;

  /** A subscription to several topics reads a page of each at once. */
  private static final int PAGE_OF_EACH_TOPIC = 8;

  private final MemoryBudget budget;
  private final AtomicLong bytesUntilUpdate = new AtomicLong();
  private final AtomicInteger counted = new AtomicInteger();

  public TopicMemory(MemoryBudget budget) {
    this.budget = budget;
  }

  /** Call before the topic dispatches {@code message}. */
  public void beforeSend(Message message) {
    if (message.getRegionDestination() instanceof Topic topic
        && bytesUntilUpdate.addAndGet(-message.getSize()) < 0) {
      bytesUntilUpdate.set(BYTES_BETWEEN_UPDATES);
      Collection<DurableTopicSubscription> all = topic.getDurableTopicSubs().values();
      count(all.size());
      for (DurableTopicSubscription subscription : all) {
        if (PrivateMembers.persistent(subscription, topic).orElse(null)
            instanceof AbstractStoreCursor cursor) {
          synchronized (cursor) {
            cursor.setMemoryUsageHighWaterMark(cacheLimit(topic, subscription, cursor));
          }
        }
      }
    }
  }

  /** Call when the topic stops. */
  public void stop() {
    count(0);
  }

  private void count(int subscriptions) {
    budget.addSubscriptions(subscriptions - counted.getAndSet(subscriptions));
  }

  private int cacheLimit(
      Topic topic, DurableTopicSubscription subscription, AbstractStoreCursor cursor) {
    int mark = subscription.getCursorMemoryHighWaterMark();
    // With split usage, the cursor watches the consumers' part, where its messages do not count.
    MemoryUsage broker = topic.getMemoryUsage().getParent();
    if (!MemoryBudget.isManaged(mark) || broker == null) {
      return mark;
    }
    Use use;
    if (subscription.isActive() && cursor.size() < topic.getMaxPageSize()) {
      use = Use.DISPATCH;
    } else if (cursor.size() >= budget.referencesPerSubscription(broker.getLimit())) {
      return 0;
    } else if (topic.isPrioritizedMessages()) {
      use = Use.PRIORITY;
    } else {
      use = subscription.isActive() ? Use.AHEAD : Use.IDLE;
    }
    return use.isAllowed(broker, mark) ? Math.min(mark, use.percent) : 0;
  }

  /**
   * When memory is short, a page holds only what the subscriber takes at once.
   *
   * @param topic the topic's usage, or null
   */
  public static int pageSize(DurableTopicSubscription subscription, MemoryUsage topic, int wanted) {
    if (topic == null
        || topic.getParent() == null
        || Use.AHEAD.isAllowed(topic.getParent(), subscription.getCursorMemoryHighWaterMark())) {
      return wanted;
    }
    ActiveMQDestination topics = subscription.getActiveMQDestination();
    int most = topics.isPattern() || topics.isComposite() ? PAGE_OF_EACH_TOPIC : wanted;
    return Math.min(Math.min(wanted, most), subscription.countBeforeFull());
  }

  /** Whether a page may go on. The cursor's own answer is about its cache. */
  public static boolean hasSpace(MessageRecoveryListener listener) {
    if (listener instanceof AbstractStoreCursor cursor
        && cursor.getSubscription() instanceof DurableTopicSubscription subscription
        && cursor.getSystemUsage() != null) {
      return listener.hasSpace()
          || cursor.getSystemUsage().getMemoryUsage().getPercentUsage()
              < Math.min(100, subscription.getCursorMemoryHighWaterMark());
    }
    return listener.hasSpace();
  }
}
