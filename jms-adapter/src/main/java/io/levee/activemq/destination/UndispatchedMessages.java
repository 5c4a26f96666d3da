package io.levee.activemq.destination;

import io.levee.activemq.host.CursorMembers;
import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.limit.BrokerTransactions;
import io.levee.store.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.broker.region.cursors.StoreDurableSubscriberCursor;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.store.InlineListenableFuture;
import org.apache.activemq.store.ListenableFuture;
import org.apache.activemq.store.MessageRecoveryListener;
import org.apache.activemq.transaction.Transaction;

/**
 * The messages that a topic has added to its store but not yet dispatched to its subscriptions.
 *
 * <p>A subscription's cursor counts a message at dispatch, and turns its cache on when the count is
 * zero. If it pages in a message before the dispatch, its count is too low: it turns the cache on
 * too early, skips messages that are only in the store, and reports the dispatch as a duplicate. So
 * its cache stays off until all such messages are dispatched.
 *
 * <p>So does its {@code immediatePriorityDispatch}, which would add such a message a second time if
 * a disconnect has removed it from the cursor's audit. Thread-safe.
 */
final class UndispatchedMessages {

  private static final Setting<AbstractStoreCursor> CACHE =
      new Setting<>(AbstractStoreCursor::isUseCache, AbstractStoreCursor::setUseCache);
  private static final Setting<StoreDurableSubscriberCursor> IMMEDIATE_DISPATCH =
      new Setting<>(
          StoreDurableSubscriberCursor::isImmediatePriorityDispatch,
          StoreDurableSubscriberCursor::setImmediatePriorityDispatch);

  // Weak keys: the broker does not report a send that is rolled back, expires or fails. A cursor
  // that has paged in such a message keeps both off, which is slower but safe.
  private final Map<MessageId, List<Runnable>> pagedInBy = new WeakHashMap<>();

  /**
   * Call before the message is stored. Returns the send's future, on which the topic calls {@code
   * get} after the dispatch.
   */
  ListenableFuture<Object> add(ConnectionContext context, Message message) {
    MessageId id = message.getMessageId();
    Transaction transaction = context == null ? null : context.getTransaction();
    synchronized (this) {
      List<Runnable> resumptions = pagedInBy.remove(id); // a resend replaces the weak key
      pagedInBy.put(id, resumptions == null ? new ArrayList<>() : resumptions);
    }
    return new InlineListenableFuture() {
      @Override
      public Object get() {
        if (transaction == null || transaction.getState() > Transaction.IN_USE_STATE) {
          dispatched(id);
        } else {
          // ActiveMQ before 6.3 calls get before the commit.
          BrokerTransactions.afterCommit(transaction, () -> dispatched(id));
        }
        return null;
      }
    };
  }

  /** Call when {@code listener} has taken a message from a page. */
  synchronized void pagedIn(MessageId id, MessageRecoveryListener listener) {
    List<Runnable> resumptions = pagedInBy.get(id);
    if (resumptions != null && listener instanceof AbstractStoreCursor cursor) {
      // Below zero it would count the store again, with the messages that it has dispatched.
      if (cursor.size() < PrivateMembers.buffered(cursor).size()) {
        CursorMembers.shrink(cursor, -1);
        resumptions.add(() -> CursorMembers.shrink(cursor, 1));
      }
      if (CACHE.suspend(cursor)) {
        cursor.setCacheEnabled(false); // a cursor whose count is too high pages with its cache on
        resumptions.add(() -> CACHE.resume(cursor));
      }
      if (cursor.getSubscription() instanceof DurableTopicSubscription subscription
          && subscription.getPending() instanceof StoreDurableSubscriberCursor all
          && IMMEDIATE_DISPATCH.suspend(all)) {
        resumptions.add(() -> IMMEDIATE_DISPATCH.resume(all));
      }
    }
  }

  /** The positions of those that are stored already. */
  synchronized List<Position> stored() {
    return pagedInBy.keySet().stream()
        .map(MessageId::getEntryLocator)
        .filter(Position.class::isInstance)
        .map(Position.class::cast)
        .toList();
  }

  private void dispatched(MessageId id) {
    List<Runnable> resumptions;
    synchronized (this) {
      resumptions = pagedInBy.remove(id);
    }
    if (resumptions != null) {
      resumptions.forEach(Runnable::run);
    }
  }

  /** A setting of cursors that is off while any message suspends it, whatever its topic. */
  private static final class Setting<T> {
    private final Map<T, Integer> suspensions = new WeakHashMap<>();
    private final Predicate<T> isOn;
    private final BiConsumer<T, Boolean> set;

    Setting(Predicate<T> isOn, BiConsumer<T, Boolean> set) {
      this.isOn = isOn;
      this.set = set;
    }

    /** Returns false if the policy has turned it off. */
    synchronized boolean suspend(T cursor) {
      if (!isOn.test(cursor) && !suspensions.containsKey(cursor)) {
        return false;
      }
      set.accept(cursor, false);
      suspensions.merge(cursor, 1, Integer::sum);
      return true;
    }

    /** Locks in the order of a page-in, which holds the cursor's monitor. */
    void resume(T cursor) {
      synchronized (cursor) {
        synchronized (this) {
          if (suspensions.compute(cursor, (_, count) -> count == 1 ? null : count - 1) == null) {
            set.accept(cursor, true);
          }
        }
      }
    }
  }
}
