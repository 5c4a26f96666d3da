package io.levee.narayana.jdbc;

import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Keeps JDBC calls and the end of their branch apart. A driver returns to auto-commit when the
 * branch is rolled back, so a call that overlapped the rollback would be committed by itself.
 */
final class CallGate {

  private static final System.Logger log = System.getLogger(CallGate.class.getName());
  private static final long CANCEL_INTERVAL_MILLIS = 50;
  private static final long ABORT_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long BLOCKED_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final List<Object> running = new ArrayList<>(); // the target of each call
  private long busySinceNanos;
  private boolean closed;

  /** Returns false if the gate is closed. Otherwise the caller must {@link #exit}. */
  synchronized boolean enter(Object target) {
    if (running.isEmpty()) {
      busySinceNanos = System.nanoTime();
    }
    return !closed && running.add(target);
  }

  /** Returns whether a call has run for a second. If so, no more calls are admitted. */
  synchronized boolean closeIfBlocked() {
    boolean blocked = !running.isEmpty() && System.nanoTime() - busySinceNanos >= BLOCKED_NANOS;
    closed |= blocked;
    return blocked;
  }

  synchronized void exit(Object target) {
    running.remove(target);
    if (closed) {
      notifyAll();
    }
  }

  /**
   * Admits no more calls, cancels the running statements, and waits until every call has returned.
   * It waits through interrupts, which Narayana sends to a rollback that takes long.
   *
   * @param abort runs once if a call is still running after a second. A cancel does not reach every
   *     call: PostgreSQL's driver ignores it while a result set fetches rows
   * @return whether a call was running
   */
  boolean close(Runnable abort) {
    long start = System.nanoTime();
    boolean aborted = false;
    List<Object> calls = closeAndList();
    boolean overlapped = !calls.isEmpty();
    boolean interrupted = false;
    while (!calls.isEmpty()) {
      if (!aborted && System.nanoTime() - start >= ABORT_AFTER_NANOS) {
        aborted = true;
        abort.run();
      }
      calls.forEach(CallGate::cancel); // repeated, because drivers ignore an early cancel
      try {
        awaitExit();
      } catch (InterruptedException e) {
        interrupted = true;
      }
      calls = closeAndList();
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return overlapped;
  }

  private synchronized List<Object> closeAndList() {
    closed = true;
    return List.copyOf(running);
  }

  @SuppressWarnings("WaitNotInLoop") // the loop is in close, which cancels without the monitor
  private synchronized void awaitExit() throws InterruptedException {
    if (!running.isEmpty()) {
      wait(CANCEL_INTERVAL_MILLIS);
    }
  }

  private static void cancel(Object target) {
    if (target instanceof Statement statement) {
      try {
        statement.cancel();
      } catch (SQLException | RuntimeException e) {
        log.log(Level.DEBUG, "Cannot cancel a statement; its branch waits for it", e);
      }
    }
  }
}
