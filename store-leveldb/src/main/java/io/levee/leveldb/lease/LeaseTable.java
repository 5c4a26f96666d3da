package io.levee.leveldb.lease;

import io.levee.leveldb.commit.Access;
import io.levee.leveldb.lease.DispatchIndex.Slot;
import io.levee.leveldb.read.MessageReader;
import io.levee.leveldb.visible.Visible;
import io.levee.leveldb.visible.Visible.DestinationView;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.Position;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoredMessage;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * The leases, delays and blocked receivers of one queue, all in memory. Thread-safe.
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

  private final int id;
  private final Access access;
  private final Visible visible;
  private final InstantSource clock;
  private final ReentrantLock lock = new ReentrantLock();
  private final Waiters waiters = new Waiters(lock);
  private final DispatchIndex index;

  LeaseTable(
      DestinationView queue,
      Access access,
      Visible visible,
      MessageReader messages,
      InstantSource clock) {
    this.id = queue.id();
    this.access = access;
    this.visible = visible;
    this.clock = clock;
    this.index = new DispatchIndex(messages, queue.options().lanes());
  }

  // For receivers.

  /** Claims the next message for {@code source}, and waits for one up to the timeout. */
  Optional<Claim> claim(StoredWorkQueue source, long timeoutNanos) throws InterruptedException {
    long begin = System.nanoTime();
    lock.lockInterruptibly();
    try {
      while (true) {
        long now = clock.millis();
        Optional<Claim> claim = access.reading(() -> claimNow(source, now));
        long left = timeoutNanos - (System.nanoTime() - begin);
        if (claim.isPresent() || left <= 0) {
          return claim;
        }
        waiters.await(left, index.nextDueAtMillis(), now);
      }
    } finally {
      signalAndUnlock();
    }
  }

  private Optional<Claim> claimNow(StoredWorkQueue source, long now) {
    DestinationView queue = visible.find(id).orElseThrow(() -> removed(source.destination()));
    for (Slot slot = index.first(queue, now); slot != null; slot = index.first(queue, now)) {
      if (visible.holds().contains(slot.position)) {
        index.suspend(slot);
        continue;
      }
      // Scheduled before the read, so that an unreadable message does not block the others.
      index.schedule(slot, after(now, source.options().leaseMillis()));
      Optional<StoredMessage> message = index.read(slot);
      if (message.isEmpty() || isExpired(message.get(), queue, now)) {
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
    return ifActive(lease, slot -> index.schedule(slot, after(clock.millis(), millis)));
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
          index.schedule(slot, after(clock.millis(), delayMillis));
        });
  }

  /** Undoes a revocation whose commit was refused. The lease then lasts for {@code millis}. */
  void reinstate(Lease revoked, long millis) {
    update(
        revoked.position(),
        slot -> {
          revoked.setValid(true);
          index.schedule(slot, after(clock.millis(), millis));
        });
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

  /** A branch has ended. If it committed, {@link #messageChanged} follows. */
  void holdReleased(Position position) {
    lock.lock();
    try {
      Slot slot = index.find(position);
      if (slot == null) {
        index.rescan(position);
      } else if (slot.lease == null) {
        index.schedule(slot, slot.dueAtMillis());
      } else if (slot.lease.isValid()) {
        OptionalLong delay = slot.lease.branchEnded();
        index.schedule(
            slot,
            delay.isPresent() ? after(clock.millis(), delay.getAsLong()) : slot.dueAtMillis());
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
      if (visible.find(id).filter(index::hasCandidates).isPresent()) {
        waiters.wakeOne();
      } else {
        waiters.wakeBy(index.nextDueAtMillis());
      }
    } finally {
      lock.unlock();
    }
  }

  private static long after(long nowMillis, long millis) {
    return nowMillis > Long.MAX_VALUE - millis ? Long.MAX_VALUE : nowMillis + millis;
  }
}
