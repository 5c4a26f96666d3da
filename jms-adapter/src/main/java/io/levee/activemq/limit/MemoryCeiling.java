package io.levee.activemq.limit;

import io.levee.activemq.access.PlainLogger;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;
import org.apache.activemq.command.Message;
import org.apache.activemq.store.MessageRecoveryListener;
import org.apache.activemq.usage.MemoryUsage;
import org.slf4j.Logger;

/**
 * Reserves memory for each message before a page reads it, so that all pages together stay below
 * {@link #CEILING} plus one message. A pager that gets none waits in line. Thread-safe.
 */
public final class MemoryCeiling {

  private static final Logger LOG = PlainLogger.of(MemoryCeiling.class);

  /** The percentage of the broker's limit that any page may fill, as in ActiveMQ's JMX browse. */
  private static final int SHARED = 110;

  /** The part above {@link #SHARED} is for consumers that would otherwise have nothing. */
  private static final int CEILING = 120;

  /** Each holds up to 1 MiB of stored messages that it has yet to reserve memory for. */
  private static final int CONCURRENT_PAGES = 16;

  /** ActiveMQ reports only changes of a whole percent, and a pager may wait for less. */
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** How long memory stays reserved for a pager that has been woken. */
  private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long WARN_AFTER_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long WARN_AGAIN_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** Passes stored messages to a cursor. */
  public interface PageRead {
    void run() throws Exception;
  }

  private final MemoryUsage uncounted;
  private final Semaphore pages = new Semaphore(CONCURRENT_PAGES);
  private final Map<Pager, Reservation> line = new LinkedHashMap<>();
  private long reservedBytes;
  private long nextWarningNanos = System.nanoTime();

  /** The one message that need not fit, or null. */
  private Reservation extra;

  private Thread poller;

  MemoryCeiling(MemoryUsage uncounted) {
    this.uncounted = uncounted;
  }

  /** Runs {@code read}, which ends early if {@link Reservation#acquire} finds no room. */
  public void page(PageRead read) throws Exception {
    pages.acquireUninterruptibly();
    try {
      read.run();
    } catch (NoRoom e) {
      LOG.debug("A page ends at the memory ceiling, and goes on when there is room", e);
    } finally {
      pages.release();
    }
  }

  /**
   * Whether a message needs a reservation. With a raised mark, an operator asks for ActiveMQ's
   * paging. Below the mark, all pages at once cannot reach the limit with a small message each.
   */
  public static boolean covers(
      MessageRecoveryListener listener, MemoryUsage destination, StoredMessage stored) {
    return listener instanceof PendingMessageCursor cursor
        && cursor.getMemoryUsageHighWaterMark() <= MemoryBudget.MARK
        && hasLimit(destination)
        && (stored.countedBytes() > percent(destination, 1)
            || MemoryBudget.bytesBelow(MemoryBudget.MARK, destination.getParent()) <= 0);
  }

  private static boolean hasLimit(MemoryUsage destination) {
    return destination != null && destination.getParent() != null && percent(destination, 100) > 0;
  }

  /** Returns how many bytes a reader may collect that the broker does not count. */
  public synchronized long freeBytes(MemoryUsage destination) {
    return hasLimit(destination)
        ? Math.max(0, percent(destination, SHARED) - used(destination))
        : Long.MAX_VALUE;
  }

  /** Returns a reservation that is not yet acquired. Without a pager, it reserves nothing. */
  public Reservation reservation(Pager pager, StoredMessage stored) {
    return new Reservation(pager, stored);
  }

  private synchronized boolean acquire(Reservation wanted) {
    Reservation earlier = line.get(wanted.pager);
    if (earlier != null) {
      release(earlier);
    }
    if (!grantShared(wanted)) {
      wanted.sinceNanos = earlier == null ? System.nanoTime() : earlier.sinceNanos;
      line.put(wanted.pager, wanted); // keeps the place of the earlier one
      serveLine(wanted);
    }
    if (wanted.granted || !wanted.pager.hasWaitingConsumer()) { // the next consumer pages again
      line.remove(wanted.pager);
    } else if (poller == null || !poller.isAlive()) {
      poller = Thread.ofVirtual().name("levee-memory-ceiling").start(this::pollWhileAnyWaits);
    }
    return wanted.granted;
  }

  /** In the order of arrival, or the queues that free the memory would always get it back. */
  private void serveLine(Reservation caller) {
    for (Reservation each : line.values()) {
      boolean calls = each.equals(caller);
      if (!each.granted && (grantShared(each) || grantReserve(each, calls)) && !calls) {
        each.wokenAtNanos = System.nanoTime();
        wake(each.pager);
      }
    }
  }

  private boolean grantShared(Reservation wanted) {
    MemoryUsage usage = wanted.pager.usage();
    return used(usage) + wanted.bytes <= percent(usage, SHARED) && grant(wanted);
  }

