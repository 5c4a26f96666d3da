package io.levee.dtx.narayana;

import com.arjuna.ats.arjuna.coordinator.BasicAction;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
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

  /** A send takes its transaction id at its start, and can then block under flow control. */
  private static final long SEND_WAIT_MILLIS = 1_000;

  /** The branch that the session was last in, and who started it. */
  private record Association(Xid xid, Thread thread, BasicAction transaction) {}

  private final ResumedBranches resumed;
  private final boolean sendsOutside;
  private final ReadWriteLock sends = new ReentrantReadWriteLock();
  private volatile Association active;
  private volatile BasicAction timedOut;

  SessionResource(String name, XAResource resource, ResumedBranches resumed, boolean sendsOutside) {
    super(name, resource);
    this.resumed = resumed;
    this.sendsOutside = sendsOutside;
  }

  /** Returns false if the session must not send now. Otherwise {@link #endSend} must follow. */
  boolean beginSend() {
    sends.readLock().lock();
    boolean allowed = active != null || (sendsOutside && !isStillInTimedOutTransaction());
    if (!allowed) {
      endSend();
    }
    return allowed;
  }

  void endSend() {
    sends.readLock().unlock();
  }

  /** Narayana leaves such a transaction on its thread until the application ends it. */
  private boolean isStillInTimedOutTransaction() {
    BasicAction transaction = timedOut;
    return transaction != null && transaction.equals(BasicAction.Current());
  }

  @Override
  public void start(Xid xid, int flags) throws XAException {
    resumed.starting(getResource(), xid, flags);
    super.start(xid, flags);
    resumed.started(xid, flags);
    timedOut = null;
    active =
        new Association(xid, Thread.currentThread(), sendsOutside ? BasicAction.Current() : null);
  }

  @Override
  public void end(Xid xid, int flags) throws XAException {
    Association ending = active;
    if (ending != null && isSame(ending.xid(), xid)) {
      timedOut = ending.thread().equals(Thread.currentThread()) ? null : ending.transaction();
      active = null;
      awaitSends();
    }
    super.end(xid, flags);
  }

  private void awaitSends() {
    Lock noSends = sends.writeLock();
    try {
      if (noSends.tryLock(SEND_WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
        noSends.unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the branch must still end
    }
  }

  private static boolean isSame(Xid current, Xid xid) {
    return xid != null
        && current.getFormatId() == xid.getFormatId()
        && Arrays.equals(current.getGlobalTransactionId(), xid.getGlobalTransactionId())
        && Arrays.equals(current.getBranchQualifier(), xid.getBranchQualifier());
  }

  @Override
  public int prepare(Xid xid) throws XAException {
    requireWhole(xid);
    try {
      return super.prepare(xid);
    } catch (XAException e) {
      throw rollBackIfInterrupted(xid, e);
    }
  }

  @Override
  public void commit(Xid xid, boolean onePhase) throws XAException {
    if (onePhase) {
      requireWhole(xid);
    }
    try {
      super.commit(xid, onePhase);
    } catch (XAException e) {
      throw onePhase ? rollBackIfInterrupted(xid, e) : e;
    }
  }

  @Override
  public void rollback(Xid xid) throws XAException {
    resumed.close(xid);
    super.rollback(xid);
  }

  private void requireWhole(Xid xid) throws XAException {
    if (resumed.close(xid)) {
      XAException lost =
          new XAException(
              ("Branch %s on %s was rolled back: it was resumed or joined, and its first part was"
                      + " lost with the connection. Retry it.")
                  .formatted(xid, getJndiName()));
      lost.errorCode = XAException.XA_RBCOMMFAIL;
      throw rolledBack(xid, lost);
    }
  }

  /** After a failover, ActiveMQ's client reports a rollback with this code, but performs none. */
  private XAException rollBackIfInterrupted(Xid xid, XAException failure) {
    return failure.errorCode == XAException.XA_RBINTEGRITY ? rolledBack(xid, failure) : failure;
  }

  private XAException rolledBack(Xid xid, XAException failure) {
    try {
      rollback(xid);
    } catch (XAException e) {
      failure.addSuppressed(e);
    }
    return failure;
  }
}
