package io.levee.activemq.limit;

import io.levee.activemq.host.CursorMembers;
import io.levee.activemq.host.PrivateMembers;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.IndirectMessageReference;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.store.MessageRecoveryListener;
import org.apache.activemq.store.TopicMessageStore;
import org.apache.activemq.usage.MemoryUsage;
import org.apache.activemq.util.SubscriptionKey;

/**
 * Counts the references that one topic's durable subscriptions hold. Above the mark, only those
 * subscriptions keep caching whose subscriber keeps up, and the others leave what they can to the
 * store. Thread-safe.
 */
public final class TopicMemory {

  private static final long BYTES_BETWEEN_UPDATES = 64 << 10;
  private static final long RETRY_MILLIS = 200;

  private final MemoryBudget budget;
  private final AtomicLong bytesUntilUpdate = new AtomicLong();
  private final Map<SubscriptionKey, WeakReference<AbstractStoreCursor>> bySubscription =
      new ConcurrentHashMap<>();
  private final Set<DurableTopicSubscription> waiting = ConcurrentHashMap.newKeySet();
  private final Runnable shedder = this::shed;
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
    }
  }

  /** Call before {@code cursor} pages. An acknowledgement holds a lock that forbids a lookup. */
  public void register(SubscriptionKey subscription, AbstractStoreCursor cursor) {
    bySubscription.put(subscription, new WeakReference<>(cursor));
    if (budget.topics.add(this)) {
      budget.addShedder(shedder);
    }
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

  /** Whether a page of {@code cursor} must end after one message. */
  public boolean isAtMark(MessageRecoveryListener cursor, MemoryUsage topic) {
    return topic != null
        && cursor instanceof AbstractStoreCursor own
        && budget.hasReached(MemoryBudget.MARK, topic, own.getMemoryUsageHighWaterMark());
  }

  /**
   * Call before {@code read} is counted. A large message can fill the broker from below the mark.
   */
  public void admit(Message read, MessageRecoveryListener cursor, MemoryUsage topic) {
    if (isAtMark(cursor, topic)
        || (topic != null
            && cursor instanceof AbstractStoreCursor own
            && own.getMemoryUsageHighWaterMark() <= MemoryBudget.MARK
            && !budget.fits(read, topic.getParent()))) {
      budget.admit(read, topic);
    }
  }

  /** Whether {@code subscription} may page at the mark. If not, it is made to try again. */
  public boolean hasRoom(DurableTopicSubscription subscription, MemoryUsage topic) {
    long held = UnloadedMessage.unloadSent(subscription);
    if (budget.mayHold(topic, held, Protocols.keepsDispatched(subscription))) {
      return true;
    }
    if (waiting.add(subscription)) { // ActiveMQ does not tell it when others free memory
      CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS)
          .execute(() -> {
            waiting.remove(subscription);
            MemoryCeiling.wake(new Pager.OfSubscription(subscription, topic));
          });
    }
    return false;
  }

  private void shed() {
    for (WeakReference<AbstractStoreCursor> each : bySubscription.values()) {
      AbstractStoreCursor cursor = each.get();
      if (cursor != null
          && cursor.getMemoryUsageHighWaterMark() <= MemoryBudget.MARK
          && cursor.getSubscription() instanceof DurableTopicSubscription subscription
          // A synchronous dispatch holds the lock for as long as its socket is blocked.
          && (!subscription.isActive() || subscription.getConsumerInfo().isDispatchAsync())) {
        synchronized (CursorMembers.pendingLock(subscription)) {
          UnloadedMessage.unloadSent(subscription);
          PrivateMembers.forgetLast(cursor, _ -> true);
          giveBack(cursor);
        }
      }
    }
  }

  /**
   * Leaves the messages of {@code cursor} to the store. Unlike its {@code gc()}, this keeps its
   * count right. Call under its subscription's pending lock.
   */
  static void giveBack(AbstractStoreCursor cursor) {
    synchronized (cursor) {
      List<MessageReference> leaving = new ArrayList<>();
      PrivateMembers.buffered(cursor).forEach(leaving::add);
      // The end of an XA branch must find its messages here to uncount them.
      leaving.removeIf(each -> each instanceof IndirectMessageReference own && own.isAcked());
      leaving.forEach(PrivateMembers.buffered(cursor)::remove);
      for (MessageReference each : leaving) {
        cursor.rollback(each.getMessageId());
        each.decrementReferenceCount();
      }
      if (!leaving.isEmpty()) {
        cursor.setCacheEnabled(false);
        SubscriptionKey key =
            ((DurableTopicSubscription) cursor.getSubscription()).getSubscriptionKey();
        ((TopicMessageStore) ((Topic) leaving.getFirst().getRegionDestination()).getMessageStore())
            .resetBatching(key.getClientId(), key.getSubscriptionName());
      }
    }
  }

  /** Call when the topic stops. */
  public void stop() {
    budget.removeShedder(shedder);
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
