package io.levee.dtx;

import io.levee.store.BranchId;
import io.levee.store.CommitDurability;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletionException;
import javax.transaction.xa.XAException;

/**
 * A branch before its prepare: what was asked for in it, who works in it, and whether it can still
 * be committed. It lives in memory only: what is not prepared does not survive the process. Guarded
 * by the {@link XaResourceManager} that has it.
 */
final class ActiveBranch {

  /** How long a timed-out branch is kept, to give a late transaction manager XA_RBTIMEOUT. */
  private static final long KEPT_AFTER_TIMEOUT_MILLIS = 60_000;

  private final BranchId id;
  private final StoreTransaction work;
  private final BranchTransaction shared;
  private final long deadlineMillis;
  private final boolean ofConsumer;
  private final Set<XaSession> working = new HashSet<>();
  private final Set<XaSession> suspended = new HashSet<>();
  private int rollbackCode; // 0 while it can be committed
  private String rollbackReason = "";

  /** A branch that is rolled back when it is not prepared before {@code deadlineMillis}. */
  ActiveBranch(BranchId id, StoreTransaction work, long deadlineMillis, boolean ofConsumer) {
    this.id = id;
    this.work = work;
    this.shared = new BranchTransaction(work);
    this.deadlineMillis = deadlineMillis;
    this.ofConsumer = ofConsumer;
  }

  BranchId id() {
    return id;
  }

  StoreTransaction work() {
    return work;
  }

  /** What its sessions ask for work in. */
  StoreTransaction shared() {
    return shared;
  }

  /** Whether any session works in it, or means to come back. */
  boolean isAssociated() {
    return !working.isEmpty() || !suspended.isEmpty();
  }

  void join(XaSession session) {
    working.add(session);
  }

  void resume(XaSession session) throws XAException {
    if (!suspended.remove(session)) {
      throw XaErrors.of(
          XAException.XAER_PROTO,
          "Cannot resume branch " + id + ": this session did not suspend it.");
    }
    working.add(session);
  }

  void suspend(XaSession session) {
    working.remove(session);
    suspended.add(session);
  }

  /** Ends the part of a session, whether it works or is suspended; whether it had one. */
  boolean leave(XaSession session) {
    boolean worked = working.remove(session);
    return suspended.remove(session) || worked;
  }

  /** From now on it can only be rolled back; the first reason is kept. */
  void markRollbackOnly(int code, String reason) {
    if (rollbackCode == 0) {
      rollbackCode = code;
      rollbackReason = reason;
      discardWork();
    }
  }

  /** A transaction holds nothing of the store, so dropping it is a rollback that spares leases. */
  void discardWork() {
    if (!ofConsumer) {
      synchronized (shared) { // a session may be asking for more
        work.rollback();
      }
    }
  }

  /** Commits in one phase. An interrupt would leave a consumer unsure whether its job is done. */
  Receipt commit() {
    if (!ofConsumer) {
      return work.commit();
    }
    try {
      return work.commitAsync(CommitDurability.SYNC).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof StoreException refusal ? refusal.thrownHere() : e;
    }
  }

  /** Rolls it back when its time is over. */
  void expire(long nowMillis) {
    if (nowMillis >= deadlineMillis) {
      markRollbackOnly(
          XAException.XA_RBTIMEOUT, "Branch " + id + " timed out before it was prepared.");
    }
  }

  /** Whether it timed out so long ago that its transaction manager is presumed gone. */
  boolean isAbandoned(long nowMillis) {
    return nowMillis - KEPT_AFTER_TIMEOUT_MILLIS >= deadlineMillis;
  }

  boolean isRollbackOnly() {
    return rollbackCode != 0;
  }

  void requireCommittable() throws XAException {
    if (isRollbackOnly()) {
      throw XaErrors.of(rollbackCode, rollbackReason);
    }
  }
}
