package io.levee.narayana.jdbc;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.transaction.xa.Xid;

/**
 * What a database's transactions and its recovery tell each other. A transaction reports trouble,
 * which starts recovery. Recovery records whether this node's branches may be holding locks.
 */
public final class DatabaseHealth {

  /** A session, and the branch that it may have prepared. */
  record Abandoned(Session.Handle session, Optional<Xid> branch) {}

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
  void abandon(Session session, Optional<Xid> branch) {
    synchronized (this) {
      session
          .handle()
          .filter(Session.Handle::direct)
          .ifPresent(handle -> abandoned.add(new Abandoned(handle, branch)));
    }
    report();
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
