package io.levee.activemq.memory;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.usage.MemoryUsage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides the broker's {@code memoryUsage} among the copies of stored messages. ActiveMQ compares a
 * queue's {@code cursorMemoryHighWaterMark} with that queue's usage alone, so two queues can fill
 * the broker. Here the broker's usage counts too, and the least useful copies stop first. Nothing
 * is evicted. Thread-safe.
 */
public final class MemoryBudget {

  /** What a copy is kept for. */
  enum Use {
    /** No consumer would take it. */
    IDLE(25),
    /** A consumer is behind, and gets to it later. */
    AHEAD(50),
    /** Only cached messages overtake each other by all ten priorities. */
    PRIORITY(70),
    /** It is dispatched next. */
    DISPATCH(85),
    /** It is beyond its queue's share, for a consumer that may need it to complete a batch. */
    BATCH(90),
    /** The same while the consumer's connection has an open transaction. */
    TRANSACTION(95),
    /** It is for a consumer that has nothing, while others hold its queue's share. */
    STARVED(97);

    /** The broker's usage from which such copies stop. */
    final int percent;

    Use(int percent) {
      this.percent = percent;
    }

    /** An operator who raises the mark wants more in memory, and gets ActiveMQ's behaviour. */
    boolean isAllowed(MemoryUsage broker, int highWaterMark) {
      return !isManaged(highWaterMark) || broker.getPercentUsage() < percent;
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(MemoryBudget.class);

  private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(10);

  private static final int DEFAULT_HIGH_WATER_MARK = 70;

  /** The heap that a subscription's cursor needs per message, which the broker does not count. */
  private static final int REFERENCE_BYTES = 128;

  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final Executor LATER =
      CompletableFuture.delayedExecutor(
          INTERVAL_NANOS,
          TimeUnit.NANOSECONDS,
          task -> {
            Thread thread = new Thread(task, "levee-page-retry");
            thread.setDaemon(true);
            thread.start();
          });

  private final Set<Queue> queues = ConcurrentHashMap.newKeySet();
  private final Set<QueueMemory> refused = ConcurrentHashMap.newKeySet();
  private final Map<ActiveMQDestination, Integer> largestBatches = new ConcurrentHashMap<>();
  private final AtomicBoolean retryScheduled = new AtomicBoolean();
  private final AtomicInteger subscriptions = new AtomicInteger();
  private final AtomicInteger backlogs = new AtomicInteger();
  private volatile long countedAt = System.nanoTime() - INTERVAL_NANOS;
  private long warnedAt = System.nanoTime() - WARNING_INTERVAL_NANOS;

  static boolean isManaged(int highWaterMark) {
    return highWaterMark <= DEFAULT_HIGH_WATER_MARK;
  }

  void add(Queue queue) {
    queues.add(queue);
    largestBatches.putIfAbsent(queue.getActiveMQDestination(), 1);
    backlogs.incrementAndGet(); // until the next count
  }

  void remove(Queue queue) {
    queues.remove(queue);
    largestBatches.remove(queue.getActiveMQDestination());
  }

  /** Records an acknowledgement that the broker has accepted outside a transaction. */
  public void acknowledged(MessageAck ack) {
    if (ack.getMessageCount() > 1 && ack.isStandardAck() && ack.getDestination() != null) {
      largestBatches.computeIfPresent(
          ack.getDestination(), (queue, largest) -> Math.max(largest, ack.getMessageCount()));
    }
  }

  /** The most messages that a consumer of the queue has acknowledged at once. */
  int largestBatch(Queue queue) {
    return largestBatches.getOrDefault(queue.getActiveMQDestination(), 1);
  }

  /** Wakes a queue when it has room again. ActiveMQ does not, if others free the memory. */
  void retryLater(QueueMemory queue) {
    refused.add(queue);
    scheduleRetry();
  }

  private void scheduleRetry() {
    if (!refused.isEmpty() && retryScheduled.compareAndSet(false, true)) {
      LATER.execute(this::retry);
    }
  }

  private void retry() {
    retryScheduled.set(false);
    scheduleRetry(); // with optimizedDispatch a wake-up dispatches, and that can block
    try {
      for (QueueMemory queue : List.copyOf(refused)) {
        // Removed first, because its next page may be refused at once.
        if (refused.remove(queue) && queues.contains(queue.queue()) && !queue.wakeIfItMayPage()) {
          refused.add(queue);
          warnOfShortage(queue.queue());
        }
      }
    } finally {
      scheduleRetry();
    }
  }

  /** ActiveMQ logs nothing until the memory is full, although a consumer may already wait. */
  private synchronized void warnOfShortage(Queue queue) {
    if (System.nanoTime() - warnedAt >= WARNING_INTERVAL_NANOS) {
      warnedAt = System.nanoTime();
      LOG.warn(
          "The broker's memoryUsage is at {} %, so queues read only their share of messages from the store."
              + " Raise memoryUsage, or lower the prefetch of slow consumers.",
          queue.getMemoryUsage().getParent().getPercentUsage());
    }
  }

  void addSubscriptions(int count) {
    subscriptions.addAndGet(count);
  }

  /** One queue's part of the free memory. As that shrinks so do the parts, so some stays free. */
  long shareOf(long freeBytes) {
    if (System.nanoTime() - countedAt >= INTERVAL_NANOS) {
      backlogs.set((int) queues.stream().filter(MemoryBudget::hasMessages).count());
      countedAt = System.nanoTime();
    }
    return freeBytes / (backlogs.get() + 1);
  }

  /** Takes no lock of the queue. */
  private static boolean hasMessages(Queue queue) {
    return queue.getMemoryUsage().getUsage() > 0
        || !queue.getDestinationStatistics().isEnabled()
        || queue.getDestinationStatistics().getMessages().getCount() > 0;
  }

  /** How many messages a subscription may cache, so that all references take a tenth at most. */
  long referencesPerSubscription(long limitBytes) {
    return limitBytes / 10 / REFERENCE_BYTES / Math.max(1, subscriptions.get());
  }
}
