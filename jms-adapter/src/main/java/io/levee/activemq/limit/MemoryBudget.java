package io.levee.activemq.limit;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.command.Message;
import org.apache.activemq.usage.MemoryUsage;
import org.apache.activemq.usage.UsageListener;

/**
 * Keeps copies of stored messages from filling the broker's memory, where they would block
 * producers. Decision 032 gives the reasons for the three levels: {@link #MARK}, {@link #SWEEP} and
 * {@link #HELD}. ActiveMQ compares its mark with each queue's own usage, so two queues can fill the
 * broker. Here the whole broker counts too. Thread-safe.
 */
public final class MemoryBudget {

  /** From this percentage on, nothing is kept that no consumer needs now. ActiveMQ's default. */
  public static final int MARK = 70;

  /** From this percentage on, destinations also give up what they have kept earlier. */
  public static final int SWEEP = 80;

  /** The percentage that the messages of all consumers together approach. */
  private static final int HELD = 90;

  /** What any consumer may have on the way to its socket. */
  private static final long MIN_UNSENT_BYTES = 16 << 10;

  /** The heap that a subscription's cursor needs per message, which the broker does not count. */
  private static final int REFERENCE_BYTES = 128;

  private static final long RECOUNT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  final Set<TopicMemory> topics = ConcurrentHashMap.newKeySet();
  final AtomicLong references = new AtomicLong();

  private final Set<Runnable> shedders = ConcurrentHashMap.newKeySet();
  private final Set<Runnable> waiting = ConcurrentHashMap.newKeySet();
  private final Set<MemoryUsage> watched = ConcurrentHashMap.newKeySet();
  private final Throttle sweep = new Throttle(Duration.ofMillis(20), this::sweep);
  private final Throttle wake = new Throttle(Duration.ofMillis(200), this::wakeWaiting);
  private final UsageListener listener = (_, before, now) -> changed(before, now);
  private final MemoryUsage uncounted = new MemoryUsage("uncounted");
  private final MemoryCeiling ceiling = new MemoryCeiling(uncounted);
  private volatile long countedAt = System.nanoTime();

  public MemoryCeiling ceiling() {
    return ceiling;
  }

  /** Follows the usage of the broker to which {@code destination} belongs, until {@link #close}. */
  public void watch(MemoryUsage destination) {
    if (destination != null
        && destination.getParent() != null
        && watched.add(destination.getParent())) {
      destination.getParent().addUsageListener(listener);
    }
  }

  public void close() {
    watched.forEach(broker -> broker.removeUsageListener(listener));
  }

  private void changed(int before, int now) {
    if (now > before && now >= SWEEP) {
      sweep.request();
    } else if (now < before && !waiting.isEmpty()) {
      wake.request();
    }
  }

  /** Runs {@code shedder} on another thread whenever the usage rises at {@link #SWEEP} or above. */
  public void addShedder(Runnable shedder) {
    shedders.add(shedder);
  }

  public void removeShedder(Runnable shedder) {
    shedders.remove(shedder);
  }

  private void sweep() {
    shedders.forEach(Runnable::run);
  }

  /** Runs {@code waiter} once after the usage has fallen. ActiveMQ reports only a queue's own. */
  public void wakeWhenFreed(Runnable waiter) {
    waiting.add(waiter);
  }

  private void wakeWaiting() {
    for (Runnable each : List.copyOf(waiting)) {
      waiting.remove(each);
      each.run();
    }
  }

  /** Never true for a raised {@code ownMark}, with which an operator asks for more in memory. */
  public boolean hasReached(int percent, MemoryUsage destination, int ownMark) {
    MemoryUsage broker = destination.getParent();
    if (ownMark > MARK || broker == null || limit(broker) <= 0 || used(broker) < percent) {
      return false;
    }
    if (System.nanoTime() - countedAt >= RECOUNT_NANOS) { // subscribers may have caught up
      countedAt = System.nanoTime();
      topics.forEach(TopicMemory::count);
    }
    return used(broker) >= percent;
  }

  /** Whether the destination has reached its own mark, or the broker {@link #MARK}. */
  public boolean isTight(MemoryUsage destination, int ownMark) {
    return bytesBelow(ownMark, destination) <= 0 || hasReached(MARK, destination, ownMark);
  }

  private long used(MemoryUsage broker) {
    long bytes = broker.getUsage() + uncounted.getUsage() + references.get() * REFERENCE_BYTES;
    return bytes * 100 / limit(broker);
  }

  /**
   * Whether a consumer that keeps {@code heldBytes} in the broker's heap may get another message.
   * It may have a share of what is free, so each stalled one leaves room for the next.
   *
   * @param keepsUntilAck whether it needs them until it acknowledges, and so for a whole batch
   */
  public boolean mayHold(MemoryUsage destination, long heldBytes, boolean keepsUntilAck) {
    return heldBytes == 0
        || (keepsUntilAck
            ? heldBytes / 4 < freeBytes(destination)
            : heldBytes < stepBytes(destination));
  }

  /**
   * How much may be on the way to one socket, and how much a queue reads at once above the mark.
   */
  public long stepBytes(MemoryUsage destination) {
    return Math.max(MIN_UNSENT_BYTES, freeBytes(destination) / 256);
  }

  private long freeBytes(MemoryUsage destination) {
    long broker = bytesBelow(HELD, destination.getParent()) - uncounted.getUsage();
    return Math.min(broker, bytesBelow(HELD, destination));
  }

  /** Whether {@code message} may stay in memory for a consumer, and still leave producers room. */
  public boolean fits(Message message, MemoryUsage destination) {
    return freeBytes(destination) >= (message.getReferenceCount() > 0 ? 0 : message.getSize());
  }

  /**
   * Call before a message that was read for a consumer is counted. Each consumer may have one,
   * however many have stalled. So one that does not fit counts only against the ceiling.
   */
  public void admit(Message message, MemoryUsage destination) {
    if (message.getReferenceCount() == 0 && !fits(message, destination)) {
      message.setMemoryUsage(uncounted);
      sweep.request();
    }
  }

  /** Negative if {@code usage} is above {@code percent} of its limit. */
  static long bytesBelow(int percent, MemoryUsage usage) {
    long limit = usage == null ? 0 : limit(usage);
    return limit <= 0 ? Long.MAX_VALUE : (long) (limit * (percent / 100.0)) - usage.getUsage();
  }

  /** Reads the limit without the usage's lock, under which ActiveMQ runs callbacks. */
  static long limit(MemoryUsage usage) {
    return usage.getLimiter().getLimit();
  }
}
