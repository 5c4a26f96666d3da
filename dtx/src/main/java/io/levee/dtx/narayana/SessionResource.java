package io.levee.dtx.narayana;

import java.util.Arrays;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * The resource of one JMS session. It knows whether the session is in a branch, and keeps a timeout
 * on another thread from ending the branch during a send.
 */
final class SessionResource extends NamedResource {

  private final boolean sendsOutside;
  private final ReadWriteLock association = new ReentrantReadWriteLock();
  private volatile Xid active;

  SessionResource(String name, XAResource resource, boolean sendsOutside) {
    super(name, resource);
    this.sendsOutside = sendsOutside;
  }

  /** Returns false if the session must not send now. Otherwise {@link #endSend} must follow. */
  boolean beginSend() {
    if (sendsOutside) {
      return true;
    }
    association.readLock().lock();
    if (active == null) {
      association.readLock().unlock();
      return false;
    }
    return true;
  }

  void endSend() {
    if (!sendsOutside) {
      association.readLock().unlock();
    }
  }

  @Override
  public void start(Xid xid, int flags) throws XAException {
    super.start(xid, flags);
    active = xid;
  }

  @Override
  public void end(Xid xid, int flags) throws XAException {
    Lock noSends = association.writeLock();
    noSends.lock();
    try {
      if (isActive(xid)) {
        active = null;
      }
    } finally {
      noSends.unlock();
    }
    super.end(xid, flags);
  }

  private boolean isActive(Xid xid) {
    Xid current = active;
    return current != null
        && xid != null
        && current.getFormatId() == xid.getFormatId()
        && Arrays.equals(current.getGlobalTransactionId(), xid.getGlobalTransactionId())
        && Arrays.equals(current.getBranchQualifier(), xid.getBranchQualifier());
  }

  @Override
  public int prepare(Xid xid) throws XAException {
    try {
      return super.prepare(xid);
    } catch (XAException e) {
      throw rollBackIfInterrupted(xid, e);
    }
  }

  @Override
  public void commit(Xid xid, boolean onePhase) throws XAException {
    try {
      super.commit(xid, onePhase);
    } catch (XAException e) {
      throw onePhase ? rollBackIfInterrupted(xid, e) : e;
    }
  }

  /** After a failover, ActiveMQ's client reports a rollback with this code, but performs none. */
  private XAException rollBackIfInterrupted(Xid xid, XAException failure) {
    if (failure.errorCode == XAException.XA_RBINTEGRITY) {
      try {
        rollback(xid);
      } catch (XAException e) {
        failure.addSuppressed(e);
      }
    }
    return failure;
  }
}
