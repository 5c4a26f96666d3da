package io.levee.narayana;

import io.levee.store.worker.ConsumerLog;
import io.levee.store.worker.JvmExit;
import jakarta.transaction.Status;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The threads that are in a handler or in {@code transact}. A close waits for their work. */
final class RunningWork {

  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long FIRST_REPORT_SECONDS = 5;
  private static final long REPORT_INTERVAL_SECONDS = 60;

  private final Map<Transaction, Thread> threads = new ConcurrentHashMap<>();

  void enter(Transaction transaction) {
    threads.put(transaction, Thread.currentThread());
  }

  void leave(Transaction transaction) {
    threads.remove(transaction);
  }

  boolean includesThisThread() {
    return threads.containsValue(Thread.currentThread());
  }

  /** Waits until none is active. Rolls back those whose thread has called {@code System.exit}. */
  void await() {
    while (anyCanFinish()) {
      LockSupport.parkNanos(CHECK_NANOS);
    }
  }

  /**
   * Starts a thread that logs what a close is waiting for, until the caller interrupts it. It also
   * rolls back after a {@code System.exit}, because other jobs may wait for those locks.
   */
  Thread watchClose() {
    Thread watcher = new Thread(this::watch, "levee-narayana-close");
    watcher.setDaemon(true);
    watcher.start();
    return watcher;
  }

  private void watch() {
    long begin = System.nanoTime();
    long reportAt = FIRST_REPORT_SECONDS;
    while (!Thread.currentThread().isInterrupted()) {
      anyCanFinish();
      long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin);
      if (seconds >= reportAt) {
        ConsumerLog.warn("Narayana.close() has waited %d s for %s".formatted(seconds, describe()));
        reportAt = seconds + REPORT_INTERVAL_SECONDS;
      }
      LockSupport.parkNanos(CHECK_NANOS);
    }
  }

  private String describe() {
    List<String> names =
        threads.values().stream()
            .filter(thread -> !JvmExit.isCalledBy(thread))
            .map(Thread::getName)
            .toList();
    return names.isEmpty()
        ? "a consumer, a transaction or a recovery scan to end. A thread dump shows which."
        : "the XA transactions of the threads %s. A thread dump shows where they are."
            .formatted(names);
  }

  private synchronized boolean anyCanFinish() {
    boolean any = false;
    for (Map.Entry<Transaction, Thread> each : threads.entrySet()) {
      any |= canFinish(each.getKey(), each.getValue());
    }
    return any;
  }

  private static boolean canFinish(Transaction transaction, Thread thread) {
    try {
      int status = transaction.getStatus();
      if (status != Status.STATUS_ACTIVE && status != Status.STATUS_MARKED_ROLLBACK) {
        return false;
      }
      if (!JvmExit.isCalledBy(thread)) {
        return true;
      }
      transaction.rollback();
    } catch (SystemException | IllegalStateException e) {
      ConsumerLog.warn("Cannot end the XA transaction of thread " + thread.getName(), e);
    }
    return false;
  }
}
