package io.levee.activemq.limit;

import io.levee.activemq.host.CursorMembers;
import java.io.IOException;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.usage.MemoryUsage;

/**
 * A queue or durable subscription that pages messages in. Its queries take no lock, because {@link
 * MemoryCeiling} calls them under its own.
 */
public sealed interface Pager {

  /** The usage of the destination. Its parent is the broker's. */
  MemoryUsage usage();

  /** Whether a consumer has room for a message. A browser does not count. */
  boolean hasWaitingConsumer();

  /** Whether each waiting consumer has a selector, so that the next message may stay in memory. */
  default boolean waitsOnlyForMatches() {
    return false;
  }

  boolean holdsNothing();

  /** Whether the calling thread needs the next message although no consumer waits for it. */
  boolean isNeededByCaller(boolean overLimit);

  /** Whether the calling thread removes each message that it gets. */
  default boolean isPurgedByCaller() {
    return false;
  }

  /** Makes it page again. */
  void wake() throws IOException;

  /** The default cursor of a queue. */
  record OfQueue(Queue queue) implements Pager {
    @Override
    public MemoryUsage usage() {
      return queue.getMemoryUsage();
    }

    @Override
    public boolean hasWaitingConsumer() {
      return queue instanceof BudgetedQueue own
          ? own.hasWaitingConsumer(_ -> true)
          : BudgetedQueue.hasConsumers(queue);
    }

    @Override
    public boolean waitsOnlyForMatches() {
      return queue instanceof BudgetedQueue own
          && own.hasWaitingConsumer(_ -> true)
          && !own.hasWaitingConsumer(each -> each.getConsumerInfo().getSelector() == null);
    }

    @Override
    public boolean holdsNothing() {
      return usage().getUsage() == 0;
    }

    @Override
    public boolean isNeededByCaller(boolean overLimit) {
      return !(queue instanceof BudgetedQueue own) || own.isNeededByCaller(overLimit);
    }

    /** Only a purge pages under this lock. */
    @Override
    public boolean isPurgedByCaller() {
      return CursorMembers.sendLock(queue).isHeldByCurrentThread();
    }

    /** Unlike {@link Queue#wakeup}, this never dispatches on the calling thread. */
    @Override
    public void wake() {
      queue.onUsageChanged(usage(), 100, 99);
    }
  }

  /** A durable subscription, in the topic that has {@code usage}. */
  record OfSubscription(DurableTopicSubscription subscription, MemoryUsage usage) implements Pager {
    @Override
    public boolean hasWaitingConsumer() {
      return !subscription.isFull();
    }

    @Override
    public boolean holdsNothing() {
      return subscription.getDispatchedQueueSize() == 0;
    }

    @Override
    public boolean isNeededByCaller(boolean overLimit) {
      return false;
    }

    @Override
    public void wake() throws IOException {
      subscription.dispatchPending();
    }
  }
}
