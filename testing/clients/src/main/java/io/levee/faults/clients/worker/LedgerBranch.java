package io.levee.faults.clients.worker;

import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * One branch of the second resource, whose data is the journal. It stands for a database that never
 * fails: it forces two-phase commit, and records each commit once.
 */
final class LedgerBranch implements XAResource {

  private Runnable write; // null once the branch has ended

  LedgerBranch(Runnable write) {
    this.write = write;
  }

  /** Returns a resource for recovery scans, which find nothing. */
  static XAResource withoutWork() {
    return new LedgerBranch(null);
  }

  @Override
  public int prepare(Xid xid) {
    return XA_OK;
  }

  @Override
  public synchronized void commit(Xid xid, boolean onePhase) throws XAException {
    if (write == null) {
      throw new XAException(XAException.XAER_NOTA);
    }
    write.run();
    write = null;
  }

  @Override
  public synchronized void rollback(Xid xid) {
    write = null;
  }

  @Override
  public boolean isSameRM(XAResource other) {
    return other instanceof LedgerBranch;
  }

  @Override
  public Xid[] recover(int flags) {
    return new Xid[0];
  }

  @Override
  public void start(Xid xid, int flags) {}

  @Override
  public void end(Xid xid, int flags) {}

  @Override
  public void forget(Xid xid) {}

  @Override
  public int getTransactionTimeout() {
    return 0;
  }

  @Override
  public boolean setTransactionTimeout(int seconds) {
    return false;
  }
}
