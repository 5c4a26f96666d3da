package io.levee.activemq.memory;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.broker.region.Queue;

/**
 * Divides the broker's {@code memoryUsage} among the copies of stored messages. ActiveMQ compares a
 * queue's {@code cursorMemoryHighWaterMark} with that queue's usage alone, so two queues can fill
 * the broker. Here it is also compared with the broker's usage, and the least useful copies stop
 * first. Nothing is evicted. Thread-safe.
 */
public final class MemoryBudget {

  /** What a copy is kept for. */
  enum Use {
    /** No consumer would take it. */
    IDLE(1),
    /** A consumer is behind, and gets to it later. */
    AHEAD(2),
    /** It is dispatched next. */
    DISPATCH(3);

    private final int thirds;

    Use(int thirds) {
      this.thirds = thirds;
    }

    /** The broker's usage, in percent, from which such copies stop. */
    int limit(int highWaterMark) {
      return isManaged(highWaterMark) ? highWaterMark * thirds / 3 : Integer.MAX_VALUE;
    }
  }

  private static final int DEFAULT_HIGH_WATER_MARK = 70;

  /** The heap that a subscription's cursor needs per message, which the broker does not count. */
  private static final int REFERENCE_BYTES = 128;

  private static final long RECOUNT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Set<Queue> queues = ConcurrentHashMap.newKeySet();
  private final AtomicInteger subscriptions = new AtomicInteger();
  private final AtomicInteger backlogs = new AtomicInteger();
  private volatile long countedAt = System.nanoTime() - RECOUNT_NANOS;

  /** An operator who raises the mark wants more in memory, and gets ActiveMQ's behaviour. */
  static boolean isManaged(int highWaterMark) {
    return highWaterMark <= DEFAULT_HIGH_WATER_MARK;
  }

  void add(Queue queue) {
    queues.add(queue);
    backlogs.incrementAndGet(); // until the next count
  }

  void remove(Queue queue) {
    queues.remove(queue);
  }

  void addSubscriptions(int count) {
    subscriptions.addAndGet(count);
  }

  /** One queue's part of the free memory. As that shrinks so do the parts, so some stays free. */
  long shareOf(long freeBytes) {
    if (System.nanoTime() - countedAt >= RECOUNT_NANOS) {
      backlogs.set((int) queues.stream().filter(MemoryBudget::hasMessages).count());
      countedAt = System.nanoTime();
    }
    return freeBytes / (backlogs.get() + 1);
  }

  /** Takes no lock of the queue. Its statistics can be off. */
  private static boolean hasMessages(Queue queue) {
    return queue.getMemoryUsage().getUsage() > 0
        || queue.getDestinationStatistics().getMessages().getCount() > 0;
  }

  /** How many messages a subscription may cache, so that all references take a tenth at most. */
  long referencesPerSubscription(long limitBytes) {
    return limitBytes / 10 / REFERENCE_BYTES / Math.max(1, subscriptions.get());
  }
}
