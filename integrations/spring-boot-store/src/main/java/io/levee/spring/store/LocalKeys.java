package io.levee.spring.store;

import io.levee.spring.store.LocalTransactionManager.Work;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import io.levee.store.Position;
import io.levee.store.QueueDelivery;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.dao.CannotAcquireLockException;

/**
 * The keys of jobs without a database. The hash of a job's key is its identity in the store, so
 * whatever takes the job out of its queue frees the key. A key has two identities, because a
 * running job leaves its key to a successor. Two are enough, because the jobs of a key run one at a
 * time.
 */
final class LocalKeys {

  private static final String PREFIX = "levee.key:";

  private record Key(Destination queue, Bytes producer) {
    Key(Destination queue, String key) {
      this(queue, Bytes.utf8(PREFIX + key));
    }

    List<Slot> slots() {
      return List.of(new Slot(this, 0), new Slot(this, 1));
    }

    @Override
    public String toString() {
      return "a key of queue '%s'".formatted(PlainText.of(queue.name()));
    }
  }

  private record Slot(Key key, int number) {
    MessageIdentity identity() {
      return new MessageIdentity(key.producer(), number);
    }
  }

  private enum State {
    FREE,
    WAITING,
    RUNNING
  }

  /** An attempt, which lasts until its message has gone or the store has counted its failure. */
  private record Run(Key key, Position position, int failures) {}

  private final Supplier<MessageStore> store;
  private final KeyLocks<Key> locks = new KeyLocks<>();

  /** What the transactions that have locked keys have done to them so far. */
  private final Set<Slot> added = ConcurrentHashMap.newKeySet();

  private final Set<Slot> cancelled = ConcurrentHashMap.newKeySet();

  private final Map<Thread, Run> lastRuns = new ConcurrentHashMap<>();

  /** Keep a job from starting while its key is looked up. */
  private final List<ReentrantLock> stripes =
      Stream.generate(ReentrantLock::new).limit(64).toList();

  LocalKeys(Supplier<MessageStore> store) {
    this.store = store;
  }

  /** Returns the key of the job with this identity, if it has one. */
  static Optional<String> keyOf(Optional<MessageIdentity> identity) {
    return identity
        .map(it -> it.producer().toUtf8())
        .filter(producer -> producer.startsWith(PREFIX))
        .map(producer -> producer.substring(PREFIX.length()));
  }

  /** Passes the new job's identity to {@code enqueue}, unless a job with the key is waiting. */
  boolean add(Destination queue, String name, Work work, Consumer<MessageIdentity> enqueue) {
    Key key = new Key(queue, name);
    return change(
        key,
        work,
        () -> {
          List<State> states = states(key);
          if (states.contains(State.WAITING)) {
            return false;
          }
          Slot free = key.slots().get(states.indexOf(State.FREE));
          enqueue.accept(free.identity());
          added.add(free);
          return true;
        });
  }

  /** Removes the jobs with the key that are not running, and returns whether there was one. */
  boolean cancel(Destination queue, String name, Work work) {
    Key key = new Key(queue, name);
    return change(
        key,
        work,
        () -> {
          List<State> states = states(key);
          List<Slot> waiting =
              key.slots().stream()
                  .filter(slot -> states.get(slot.number()) == State.WAITING)
                  .toList();
          for (Slot slot : waiting) {
            work.writes(store.get()).remove(queue, slot.identity());
            added.remove(slot);
            cancelled.add(slot);
          }
          return !waiting.isEmpty();
        });
  }

  /** A transaction that changes a key keeps its lock to the end. */
  private boolean change(Key key, Work work, Supplier<Boolean> change) {
    boolean first = locks.lock(key, work);
    boolean changed = false;
    try {
      changed = withoutStarts(key, change);
      return changed;
    } finally {
      if (first && changed) {
        work.atEnd(() -> {
          key.slots().forEach(added::remove);
          key.slots().forEach(cancelled::remove);
          locks.unlock(key);
        });
      } else if (first) {
        locks.unlock(key);
      }
    }
  }

