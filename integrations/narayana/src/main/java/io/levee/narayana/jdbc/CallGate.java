package io.levee.narayana.jdbc;

import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Keeps JDBC calls and the end of their branch apart. A driver returns to auto-commit when the
 * branch is rolled back, so a call that overlapped the rollback would be committed by itself.
 */
final class CallGate {

  private static final System.Logger log = System.getLogger(CallGate.class.getName());
  private static final long CANCEL_INTERVAL_MILLIS = 50;
  private static final long ABORT_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long BLOCKED_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * A running JDBC call.
   *
   * @param target the statement to cancel, or any other object
   * @param fetch whether it is a call of a result set
   */
  record Call(Thread thread, Object target, boolean fetch) {}

  private final List<Call> running = new ArrayList<>();
  private long busySinceNanos;
  private long busyNanos;
  private boolean closed;
  private volatile boolean cancelIgnored;

  /** Returns false if the gate is closed. Otherwise the caller must {@link #exit}. */
  synchronized boolean enter(Call call) {
    if (running.isEmpty()) {
      busySinceNanos = System.nanoTime();
    }
    return !closed && running.add(call);
  }

  /** Returns for how long any call was running. */
  synchronized long busyNanos() {
    return busyNanos;
  }

  /** Returns whether a call other than a fetch outlasted its cancel, as on a hung socket. */
  boolean wasCancelIgnored() {
    return cancelIgnored;
  }

  /** Returns whether a call has run for a second. If so, no more calls are admitted. */
  synchronized boolean closeIfBlocked() {
    boolean blocked = !running.isEmpty() && System.nanoTime() - busySinceNanos >= BLOCKED_NANOS;
    closed |= blocked;
    return blocked;
  }

  synchronized void exit(Call call) {
    running.remove(call);
    if (running.isEmpty()) {
      busyNanos += System.nanoTime() - busySinceNanos;
    }
    if (closed) {
      notifyAll();
    }
  }

  /**
   * Admits no more calls, cancels the running statements, and waits until every call has returned.
   * It waits through interrupts, which Narayana sends to a rollback that takes long.
   *
   * @param abort runs once if a call is still running after a second. A cancel does not reach every
   *     call: PostgreSQL's driver ignores it while a result set fetches rows. Returns whether the
   *     connection is closed
   * @return whether a call was running
   */
  boolean close(BooleanSupplier abort) {
    long start = System.nanoTime();
    boolean aborted = false;
    boolean disconnected = false;
    List<Call> calls = closeAndList();
    boolean cancellable = calls.stream().anyMatch(call -> !call.fetch());
    boolean overlapped = !calls.isEmpty();
    boolean interrupted = false;
    while (!calls.isEmpty()) {
      if (disconnected) {
        calls.forEach(this::wake);
      }
      if (!aborted && System.nanoTime() - start >= ABORT_AFTER_NANOS) {
        aborted = true;
        disconnected = abort.getAsBoolean();
      }
      calls.forEach(CallGate::cancel); // repeated, because drivers ignore an early cancel
      try {
        awaitExit();
      } catch (InterruptedException e) {
        interrupted = true;
      }
      calls = closeAndList();
    }
    if (cancellable && System.nanoTime() - start >= ABORT_AFTER_NANOS) {
      cancelIgnored = true;
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return overlapped;
  }

  private synchronized List<Call> closeAndList() {
    closed = true;
    return List.copyOf(running);
  }

  @SuppressWarnings("WaitNotInLoop") // the loop is in close, which cancels without the monitor
  private synchronized void awaitExit() throws InterruptedException {
    if (!running.isEmpty()) {
      wait(CANCEL_INTERVAL_MILLIS);
    }
  }

  /** PostgreSQL's driver parks a call behind an open COPY, and an abort does not wake it. */
  private synchronized void wake(Call call) {
    if (running.contains(call) && call.thread().getState() == Thread.State.WAITING) {
      call.thread().interrupt();
    }
  }

  private static void cancel(Call call) {
    if (call.target() instanceof Statement statement) {
      try {
        statement.cancel();
      } catch (SQLException | RuntimeException e) {
        log.log(Level.DEBUG, "Cannot cancel a statement; its branch waits for it", e);
      }
    }
  }
}
