package io.levee.activemq.limit;

import io.levee.activemq.host.PrivateMembers;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;
import org.apache.activemq.broker.region.cursors.StoreQueueCursor;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.store.MessageRecoveryListener;
import org.apache.activemq.usage.MemoryUsage;

/** A queue's default cursor, which above the mark caches only for a consumer that keeps up. */
public final class BudgetedCursor extends StoreQueueCursor {

  private final Queue queue;
  final MemoryBudget budget;

  /** Whether the store has messages that ActiveMQ would have cached. */
  private boolean withheld;

  /** Weak, because the queue does not add a message that its store has found to be a duplicate. */
  private final Set<MessageId> leftOut = Collections.newSetFromMap(new WeakHashMap<>(0));

  private BudgetedCursor(Queue queue, MemoryBudget budget) {
    super(queue.createConnectionContext().getBroker(), queue);
    this.queue = queue;
    this.budget = budget;
  }

  /** Call before the queue configures its cursor. Keeps any other kind that its policy names. */
  public static void install(Queue queue, MemoryBudget budget) {
    if (queue.getMessages() != null
        && queue.getMessages().getClass() == StoreQueueCursor.class
        && queue.getMemoryUsage().getParent() != null) {
      queue.setMessages(new BudgetedCursor(queue, budget));
    }
  }

  boolean hasReached(int percent) {
    return budget.hasReached(percent, queue.getMemoryUsage(), queue.getCursorMemoryHighWaterMark());
  }

  /** Ignores the coming addition of {@code message}, because a consumer has it already. */
  public synchronized void leaveOut(Message message) {
    leftOut.add(message.getMessageId());
  }

  /** Without space, ActiveMQ turns the cache off and tells the store where to continue. */
  @Override
  public synchronized boolean tryAddMessageLast(MessageReference message, long maxWait)
      throws Exception {
    if (message != null && !leftOut.isEmpty() && leftOut.remove(message.getMessageId())) {
      return true;
    }
    withheld &= !isEmpty();
    if (message == null
        || !message.isPersistent()
        || !hasReached(MemoryBudget.MARK)
        || (BudgetedQueue.hasConsumers(queue) && size() < queue.getMaxPageSize())
        || (queue.isPrioritizedMessages() && keepForItsPriority(message.getMessage()))) {
      return super.tryAddMessageLast(message, maxWait);
    }
    withheld |= getPersistent().isCacheEnabled();
    int highWaterMark = getPersistent().getMemoryUsageHighWaterMark();
    getPersistent().setMemoryUsageHighWaterMark(0);
    try {
      return super.tryAddMessageLast(message, maxWait);
    } finally {
      getPersistent().setMemoryUsageHighWaterMark(highWaterMark);
    }
  }

  /**
   * Only a cache orders all ten priorities, so it lasts as long as ActiveMQ's would. Its last part
   * is not counted, which leaves that much room for transactions and pages.
   */
  private boolean keepForItsPriority(Message message) {
    if (!hasReached(100 - MemoryBudget.OVERDRAFT)) {
      return true;
    }
    if (hasReached(100 - budget.uncountedPercent(queue.getMemoryUsage()))) {
      return false;
    }
    budget.stopCounting(message);
    return true;
  }

  /**
   * A full broker still dispatches from a cache, so the lack of one must not stop a queue. The
   * {@link MemoryCeiling} decides whether it gets the message.
   */
  @Override
  public synchronized boolean hasNext() {
    if (super.hasNext()) {
      return true;
    }
    PendingMessageCursor stored = getPersistent();
    MemoryUsage own = queue.getMemoryUsage();
    if (stored.isEmpty()
        || stored.hasMessagesBufferedToDeliver() // a lookup, which a page would restart
        || own.getParent().getPercentUsage() < 100
        || getMemoryUsageHighWaterMark() > MemoryBudget.MARK) {
      return false;
    }
    if (own.getUsage() == 0
        || (withheld && own.getPercentUsage() < getMemoryUsageHighWaterMark())) {
      try {
        queue.getMessageStore().recoverNextMessages(1, (MessageRecoveryListener) stored);
      } catch (Exception e) {
        throw new IllegalStateException("Cannot page in " + queue.getActiveMQDestination(), e);
      }
    }
    budget.wakeWhenNotFull(queue);
    return super.hasNext();
  }

  @Override
  public void release() {
    super.release();
    PrivateMembers.forgetLast(getPersistent(), _ -> true);
    PrivateMembers.forgetLast(getNonPersistent(), _ -> true);
  }
}
