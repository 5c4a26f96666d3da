package io.levee.leveldb.lease;

import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.key.QueueSchedule;
import io.levee.leveldb.lease.DispatchIndex.Slot;
import io.levee.leveldb.read.MessageReader;
import io.levee.leveldb.read.MessageReader.Queued;
import io.levee.leveldb.visible.Visible;
import io.levee.leveldb.visible.Visible.DestinationView;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.Position;
import io.levee.store.PriorityLanes;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoredMessage;
import io.levee.store.worker.LeaseTiming;
import io.levee.store.worker.MonotonicClock;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The leases and blocked receivers of one queue, in memory. Thread-safe.
 *
 * <p>Reads happen under the lock, and the writer reports each change under the lock after writing
 * it. A read therefore either sees a change or is corrected by its report. The lock is never held
 * while waiting for a commit.
 */
final class LeaseTable {

  /**
   * The result of a receive.
   *
   * @param lease a new lease, or an expired one that the receiver has revoked and must settle
   */
  record Claim(Lease lease, boolean takeover) {}

  /** The pause after a batch could not take the due jobs, for example on a full disk. */
  private static final long DUE_AGAIN_MILLIS = 100;

  private static final long YIELD_NANOS = 50_000;

  private final int id;
  private final StoreGateway gateway;
  private final Visible visible;
  private final InstantSource clock;
  private final LeaseTiming timing;
  private final ReentrantLock lock = new ReentrantLock();
  private final Waiters waiters = new Waiters(lock);
  private final DispatchIndex index;
  private final AtomicIntegerArray endedRuns; // by lane, up to CrashIsolation.MARKED_RUNS

  LeaseTable(
      DestinationView queue,
      StoreGateway gateway,
      Visible visible,
      MessageReader messages,
      InstantSource clock,
      LeaseTiming timing) {
    this.id = queue.id();
    this.gateway = gateway;
    this.visible = visible;
    this.clock = clock;
    this.timing = timing;
    int[] lanes = orderOfLanes(queue, visible);
    this.index = new DispatchIndex(messages, lanes);
    this.endedRuns = new AtomicIntegerArray(lanes.length);
  }

  /** A queue of one lane may get the priority lanes at any time, so their order is fixed now. */
  private static int[] orderOfLanes(DestinationView queue, Visible visible) {
    int count = queue.options().lanes();
    boolean marked =
        visible.collections().find(PriorityLanes.marker(queue.destination())).isPresent();
    return count == 1 || (count == PriorityLanes.COUNT && marked)
        ? new int[] {PriorityLanes.HIGH, 0, PriorityLanes.LOW}
        : IntStream.range(0, count).toArray();
  }

  // For receivers.

  /** Claims the next message for {@code source}, and waits for one up to the timeout. */
  Optional<Claim> claim(StoredWorkQueue source, long timeoutNanos) throws InterruptedException {
    long begin = System.nanoTime();
    lock.lockInterruptibly();
    try {
      while (true) {
        long now = clock.millis();
        boolean admitted = false;
        if (scheduledAtMillis() <= now) {
          admitted = admitDue();
          now = clock.millis();
        }
        long claimedAt = now;
        Optional<Claim> claim = gateway.reading(() -> claimNow(source, claimedAt));
        long left = timeoutNanos - (System.nanoTime() - begin);
        if (claim.isEmpty() && (admitted || hasCandidates())) {
          yieldLock();
        } else if (claim.isPresent() || left <= 0) {
          return claim;
        } else {
          waiters.await(left, wakeAtMillis(now), now, index.nextMonotonicDueAtMillis());
        }
      }
    } finally {
      signalAndUnlock();
    }
  }

  /** Returns when the next delayed job or waiting retry may be due. */
  private long scheduledAtMillis() {
    Optional<DestinationView> queue = visible.find(id);
    return queue.isEmpty()
        ? Long.MAX_VALUE
        : queue.get().counters().schedule().keys().from().atMillis();
  }

  private long wakeAtMillis(long now) {
    long scheduled = scheduledAtMillis();
    return Math.min(index.nextDueAtMillis(), scheduled > now ? scheduled : now + DUE_AGAIN_MILLIS);
  }

  /** Every batch first takes what is due, so an empty commit is enough. Returns whether it did. */
  private boolean admitDue() {
    Optional<QueueSchedule> before = schedule();
    lock.unlock();
    try {
      gateway.executeThroughInterrupts(List.of(), CommitDurability.BUFFERED);
    } finally {
      lock.lock();
    }
    return !schedule().equals(before);
  }

  private Optional<QueueSchedule> schedule() {
    return visible.find(id).map(queue -> queue.counters().schedule());
  }

