package io.levee.leveldb.lease;

import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.read.MessageReader;
import io.levee.leveldb.read.MessageReader.Queued;
import io.levee.leveldb.visible.Visible.DestinationView;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides which message of a queue is dispatched next. Each lane is scanned once, a page at a time.
 * A scanned message has a slot until it leaves the queue or waits for a retry, so the cost of a
 * dispatch depends neither on the backlog nor on the number of consumed messages. Not thread-safe.
 */
final class DispatchIndex {

  private static final int PAGE_MESSAGES = 128;
  private static final long PAGE_BYTES = 256 << 10;

  /** Bounds the time for which a scan over waiting messages holds up the writer. */
  private static final int MAX_PAGES_PER_CALL = 8;

  private static final int MAX_READY_SLOTS = 10_000;

  /** A scanned message. It is either ready, or scheduled, or suspended and in no set. */
  static final class Slot {
    final Position position;
    Lease lease; // null unless it is leased
    private Queued prefetched; // null once it was dispatched or changed
    private Deadline deadline = Deadline.PASSED;

    private Slot(Position position) {
      this.position = position;
    }

    Deadline deadline() {
      return deadline;
    }
  }

  private static final Comparator<Slot> BY_POSITION = (a, b) -> a.position.compareTo(b.position);
  private static final Comparator<Slot> BY_DEADLINE =
      Comparator.<Slot>comparingLong(slot -> slot.deadline.atMillis()).thenComparing(BY_POSITION);

  private final MessageReader messages;
  private final int[] lanes; // in the order of service
  private final long[] scannedThrough;
  private final NavigableMap<Position, Slot> slots = new TreeMap<>();
  private final NavigableSet<Slot> ready;
  private final NavigableSet<Slot> byStoreClock = new TreeSet<>(BY_DEADLINE);
  private final NavigableSet<Slot> byMonotonicClock = new TreeSet<>(BY_DEADLINE);

  /** {@code lanes} are all that the queue has or can get, in the order in which they are served. */
  DispatchIndex(MessageReader messages, int[] lanes) {
    this.messages = messages;
    this.lanes = lanes;
    this.scannedThrough = new long[lanes.length];
    int[] ranks = new int[lanes.length];
    for (int rank = 0; rank < lanes.length; rank++) {
      ranks[lanes[rank]] = rank;
    }
    this.ready =
        new TreeSet<>((a, b) ->
            a.position.lane() == b.position.lane()
                ? Long.compare(a.position.sequence(), b.position.sequence())
                : ranks[a.position.lane()] - ranks[b.position.lane()]);
  }

  /**
   * Returns the first slot in priority order that is due, or null. After null, the scan is only
   * complete unless {@link #hasCandidates}.
   */
  Slot first(DestinationView queue, long nowMillis, long monotonicMillis) {
    while (nextDueAtMillis() <= nowMillis) {
      ready.add(byStoreClock.pollFirst());
    }
    while (nextMonotonicDueAtMillis() <= monotonicMillis) {
      ready.add(byMonotonicClock.pollFirst());
    }
    int pages = 0;
    for (int lane : lanes) {
      while (!isReady(lane) && hasUnscanned(queue, lane)) {
        if (++pages > MAX_PAGES_PER_CALL) {
          return null;
        }
        scan(queue, lane);
      }
      if (isReady(lane)) {
        return ready.first();
      }
    }
    return null;
  }

  private boolean isReady(int lane) {
    return !ready.isEmpty() && ready.first().position.lane() == lane;
  }

  private boolean hasUnscanned(DestinationView queue, int lane) {
    List<CountersRecord.Lane> all = queue.counters().lanes();
    return lane < all.size()
        && all.get(lane).count() > 0
        && all.get(lane).tail() > scannedThrough[lane];
  }

  /** A page skips what a branch holds. {@link #rescan} adds it if the branch rolls back. */
  private void scan(DestinationView queue, int lane) {
    Page<Queued> page =
        messages.queued(
            queue, new PageRequest(lane, scannedThrough[lane], PAGE_MESSAGES, PAGE_BYTES));
    for (Queued queued : page.items()) {
      Position position = queued.message().position();
      if (!queued.state().isWaiting() && !slots.containsKey(position)) {
        add(position).prefetched = queued;
      }
      scannedThrough[lane] = position.sequence();
    }
    if (!page.more()) {
      scannedThrough[lane] = queue.counters().lanes().get(lane).tail();
    }
  }

  private Slot add(Position position) {
    Slot slot = new Slot(position);
    slots.put(position, slot);
    ready.add(slot);
    return slot;
  }

  /**
   * Adds a slot for a message without one that the scan has passed. If many are ready, the scan
   * goes back to it instead, so that retries that are due together need no heap either.
   */
  void rescan(Position position) {
    if (position.sequence() > scannedThrough[position.lane()]) {
      return;
    }
    if (ready.size() < MAX_READY_SLOTS) {
      add(position);
    } else {
      scannedThrough[position.lane()] = position.sequence() - 1;
    }
  }

  /** Whether {@link #first} may find something, leaving aside scheduled slots. */
  boolean hasCandidates(DestinationView queue) {
    boolean any = !ready.isEmpty();
    for (int lane = 0; lane < scannedThrough.length && !any; lane++) {
      any = hasUnscanned(queue, lane);
    }
    return any;
  }

  long nextDueAtMillis() {
    return earliest(byStoreClock);
  }

  long nextMonotonicDueAtMillis() {
    return earliest(byMonotonicClock);
  }

  private static long earliest(NavigableSet<Slot> scheduled) {
    return scheduled.isEmpty() ? Long.MAX_VALUE : scheduled.first().deadline.atMillis();
  }

  private NavigableSet<Slot> scheduleOf(Slot slot) {
    return slot.deadline.monotonic() ? byMonotonicClock : byStoreClock;
  }

  /** Returns the slot at {@code position}, or null. */
  Slot find(Position position) {
    return slots.get(position);
  }

  /** Returns the slot's message, or empty if it is gone. */
  Optional<Queued> read(Slot slot) {
    Queued prefetched = slot.prefetched;
    slot.prefetched = null;
    return prefetched != null ? Optional.of(prefetched) : messages.queued(slot.position);
  }

  void invalidate(Slot slot) {
    slot.prefetched = null;
  }

  void schedule(Slot slot, Deadline deadline) {
    suspend(slot);
    slot.deadline = deadline;
    scheduleOf(slot).add(slot);
  }

  void suspend(Slot slot) {
    if (!ready.remove(slot)) {
      scheduleOf(slot).remove(slot);
    }
  }

  void remove(Slot slot) {
    suspend(slot);
    slots.remove(slot.position);
    if (slot.lease != null) {
      slot.lease.setValid(false);
    }
  }

  /** Removes the slots below the low watermarks, where a purge leaves messages to be erased. */
  void trim(DestinationView queue) {
    for (int lane = 0; lane < queue.counters().lanes().size(); lane++) {
      long low = queue.counters().lanes().get(lane).low();
      Position head = new Position(queue.id(), lane, 1);
      Map.Entry<Position, Slot> first = slots.ceilingEntry(head);
      while (first != null && first.getKey().lane() == lane && first.getKey().sequence() < low) {
        remove(first.getValue());
        first = slots.ceilingEntry(head);
      }
    }
  }
}