  /**
   * Notes that this thread runs {@code delivery}. Returns false if it must not run now: it has been
   * cancelled, if only by an open transaction, or another job with its key is running.
   */
  boolean start(QueueDelivery delivery) {
    StoredMessage message = delivery.message();
    if (keyOf(message.identity()).isEmpty()) {
      return true;
    }
    MessageIdentity identity = message.identity().orElseThrow();
    Key key = new Key(delivery.queue(), identity.producer());
    lastRuns.remove(Thread.currentThread());
    return withoutStarts(
        key,
        () -> {
          if (cancelled.contains(new Slot(key, (int) identity.sequence()))
              || running(key).isPresent()
              || !store
                  .get()
                  .locate(key.queue(), identity)
                  .equals(Optional.of(message.position()))) {
            return false;
          }
          lastRuns.put(
              Thread.currentThread(), new Run(key, message.position(), message.redeliveries()));
          return true;
        });
  }

  private boolean withoutStarts(Key key, Supplier<Boolean> action) {
    ReentrantLock stripe = stripes.get(Math.floorMod(key.hashCode(), stripes.size()));
    stripe.lock();
    try {
      return action.get();
    } finally {
      stripe.unlock();
    }
  }

  /** Looks for delayed jobs first, because they move into the queue and never back. */
  private List<State> states(Key key) {
    MessageStore messages = store.get();
    Optional<Position> running = running(key);
    List<Slot> delayed =
        key.slots().stream()
            .filter(slot -> messages.delays().findJob(key.queue(), slot.identity()).isPresent())
            .toList();
    if (messages.find(key.queue()).orElseThrow().delayedCount() > 0) {
      // A job that has just become due is in neither place until an earlier commit is confirmed.
      StoreTransaction nothing = messages.begin();
      nothing.cancelJob(key.queue(), new DelayedJob.Key(0, 0));
      LocalTransactionManager.commit(nothing, CommitDurability.BUFFERED);
    }
    return key.slots().stream()
        .map(slot -> {
          if (added.contains(slot)) {
            return State.WAITING;
          }
          if (cancelled.contains(slot)) {
            return State.FREE;
          }
          Optional<Position> position = messages.locate(key.queue(), slot.identity());
          if (position.isEmpty()) {
            return delayed.contains(slot) ? State.WAITING : State.FREE;
          }
          return position.equals(running) ? State.RUNNING : State.WAITING;
        })
        .toList();
  }

  private Optional<Position> running(Key key) {
    lastRuns.keySet().removeIf(worker -> !worker.isAlive());
    return lastRuns.values().stream()
        .filter(run -> run.key().equals(key))
        .filter(run ->
            store
                .get()
                .read(run.position())
                .filter(now -> now.redeliveries() == run.failures())
                .isPresent())
        .map(Run::position)
        .findAny();
  }

  /**
   * Exclusive locks that belong to transactions, like a database's row locks. A wait ends at the
   * transaction's timeout, and one that would deadlock is refused.
   */
  private static final class KeyLocks<K> {

    private final ReentrantLock guard = new ReentrantLock();
    private final Condition released = guard.newCondition();
    private final Map<K, Work> owners = new HashMap<>();
    private final Map<Thread, K> awaited = new HashMap<>();

    /** Returns false if {@code work} had the lock already. */
    boolean lock(K key, Work work) {
      guard.lock();
      try {
        while (owners.containsKey(key)) {
          if (owners.get(key).equals(work)) {
            return false;
          }
          refuseDeadlock(key, work);
          awaited.put(work.thread(), key);
          if (work.hasTimeout()) {
            released.await(work.getTimeToLiveInMillis(), TimeUnit.MILLISECONDS);
          } else {
            released.await();
          }
        }
        owners.put(key, work);
        return true;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CannotAcquireLockException("Interrupted while another transaction had " + key, e);
      } finally {
        awaited.remove(work.thread());
        guard.unlock();
      }
    }

    /** Follows threads, because a suspended transaction waits for the one that suspended it. */
    private void refuseDeadlock(K key, Work work) {
      for (Work owner = owners.get(key);
          owner != null;
          owner = owners.get(awaited.get(owner.thread()))) {
        if (owner.thread().equals(work.thread())) {
          throw new CannotAcquireLockException(
              ("Deadlock: the transaction that has %s waits for this one. Use keys in the same order in"
                      + " all transactions, and not both inside and outside a REQUIRES_NEW.")
                  .formatted(key));
        }
      }
    }

    void unlock(K key) {
      guard.lock();
      try {
        owners.remove(key);
        released.signalAll();
      } finally {
        guard.unlock();
      }
    }
  }
}