  /** Lets the writer in during a long scan. The lock is not fair, so that takes a pause. */
  private void yieldLock() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (lock.hasQueuedThreads()) {
      lock.unlock();
      LockSupport.parkNanos(YIELD_NANOS);
      lock.lock();
    }
  }

  private boolean hasCandidates() {
    return visible.find(id).filter(index::hasCandidates).isPresent();
  }

  private Optional<Claim> claimNow(StoredWorkQueue source, long now) {
    DestinationView queue = visible.find(id).orElseThrow(() -> removed(source.destination()));
    long monotonic = MonotonicClock.INSTANCE.millis();
    for (Slot slot = index.first(queue, now, monotonic);
        slot != null;
        slot = index.first(queue, now, monotonic)) {
      if (visible.holds().contains(slot.position)) {
        index.suspend(slot);
        continue;
      }
      // Scheduled before the read, so that an unreadable message does not block the others.
      index.schedule(slot, after(source.options().leaseMillis(), source.timing()));
      Optional<Queued> message = index.read(slot);
      if (message.isEmpty()
          || message.get().state().isWaiting()
          || isExpired(message.get().message(), queue, now)) {
        index.remove(slot);
      } else if (slot.lease != null) {
        revoke(slot);
        return Optional.of(new Claim(slot.lease, true));
      } else {
        slot.lease = new Lease(source, this, message.get());
        return Optional.of(new Claim(slot.lease, false));
      }
    }
    return Optional.empty();
  }

  private static boolean isExpired(StoredMessage message, DestinationView queue, long now) {
    return queue.options().expiry() != DestinationOptions.Expiry.KEEP
        && message.expiresAtMillis() != 0
        && message.expiresAtMillis() <= now;
  }

  private static StoreException removed(Destination queue) {
    return new StoreException(
        Code.UNKNOWN_DESTINATION, "Cannot receive from %s: it was removed.".formatted(queue));
  }

  /** Whether the lease is valid and no branch holds its message. */
  boolean isActive(Lease lease) {
    return lease.isValid() && !visible.holds().contains(lease.position());
  }

  boolean extend(Lease lease, long millis) {
    return ifActive(lease, slot -> index.schedule(slot, after(millis, lease.timing())));
  }

  /** Lets the lease end after a backoff, which no consumer renews. */
  void backOff(Lease lease, long millis) {
    ifActive(lease, slot -> index.schedule(slot, after(millis, timing)));
  }

  /** Revokes the lease and suspends its message until {@link #reschedule} or {@link #reinstate}. */
  boolean revoke(Lease lease) {
    return ifActive(lease, this::revoke);
  }

  private void revoke(Slot slot) {
    slot.lease.setValid(false);
    index.suspend(slot);
  }

  private boolean ifActive(Lease lease, Consumer<Slot> action) {
    lock.lock();
    try {
      boolean active = isActive(lease);
      if (active) {
        action.accept(index.find(lease.position()));
      }
      return active;
    } finally {
      signalAndUnlock();
    }
  }

  /** Makes the message of a revoked lease available after a delay. */
  void reschedule(Lease revoked, long delayMillis) {
    update(
        revoked.position(),
        slot -> {
          slot.lease = null;
          index.schedule(slot, after(delayMillis, timing));
        });
  }

  /** Undoes a revocation whose commit was refused. The lease then lasts for {@code millis}. */
  void reinstate(Lease revoked, long millis) {
    update(
        revoked.position(),
        slot -> {
          revoked.setValid(true);
          index.schedule(slot, after(millis, revoked.timing()));
        });
  }

  /** Whether the start of a first attempt in {@code lane} must be stored. */
  boolean marksRuns(int lane) {
    return endedRuns.get(lane) < CrashIsolation.MARKED_RUNS;
  }

  void runEnded(int lane) {
    if (marksRuns(lane)) {
      endedRuns.incrementAndGet(lane);
    }
  }

  // For the writer.

  void queueChanged(DestinationView queue) {
    lock.lock();
    try {
      index.trim(queue);
    } finally {
      signalAndUnlock();
    }
  }

  /** Creates no work, so it wakes no receiver. */
  void messageChanged(Position position, boolean removed) {
    lock.lock();
    try {
      Slot slot = index.find(position);
      if (slot != null && removed) {
        index.remove(slot);
      } else if (slot != null) {
        index.invalidate(slot);
      }
    } finally {
      lock.unlock();
    }
  }

  /** A message no longer waits for a retry. It may have been removed instead. */
  void waitEnded(Position position) {
    lock.lock();
    try {
      if (index.find(position) == null
          && visible.find(id).filter(queue -> queue.holds(position)).isPresent()) {
        index.rescan(position);
      }
    } finally {
      signalAndUnlock();
    }
  }

  /** A branch has ended. If it committed, {@link #messageChanged} follows. */
  void holdReleased(Position position) {
    lock.lock();
    try {
      Slot slot = index.find(position);
      if (slot == null) {
        index.rescan(position);
      } else if (slot.lease == null) {
        index.schedule(slot, slot.deadline());
      } else if (slot.lease.isValid()) {
        OptionalLong delay = slot.lease.branchEnded();
        index.schedule(
            slot, delay.isPresent() ? after(delay.getAsLong(), timing) : slot.deadline());
      }
    } finally {
      signalAndUnlock();
    }
  }

  /** Lets every blocked receiver see that the queue or the store is gone. */
  void wakeAll() {
    lock.lock();
    try {
      waiters.wakeAll();
    } finally {
      lock.unlock();
    }
  }

  private void update(Position position, Consumer<Slot> action) {
    lock.lock();
    try {
      Slot slot = index.find(position);
      if (slot != null) {
        action.accept(slot);
      }
    } finally {
      signalAndUnlock();
    }
  }

  /** Wakes one receiver if there is work. That one wakes the next in turn when it leaves. */
  private void signalAndUnlock() {
    try {
      if (hasCandidates()) {
        waiters.wakeOne();
      } else {
        waiters.wakeBy(
            Math.min(index.nextDueAtMillis(), scheduledAtMillis()),
            index.nextMonotonicDueAtMillis());
      }
    } finally {
      lock.unlock();
    }
  }

  private Deadline after(long millis, LeaseTiming by) {
    return Deadline.after(millis, by.isMonotonic(), clock);
  }
}