  private boolean grantReserve(Reservation wanted, boolean calls) {
    if (calls && wanted.pager.isPurgedByCaller()) {
      return grant(wanted); // a purge is a way out of a full broker
    }
    MemoryUsage usage = wanted.pager.usage();
    long used = used(usage);
    long extraBytes = extra != null && extra.isInMemory() ? extra.bytes : 0;
    // A message leaves as much room as it takes, so large ones cannot shut out small ones.
    boolean fits = used - extraBytes + 2 * wanted.bytes <= percent(usage, CEILING);
    boolean mayBeExtra = extraBytes == 0 || used < percent(usage, SHARED);
    if (!(fits || mayBeExtra) || !wanted.isUrgent(calls)) {
      return false;
    }
    extra = fits ? extra : wanted;
    return grant(wanted);
  }

  private void pollWhileAnyWaits() {
    do {
      LockSupport.parkNanos(POLL_NANOS);
    } while (poll());
  }

  private synchronized boolean poll() {
    for (Reservation each : List.copyOf(line.values())) {
      if (!each.pager.usage().isStarted()) {
        release(line.remove(each.pager));
      } else if (each.granted && System.nanoTime() - each.wokenAtNanos > TURN_NANOS) {
        release(line.remove(each.pager));
        wake(each.pager); // it asks again if it still needs the message
      } else if (!each.granted && !each.pager.hasWaitingConsumer()) {
        wake(line.remove(each.pager).pager); // only its own thread can be sure
      }
    }
    serveLine(null);
    warnIfStuck();
    poller = line.isEmpty() ? null : poller;
    return poller != null;
  }

  private void warnIfStuck() {
    long now = System.nanoTime();
    Reservation first = line.isEmpty() ? null : line.values().iterator().next();
    if (first != null && now - first.sinceNanos > WARN_AFTER_NANOS && now - nextWarningNanos >= 0) {
      nextWarningNanos = now + WARN_AGAIN_NANOS;
      LOG.warn(
          "{} queues or subscriptions wait for memory, first {}, because unacknowledged messages"
              + " fill memoryUsage. Acknowledge in smaller batches, lower the prefetch, or raise"
              + " memoryUsage.",
          line.size(),
          first.pager.usage().getName().replaceAll("^.*?:memory:|:memory$", ""));
    }
  }

  /** A subscription dispatches on the calling thread, and its client may not be reading. */
  static void wake(Pager pager) {
    Thread.startVirtualThread(() -> {
      try {
        pager.wake();
      } catch (IOException | RuntimeException e) {
        LOG.warn("Cannot resume paging for {}", pager.usage().getName(), e);
      }
    });
  }

  private boolean grant(Reservation wanted) {
    wanted.granted = true;
    reservedBytes += wanted.bytes;
    return true;
  }

  private synchronized void release(Reservation done) {
    reservedBytes -= done.granted ? done.bytes : 0;
    done.granted = false;
  }

  private long used(MemoryUsage destination) {
    return destination.getParent().getUsage() + uncounted.getUsage() + reservedBytes;
  }

  private static long percent(MemoryUsage destination, int percent) {
    return (long) (MemoryBudget.limit(destination.getParent()) * (percent / 100.0));
  }

  /** The memory for one message, from before it is read until the broker counts it. */
  public final class Reservation implements AutoCloseable {
    private final Pager pager;
    private final long bytes;
    private final long expiresAtMillis;
    private boolean granted;
    private long sinceNanos;
    private long wokenAtNanos;
    private WeakReference<Message> message;

    private Reservation(Pager pager, StoredMessage stored) {
      this.pager = pager;
      bytes = Message.DEFAULT_MINIMUM_MESSAGE_SIZE + stored.countedBytes();
      expiresAtMillis = stored.expiresAtMillis();
    }

    /**
     * Reserves the memory, unless that is done.
     *
     * @throws IOException if there is no room. That ends the {@link #page}, and the pager is woken
     *     when there is
     */
    public void acquire() throws IOException {
      if (!tryAcquire()) {
        throw new NoRoom(pager);
      }
    }

    /** As {@link #acquire}, but returns false if there is no room. */
    public boolean tryAcquire() {
      return pager == null || granted || MemoryCeiling.this.acquire(this);
    }

    /** Names the copy that the cursor gets. */
    public void usedBy(Message copy) {
      message = new WeakReference<>(copy);
    }

    private boolean isInMemory() {
      if (granted) {
        return true;
      }
      Message copy = message == null ? null : message.get();
      return copy != null && copy.getReferenceCount() > 0;
    }

    /** Whether the message is likely to be consumed, and not merely held. */
    private boolean isUrgent(boolean calls) {
      if (calls && expiresAtMillis > 0 && expiresAtMillis < System.currentTimeMillis()) {
        return true;
      }
      return (pager.holdsNothing() || used(pager.usage()) < percent(pager.usage(), 100))
          && pager.hasWaitingConsumer();
    }

    @Override
    public void close() {
      if (pager != null) {
        synchronized (MemoryCeiling.this) {
          if (!equals(line.get(pager))) { // or else its turn may just have come
            release(this);
          }
        }
      }
    }
  }

  private static final class NoRoom extends IOException {
    private static final long serialVersionUID = 1;

    NoRoom(Pager pager) {
      super("No memory for the next message of " + pager.usage().getName());
    }
  }
}
