package io.levee.dtx;

import io.levee.store.BranchId;
import io.levee.store.StoreTransaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * One thread's access to a store in XA transactions. Enlist {@link #resource} with the transaction
 * manager, then do the work in {@link #transaction}. The transaction manager commits or rolls it
 * back.
 *
 * <p>The transaction manager may prepare, commit or roll back a delisted branch from any thread and
 * through any session, even a closed one.
 */
public final class XaSession implements AutoCloseable {

  /** {@code ambiguous} once the thread has tried to start another branch on top of this one. */
  private record Association(ActiveBranch branch, boolean ambiguous) {}

  private final XaResourceManager manager;
  private final Supplier<?> transactionKey;
  private final boolean ofConsumer;
  private final XAResource resource = new Resource();
  private final Map<Object, Association> associations = new HashMap<>(2); // guarded by this
  private int timeoutSeconds;
  private boolean closed;

  XaSession(XaResourceManager manager, Supplier<?> transactionKey, boolean ofConsumer) {
    this.manager = manager;
    this.transactionKey = transactionKey;
    this.ofConsumer = ofConsumer;
  }

  boolean ofConsumer() {
    return ofConsumer;
  }

  /**
   * Returns the resource to enlist with the transaction manager; always the same object.
   *
   * <p>Its {@code setTransactionTimeout} applies to branches that this session starts afterwards.
   * The default, 0, means no timeout, and prepared branches never time out. A recovery scan returns
   * all in-doubt and heuristically completed branches at {@code TMSTARTRSCAN}, and nothing on later
   * calls.
   */
  public XAResource resource() {
    return resource;
  }

  /**
   * Returns the store transaction of the branch that this session is associated with. Only the
   * transaction manager may end it: its commit and rollback methods throw {@link
   * IllegalStateException}.
   *
   * @throws IllegalStateException if the session is associated with no branch, if the branch has
   *     timed out, or if the session refused to start a second branch and so cannot tell which of
   *     the two the caller means
   */
  public StoreTransaction transaction() {
    return transaction(transactionKey.get());
  }

  private synchronized StoreTransaction transaction(Object key) {
    Association association = associations.get(key);
    if (association == null) {
      throw new IllegalStateException(
          "The session is not associated with an XA branch. Enlist its XAResource, or call"
              + " MessageStore.begin() for a local transaction.");
    }
    if (association.ambiguous()) {
      throw new IllegalStateException(
          "The session was enlisted in a second transaction while it was associated with the first."
              + " For REQUIRES_NEW, open it with openSession(registry::getTransactionKey).");
    }
    try {
      manager.requireInTime(association.branch());
    } catch (XAException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
    return association.branch().shared();
  }

  /**
   * Closes the session, and rolls back every branch in which it has started work without ending it.
   * To keep that work, delist the resource first. Closing again has no effect.
   */
  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      associations.clear();
      manager.abandon(this);
    }
  }

  private synchronized void start(Object key, BranchId id, int flags) throws XAException {
    requireOpen();
    Association current = associations.get(key);
    if (current != null) {
      BranchId currentId = current.branch().id();
      if (!currentId.equals(id)) {
        associations.put(key, new Association(current.branch(), true));
      }
      throw XaErrors.of(
          XAException.XAER_PROTO,
          "The session is already associated with branch " + currentId + ". Call end() first.");
    }
    ActiveBranch branch =
        switch (flags) {
          case XAResource.TMNOFLAGS -> manager.begin(id, this, timeoutSeconds);
          case XAResource.TMJOIN -> manager.join(id, this, false);
          case XAResource.TMRESUME -> manager.join(id, this, true);
          default -> throw badFlags("start", flags);
        };
    associations.put(key, new Association(branch, false));
  }

  private synchronized void end(BranchId id, int flags) throws XAException {
    // Narayana ends every resource that has joined a branch again, even a delisted one. It ignores
    // the XAER_PROTO that follows, but would roll back after XAER_RMFAIL.
    if (closed && !manager.isCommittable(id)) {
      throw sessionClosed();
    }
    if (flags != XAResource.TMSUCCESS
        && flags != XAResource.TMFAIL
        && flags != XAResource.TMSUSPEND) {
      throw badFlags("end", flags);
    }
    boolean here = associations.values().removeIf(each -> each.branch().id().equals(id));
    if (!here && flags == XAResource.TMSUSPEND) {
      throw XaErrors.of(
          XAException.XAER_PROTO, "The session is not associated with branch " + id + ".");
    }
    manager.leave(id, this, flags);
  }

  private synchronized void requireOpen() throws XAException {
    if (closed) {
      throw sessionClosed();
    }
  }

  private static XAException sessionClosed() {
    return XaErrors.of(XAException.XAER_RMFAIL, "The session is closed.");
  }

  private static XAException badFlags(String call, int flags) {
    return XaErrors.of(
        XAException.XAER_INVAL, "Invalid flags for %s: 0x%08x.".formatted(call, flags));
  }

  /** The manager's side of the session. */
  private final class Resource implements XAResource {

    private List<BranchId> scan; // null while no scan is open; guarded by the session

    @Override
    public void start(Xid xid, int flags) throws XAException {
      XaSession.this.start(transactionKey.get(), BranchXid.branch(xid), flags);
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
      XaSession.this.end(BranchXid.branch(xid), flags);
    }

    @Override
    public int prepare(Xid xid) throws XAException {
      BranchId id = BranchXid.branch(xid);
      return manager.prepare(id);
    }

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
      BranchId id = BranchXid.branch(xid);
      if (onePhase) {
        manager.commitOnePhase(id);
      } else {
        manager.commitPrepared(id);
      }
    }

    @Override
    public void rollback(Xid xid) throws XAException {
      BranchId id = BranchXid.branch(xid);
      manager.rollback(id);
    }

    @Override
    public void forget(Xid xid) throws XAException {
      BranchId id = BranchXid.branch(xid);
      manager.forget(id);
    }

    /**
     * A scan answers everything at its start, as of that moment, and nothing more until its end.
     */
    @Override
    public Xid[] recover(int flags) throws XAException {
      requireOpen();
      if ((flags & ~(TMSTARTRSCAN | TMENDRSCAN)) != 0) {
        throw badFlags("recover", flags);
      }
      synchronized (XaSession.this) {
        boolean starts = (flags & TMSTARTRSCAN) != 0;
        if (!starts && scan == null) {
          throw XaErrors.of(
              XAException.XAER_INVAL, "No recovery scan is open. Start one with TMSTARTRSCAN.");
        }
        scan = starts ? manager.recover() : List.of();
        Xid[] found = scan.stream().map(BranchXid::new).toArray(Xid[]::new);
        scan = (flags & TMENDRSCAN) != 0 ? null : new ArrayList<>();
        return found;
      }
    }

    @Override
    public boolean isSameRM(XAResource other) {
      return other instanceof Resource resource && resource.manager() == manager;
    }

    private XaResourceManager manager() {
      return manager;
    }

    @Override
    public int getTransactionTimeout() {
      synchronized (XaSession.this) {
        return timeoutSeconds;
      }
    }

    /** For branches that this session begins from now on; 0 for none. */
    @Override
    public boolean setTransactionTimeout(int seconds) throws XAException {
      if (seconds < 0) {
        throw XaErrors.of(
            XAException.XAER_INVAL,
            "Invalid timeout: " + seconds + " s. Use a positive value, or 0 for no timeout.");
      }
      synchronized (XaSession.this) {
        timeoutSeconds = seconds;
      }
      return true;
    }

    @Override
    public String toString() {
      return "XAResource of " + Integer.toHexString(System.identityHashCode(XaSession.this));
    }
  }
}
