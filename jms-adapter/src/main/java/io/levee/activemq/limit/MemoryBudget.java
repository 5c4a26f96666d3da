package io.levee.activemq.limit;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.Message;
import org.apache.activemq.usage.MemoryUsage;

/**
 * Tells whether the broker's memory has reached the mark at which ActiveMQ stops caching. ActiveMQ
 * compares that mark with each queue's own usage, so two queues can fill the broker. Here the whole
 * broker counts, with the references of its durable subscriptions. Thread-safe.
 */
public final class MemoryBudget {

  /** The default {@code cursorMemoryHighWaterMark}. */
  static final int MARK = 70;

  /** The percentage by which copies may exceed the limit, as ActiveMQ allows for a JMX browse. */
  static final int OVERDRAFT = 10;

  /** The heap that a subscription's cursor needs per message, which the broker does not count. */
  private static final int REFERENCE_BYTES = 128;

  private static final long RECOUNT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  final Set<TopicMemory> topics = ConcurrentHashMap.newKeySet();
  final AtomicLong references = new AtomicLong();

  /** What ActiveMQ's expiry scan would load of the backlogs that the broker has started with. */
  final AtomicLong firstScanBytes = new AtomicLong();

  /** The part of that in queues that have had no consumer since. */
  final AtomicLong unconsumedScanBytes = new AtomicLong();

  private final Set<Queue> blocked = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean awaitsRoom = new AtomicBoolean();
  private final MemoryUsage uncounted = new MemoryUsage("uncounted");
  private final MemoryCeiling ceiling = new MemoryCeiling(uncounted);
  private volatile long countedAt = System.nanoTime();

  public MemoryCeiling ceiling() {
    return ceiling;
  }

  /** Never true for a raised {@code ownMark}, with which an operator asks for more in memory. */
  boolean hasReached(int percent, MemoryUsage destination, int ownMark) {
    MemoryUsage broker = destination.getParent();
    if (ownMark > MARK || broker == null || broker.getLimit() <= 0 || used(broker) < percent) {
      return false;
    }
    if (System.nanoTime() - countedAt >= RECOUNT_NANOS) { // subscribers may have caught up
      countedAt = System.nanoTime();
      topics.forEach(TopicMemory::count);
    }
    return used(broker) >= percent;
  }

  private long used(MemoryUsage broker) {
    return broker.getPercentUsage() + references.get() * REFERENCE_BYTES * 100 / broker.getLimit();
  }

  /** Moves a message that is being sent out of the broker's usage. */
  void stopCounting(Message message) {
    if (message.getReferenceCount() > 0) { // its transaction holds it
      uncounted.increaseUsage(message.getSize());
      message.getMemoryUsage().decreaseUsage(message.getSize());
    }
    message.setMemoryUsage(uncounted);
  }

  int uncountedPercent(MemoryUsage destination) {
    return (int) (uncounted.getUsage() * 100 / destination.getParent().getLimit());
  }

  /** ActiveMQ wakes a queue only when the queue's own usage falls. */
  void wakeWhenNotFull(Queue queue) {
    blocked.add(queue);
    if (awaitsRoom.compareAndSet(false, true)
        && !queue.getMemoryUsage().getParent().notifyCallbackWhenNotFull(this::wake)) {
      wake();
    }
  }

  private void wake() {
    awaitsRoom.set(false);
    for (Queue queue : List.copyOf(blocked)) {
      blocked.remove(queue);
      new Pager.OfQueue(queue).wake();
    }
  }
}
