package io.levee.narayana.jdbc;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.Xid;

/**
 * What a database's transactions and its recovery tell each other. A transaction reports trouble,
 * which starts recovery. Recovery records whether this node's branches may be holding locks.
 */
public final class DatabaseHealth {

  /** A session, and its branch if that must be {@linkplain #holdBack held back}. */
  record Abandoned(ServerSession.Handle session, Optional<Xid> branch) {}

  private static final long HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  private final Map<Xid, Long> heldSinceNanos = new HashMap<>();
  private final List<Abandoned> abandoned = new ArrayList<>();
  private volatile Runnable listener = () -> {};
  private volatile Optional<String> writeFault = Optional.empty();
  private long reports;
  private long checkedReports;
  private boolean blocking;
  private boolean unknown;
  private long lastTroubleNanos = System.nanoTime();

  /** Sets what runs after each report. It must not block. */
  public void onReport(Runnable action) {
    listener = action;
  }

  /** Returns why the server has refused a write, unless a branch has committed since. */
  public Optional<String> writeFault() {
    return writeFault;
  }

  void setWriteFault(Optional<String> reason) {
    writeFault = reason;
  }

  void report() {
    synchronized (this) {
      reports++;
    }
    listener.run();
  }

  /** Reports a session that may live on in the server, with its locks, although it is closed. */
  void abandon(ServerSession session, Optional<Xid> branch) {
    synchronized (this) {
      session
          .handle()
          .filter(ServerSession.Handle::direct)
          .ifPresent(handle -> abandoned.add(new Abandoned(handle, branch)));
    }
    report();
  }

  /**
   * Keeps recovery off a branch whose MariaDB session may be ending. Such a session gives up its
   * branch, and leaves the process list, before InnoDB lets go. A commit or rollback in between
   * reports success, but the branch keeps its locks, and is listed again only after a restart.
   * Without the PROCESS privilege nothing shows the end of that moment, so the hold is timed.
   * Recovery keeps the decision in any case; the hold spares the server that restart.
   */
  synchronized void holdBack(Xid branch) {
    dropExpiredHolds();
    heldSinceNanos.put(branch, System.nanoTime());
  }

  /** Returns the branches that recovery must not complete yet. */
  public synchronized List<Xid> heldBack() {
    dropExpiredHolds();
    return List.copyOf(heldSinceNanos.keySet());
  }

  /** Returns the branches whose abandoned sessions recovery has not yet seen gone. */
  public synchronized List<Xid> withOpenSession() {
    return abandoned.stream().flatMap(session -> session.branch().stream()).toList();
  }

  private void dropExpiredHolds() {
    heldSinceNanos.values().removeIf(since -> System.nanoTime() - since > HOLD_NANOS);
  }

  synchronized List<Abandoned> abandoned() {
    return List.copyOf(abandoned);
  }

  synchronized void terminated(Abandoned session) {
    abandoned.remove(session);
  }

  /** Returns the value to pass to {@link #endCheck}. */
  public synchronized long beginCheck() {
    return reports;
  }

  /**
   * Records the result of a recovery pass.
   *
   * @param found whether it found any branch in doubt
   * @param remaining whether one remains
   */
  public synchronized void endCheck(long begun, boolean found, boolean remaining) {
    if (found || blocking || unknown || begun != checkedReports) {
      lastTroubleNanos = System.nanoTime();
    }
    checkedReports = begun;
    blocking = remaining;
    unknown = false;
  }

  /** Records that recovery could not list the branches. */
  public synchronized void failCheck() {
    blocking = false;
    unknown = true;
  }

  synchronized boolean isBlocking() {
    return blocking;
  }

  synchronized boolean hadTroubleSince(long nanos) {
    return blocking || unknown || reports != checkedReports || lastTroubleNanos - nanos > 0;
  }
}
