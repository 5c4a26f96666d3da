package io.levee.activemq.destination;

import io.levee.activemq.schema.PriorityBand;
import io.levee.store.Position;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Supplier;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.Message;
import org.apache.activemq.store.IndexListener;
import org.apache.activemq.store.IndexListener.MessageContext;

/**
 * Announces new messages to a queue, which then adds them to its cursor. Until it has, no page may
 * contain them or a later message: the cursor would see them twice, and report duplicates.
 *
 * <p>Sequences are added on the store's committing thread and removed under the queue's locks.
 * Neither side may wait for the other's work, so nothing else runs under this object's lock.
 */
final class CursorFeed {

  private final Supplier<IndexListener> queue;
  private final DeliveredWatermark delivered = new DeliveredWatermark();
  private final NavigableSet<Long> notInCursor = new TreeSet<>();
  private final AtomicLong unstoredSends = new AtomicLong();

  /** {@code queue} returns null while there is no listener, as for every topic. */
  CursorFeed(Supplier<IndexListener> queue) {
    this.queue = queue;
  }

  DeliveredWatermark delivered() {
    return delivered;
  }

  /** Announces a stored message. Call in the order of the sequences, before it can be read. */
  void announceStored(ConnectionContext context, Message message, long sequence) {
    IndexListener listener = queue.get();
    if (listener != null) {
      delivered.announced(sequence);
      add(sequence);
      listener.onAdd(new MessageContext(context, message, () -> remove(sequence)));
    }
  }

  /** Announces a duplicate of a stored message, so that the queue can complete the send. */
  void announceDuplicate(ConnectionContext context, Message message) {
    IndexListener listener = queue.get();
    if (listener != null) {
      listener.onAdd(new MessageContext(context, message, null));
    }
  }

  /** {@code cached} is false for a message that goes to a consumer and not into the cursor. */
  Unstored newUnstored(boolean cached) {
    return new Unstored(cached);
  }

  /** How many messages have reached the cursor that were announced before they were stored. */
  long unstoredSends() {
    return unstoredSends.get();
  }

  /** Whether the queue has yet to add the stored message with {@code sequence} to its cursor. */
  synchronized boolean awaitsCursor(long sequence) {
    return notInCursor.contains(sequence);
  }

  /** Whether a page may contain the message with {@code sequence}. */
  synchronized boolean mayPageIn(long sequence) {
    return notInCursor.floor(sequence) == null;
  }

  /**
   * Returns the sequence after which paging continues when the queue turns its cache off. The
   * {@code last} cached message need not have the highest sequence: the queue has every message
   * before the first one that is not yet in its cursor.
   */
  long resumeAfter(long last) {
    Long first;
    synchronized (this) {
      first = notInCursor.ceiling(Long.MIN_VALUE);
    }
    long lastCached = first == null ? last : first - 1;
    delivered.raiseAll(Math.max(last, lastCached));
    return lastCached;
  }

  private synchronized void add(long sequence) {
    notInCursor.add(sequence);
  }

  private synchronized void remove(long sequence) {
    notInCursor.remove(sequence);
  }

  /**
   * A message that is announced before it is stored. It can reach the cursor and the store in
   * either order.
   */
  final class Unstored {
    private final boolean cached;
    private boolean inCursor;
    private long sequence;

    private Unstored(boolean cached) {
      this.cached = cached;
    }

    public void announce(ConnectionContext context, Message message) {
      queue.get().onAdd(new MessageContext(context, message, this::addedToCursor));
    }

    /** Call before the message can be read. */
    public synchronized void stored(Position position) {
      sequence = position.sequence();
      if (cached) {
        delivered.raise(position);
      } else { // the cursor has not had the backlog before it
        delivered.announced(sequence);
      }
      if (!inCursor) {
        add(sequence);
      }
    }

    private synchronized void addedToCursor() {
      inCursor = true;
      unstoredSends.addAndGet(cached ? 1 : 0);
      if (sequence != 0) {
        remove(sequence);
      }
    }
  }

  /**
   * For each lane of a queue, the highest sequence that may have reached the broker's cursor, from
   * a page or from its cache. Unlike {@link QueueCursor} it never moves back. Lock-free, because
   * the commit thread updates it.
   */
  static final class DeliveredWatermark {

    private final AtomicLongArray lanes = new AtomicLongArray(PriorityBand.SERVED.length);
    private final AtomicLong lastAnnounced = new AtomicLong();

    /** Records that a new message was announced to the queue, which may or may not cache it. */
    void announced(long sequence) {
      lastAnnounced.accumulateAndGet(sequence, Math::max);
    }

    void raise(Position position) {
      lanes.accumulateAndGet(position.lane(), position.sequence(), Math::max);
    }

    void raiseAll(long sequence) {
      for (int lane = 0; lane < lanes.length(); lane++) {
        lanes.accumulateAndGet(lane, sequence, Math::max);
      }
    }

    /** Call when a cursor drops its cache without reporting the last message in it. */
    void raiseToLastAnnounced() {
      raiseAll(lastAnnounced.get());
    }

    /** The highest sequence that was announced or delivered in any lane. */
    long highest() {
      long highest = lastAnnounced.get();
      for (int lane = 0; lane < lanes.length(); lane++) {
        highest = Math.max(highest, lanes.get(lane));
      }
      return highest;
    }

    boolean covers(Position position) {
      return position.sequence() <= lanes.get(position.lane());
    }
  }
}
