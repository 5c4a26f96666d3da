package io.levee.narayana.jdbc;

import io.levee.store.ConnectionPoolStatus;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limits the borrowed connections of one database, without deadlocking nested transactions.
 *
 * <p>A thread's first connection must leave a reserve free, its second one less, and so on. The
 * thread that holds the most can therefore always continue. Connections to all databases count,
 * because two threads can borrow from two databases in opposite order.
 */
final class BorrowLimit {

  /** The limit has kept a thread from getting a connection. */
  static final class ExceededException extends SQLTransientConnectionException {
    private static final long serialVersionUID = 1L;

    /** Whether the waiting threads themselves held every connection. */
    final boolean deadlock;

    ExceededException(String message, boolean deadlock) {
      super(message, "08001");
      this.deadlock = deadlock;
    }
  }

  /** The right to one connection. */
  final class Permit {
    private final AtomicInteger holder = HELD.get();
    private final int depth = holder.get();
    private final long arrival = arrivals++;
    private final Condition turn = lock.newCondition();
    private int levels;
    private boolean overdue;

    /** Any thread may call it, also twice. */
    void release() {
      lock.lock();
      try {
        if (granted.remove(this)) {
          holder.addAndGet(-levels);
          signalNext();
        }
      } finally {
        lock.unlock();
      }
    }
  }

  static final ThreadLocal<Long> WAITED_NANOS = ThreadLocal.withInitial(() -> 0L);

  private static final int MAX_RESERVE = 4;
  private static final ThreadLocal<AtomicInteger> HELD =
      ThreadLocal.withInitial(AtomicInteger::new);

  final ReservationPolicy policy = new ReservationPolicy();

  private final ReentrantLock lock = new ReentrantLock();
  private final Set<Permit> granted = new HashSet<>();
  private final TreeSet<Permit> waiting =
      new TreeSet<>(
          Comparator.<Permit>comparingInt(permit -> -permit.depth)
              .thenComparingLong(permit -> permit.arrival));
  private final String database;
  private final int maxConnections;
  private final int reserve;
  private final long maxWaitNanos;
  private long arrivals;
  private long timeouts;

  BorrowLimit(String database, int maxConnections, Duration maxWait) {
    this.database = database;
    this.maxConnections = maxConnections;
    this.reserve = Math.max(1, Math.min(MAX_RESERVE, size() / 4));
    this.maxWaitNanos = TimeUnit.NANOSECONDS.convert(maxWait);
  }

  /** Returns how many connections the pools may have. Recovery has one of its own. */
  int size() {
    return maxConnections - 1;
  }

  /** The permit adds {@code levels} to its thread's depth of nesting. */
  Permit acquire(int levels) throws SQLException {
    lock.lock();
    try {
      Permit permit = new Permit();
      waiting.add(permit);
      try {
        awaitTurn(permit);
        granted.add(permit);
        permit.levels = levels;
        permit.holder.addAndGet(levels);
        return permit;
      } finally {
        waiting.remove(permit);
        signalNext();
      }
    } finally {
      lock.unlock();
    }
  }

  private void awaitTurn(Permit permit) throws SQLException {
    long nanos = maxWaitNanos;
    while (waiting.first() != permit || !fits(permit)) {
      if (permit.depth > 0 && isDeadlocked()) {
        throw exceeded(
            "this thread holds %d, and every thread that holds one needs another"
                .formatted(permit.depth),
            true);
      }
      if (nanos <= 0) {
        throw exceeded(
            "none became free within %d ms".formatted(TimeUnit.NANOSECONDS.toMillis(maxWaitNanos)),
            false);
      }
      long begin = System.nanoTime();
      try {
        long later = permit.overdue ? 0 : maxWaitNanos / 2;
        nanos = permit.turn.awaitNanos(nanos - later) + later;
        permit.overdue = nanos <= maxWaitNanos / 2;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw exceeded("the thread was interrupted while it waited", false);
      } finally {
        WAITED_NANOS.set(WAITED_NANOS.get() + System.nanoTime() - begin);
      }
    }
  }

  /**
   * After half its wait, nested use takes any free connection. The thread that has the reserved one
   * may be waiting for this thread's row lock.
   */
  private boolean fits(Permit permit) {
    int keep = permit.overdue && permit.depth > 0 ? 0 : Math.max(0, reserve - permit.depth);
    return size() - granted.size() > keep;
  }

  @SuppressWarnings("ReferenceEquality") // a holder is an identity
  private boolean isDeadlocked() {
    return granted.size() == size()
        && granted.stream()
            .allMatch(held -> waiting.stream().anyMatch(next -> next.holder == held.holder));
  }

  private void signalNext() {
    if (!waiting.isEmpty() && fits(waiting.first())) {
      waiting.first().turn.signal();
    }
  }

  private ExceededException exceeded(String reason, boolean deadlock) {
    timeouts++;
    return new ExceededException(
        ("Cannot get a connection to %s: %s. In use: %d. Waiting threads: %d. The limit is %d, with"
                + " 1 reserved for recovery and %d for nested transactions. Close connections"
                + " sooner, or raise maxConnections in Builder.database.%s")
            .formatted(
                database,
                reason,
                granted.size(),
                waiting.size(),
                maxConnections,
                reserve,
                policy.advice()),
        deadlock);
  }

  ConnectionPoolStatus status(int open) {
    lock.lock();
    try {
      return new ConnectionPoolStatus(
          maxConnections, open, granted.size(), waiting.size(), timeouts);
    } finally {
      lock.unlock();
    }
  }
}
