package io.levee.activemq.topic;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.store.InlineListenableFuture;
import org.apache.activemq.store.ListenableFuture;
import org.apache.activemq.store.MessageRecoveryListener;
import org.apache.activemq.transaction.Synchronization;
import org.apache.activemq.transaction.Transaction;

/**
 * The messages that a topic has added to its store but not yet dispatched to its subscriptions.
 *
 * <p>A subscription's cursor counts a message at dispatch, and turns its cache on when the count is
 * zero. If it pages in a message before the dispatch, its count is too low: it turns the cache on
 * too early, skips messages that are only in the store, and reports the dispatch as a duplicate. So
 * its cache stays off until all such messages are dispatched. Thread-safe.
 */
final class UndispatchedMessages {

  // Weak keys: the broker does not report a send that is rolled back, expires or fails. A cursor
  // that has paged in such a message keeps its cache off, which is slower but safe.
  private final Map<MessageId, List<AbstractStoreCursor>> pagedInBy = new WeakHashMap<>();
  private final Map<AbstractStoreCursor, Integer> awaitedCount = new WeakHashMap<>();

  /**
   * Call before the message is stored. Returns the send's future, on which the topic calls {@code
   * get} after the dispatch.
   */
  ListenableFuture<Object> add(ConnectionContext context, Message message) {
    MessageId id = message.getMessageId();
    Transaction transaction = context == null ? null : context.getTransaction();
    synchronized (this) {
      List<AbstractStoreCursor> cursors = pagedInBy.remove(id); // a resend replaces the weak key
      pagedInBy.put(id, cursors == null ? new ArrayList<>() : cursors);
    }
    return new InlineListenableFuture() {
      @Override
      public Object get() {
        if (transaction == null || transaction.getState() > Transaction.IN_USE_STATE) {
          dispatched(id);
        } else {
          dispatchedAfterCommit(transaction, id); // ActiveMQ before 6.3 calls get before the commit
        }
        return null;
      }
    };
  }

  private void dispatchedAfterCommit(Transaction transaction, MessageId id) {
    transaction.addSynchronization(
        new Synchronization() {
          @Override
          public void afterCommit() {
            dispatched(id);
          }
        });
  }

  /** Call when {@code listener} has taken a message from a page. */
  synchronized void pagedIn(MessageId id, MessageRecoveryListener listener) {
    List<AbstractStoreCursor> cursors = pagedInBy.get(id);
    if (cursors != null
        && listener instanceof AbstractStoreCursor cursor
        && (cursor.isUseCache() || awaitedCount.containsKey(cursor))) {
      cursor.setUseCache(false);
      cursor.setCacheEnabled(false); // a cursor whose count is too high pages with its cache on
      cursors.add(cursor);
      awaitedCount.merge(cursor, 1, Integer::sum);
    }
  }

  private void dispatched(MessageId id) {
    List<AbstractStoreCursor> cursors;
    synchronized (this) {
      cursors = pagedInBy.remove(id);
    }
    if (cursors != null) {
      cursors.forEach(this::countDown);
    }
  }

  /** Locks in the order of a page-in, which holds the cursor's monitor. */
  private void countDown(AbstractStoreCursor cursor) {
    synchronized (cursor) {
      synchronized (this) {
        if (awaitedCount.compute(cursor, (key, count) -> count == 1 ? null : count - 1) == null) {
          cursor.setUseCache(true);
        }
      }
    }
  }
}
