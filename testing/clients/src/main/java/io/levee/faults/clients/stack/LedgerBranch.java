package io.levee.faults.clients.stack;

import io.levee.testkit.StubResource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * One branch of the second resource, whose data is the history. It stands for a database that never
 * fails: it forces two-phase commit, and records each commit once.
 */
final class LedgerBranch extends StubResource {

  private Runnable write; // null once the branch has ended

  /** Without a {@code write}, it serves recovery scans, which find nothing. */
  LedgerBranch(Runnable write) {
    this.write = write;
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
}
