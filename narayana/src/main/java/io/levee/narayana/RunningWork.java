package io.levee.narayana;

import io.levee.store.worker.ConsumerLog;
import io.levee.store.worker.JvmExit;
import jakarta.transaction.Status;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The threads that are in a handler or in {@code transact}. A close waits for their work. */
final class RunningWork {

  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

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
    while (anyCanFinish() && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(CHECK_NANOS);
    }
  }

  private boolean anyCanFinish() {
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
