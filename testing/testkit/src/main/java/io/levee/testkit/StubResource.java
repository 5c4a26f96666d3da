package io.levee.testkit;

import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** A resource without data, which votes to commit. Subclasses override the steps they need. */
public class StubResource implements XAResource {

  /** Returns a resource that votes no, so that the others roll back what they have prepared. */
  public static XAResource refusing() {
    return new StubResource() {
      @Override
      public int prepare(Xid xid) throws XAException {
        throw new XAException(XAException.XA_RBROLLBACK);
      }

      @Override
      public void commit(Xid xid, boolean onePhase) {
        throw new IllegalStateException("commit was called after this resource voted to roll back");
      }
    };
  }

  @Override
  public int prepare(Xid xid) throws XAException {
    return XA_OK;
  }

  @Override
  public void start(Xid xid, int flags) {}

  @Override
  public void end(Xid xid, int flags) {}

  @Override
  public void commit(Xid xid, boolean onePhase) throws XAException {}

  @Override
  public void rollback(Xid xid) {}

  @Override
  public void forget(Xid xid) {}

  @Override
  public Xid[] recover(int flag) {
    return new Xid[0];
  }

  @Override
  public boolean isSameRM(XAResource other) {
    return equals(other);
  }

  @Override
  public int getTransactionTimeout() {
    return 0;
  }

  @Override
  public boolean setTransactionTimeout(int seconds) {
    return false;
  }
}
