package io.levee.dtx;

import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.BranchInfo.State;
import io.levee.store.DtxStore;
import io.levee.store.DtxStore.Vote;
import io.levee.store.Internal;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreTransaction;
import io.levee.store.worker.MonotonicClock;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * Makes a store a resource manager in XA transactions (X/Open XA, JTA). Create one for each open
 * store. Each worker thread opens an {@link XaSession} and enlists the session's resource with the
 * transaction manager. A branch that was prepared in one session can be completed in any other,
 * even after a restart.
 *
 * <p>Thread-safe. It does not own the store: close the sessions first, then the store.
 *
 * <p>Store errors become these XA error codes:
 *
 * <ul>
 *   <li>{@code XA_RBINTEGRITY}, or {@code XA_RBTRANSIENT} if a retry may succeed: the store refused
 *       a prepare or a one-phase commit, and the branch is rolled back.
 *   <li>{@code XAER_RMERR}: the store failed during a prepare. If the branch was written, recovery
 *       finds it.
 *   <li>{@code XAER_RMFAIL}: any other write has an unknown outcome, the store is closed or has
 *       failed, or it cannot complete a prepared branch now. The branch stays in doubt until
 *       recovery completes it, once the store has been reopened if necessary.
 *   <li>{@code XA_HEURCOM} or {@code XA_HEURRB}: an operator has already committed or rolled back
 *       the branch.
 * </ul>
 */
public final class XaResourceManager {

  private static final int PAGE = 1_000;

  private final MessageStore store;
  private final InstantSource clock;
  private final Supplier<Optional<String>> owners;
  private final Map<BranchId, ActiveBranch> active = new HashMap<>();
  private final BranchLocks turns = new BranchLocks();

  /**
   * Creates the resource manager of {@code store}, which measures branch timeouts with {@code
   * clock}. The system clock is replaced by a monotonic one.
   */
  public XaResourceManager(MessageStore store, InstantSource clock) {
    this(store, clock, Optional::empty);
  }

  /** Not API. Asks {@code owners} for each branch's {@link DtxStore#owner} as it prepares. */
  @Internal
  public XaResourceManager(
      MessageStore store, InstantSource clock, Supplier<Optional<String>> owners) {
    this.owners = owners;
    this.store = Objects.requireNonNull(store, "store");
    this.clock = MonotonicClock.replacingSystem(Objects.requireNonNull(clock, "clock"));
  }

  /** Creates the resource manager of {@code store}, which times branches with a monotonic clock. */
  public XaResourceManager(MessageStore store) {
    this(store, InstantSource.system());
  }

  /** Opens a session that is used by one thread at a time and works in one branch at a time. */
  public XaSession openSession() {
    return openSession(() -> null);
  }

  /**
   * Opens a session that follows its thread's JTA transaction. Use it where transactions are
   * suspended without being delisted, as Narayana does for {@code REQUIRES_NEW}. The session has
   * one branch in each transaction that enlists it, and {@link XaSession#transaction} returns that
   * of the current transaction.
   *
   * @param transactionKey identifies the calling thread's transaction, or returns null if it has
   *     none; usually {@code TransactionSynchronizationRegistry::getTransactionKey}
   */
  public XaSession openSession(Supplier<?> transactionKey) {
    return new XaSession(this, Objects.requireNonNull(transactionKey, "transactionKey"), false);
  }

  /**
   * Not API. Opens a session for a queue consumer, which settles its deliveries itself. A rollback
   * before the prepare leaves their leases as they are, and a one-phase commit waits through
   * interrupts.
   */
  @Internal
  public XaSession openConsumerSession() {
    return new XaSession(this, () -> null, true);
  }

  // Work.

  ActiveBranch begin(BranchId id, XaSession session, int timeoutSeconds) throws XAException {
    return turns.take(id, () -> beginInTurn(id, session, timeoutSeconds));
  }

  private synchronized ActiveBranch beginInTurn(BranchId id, XaSession session, int timeoutSeconds)
      throws XAException {
    expireAll();
    if (active.containsKey(id) || find(id).isPresent()) {
      throw XaErrors.of(XAException.XAER_DUPID, "Branch " + id + " already exists.");
    }
    long deadlineMillis =
        timeoutSeconds == 0 ? Long.MAX_VALUE : clock.millis() + timeoutSeconds * 1000L;
    ActiveBranch branch = new ActiveBranch(id, beginWork(), deadlineMillis, session.ofConsumer());
    branch.join(session);
    active.put(id, branch);
    return branch;
  }

  private StoreTransaction beginWork() throws XAException {
    try {
      return store.begin();
    } catch (StoreException e) {
      throw XaErrors.unavailable(e);
    }
  }

  /** Frees the work of branches that have timed out, and later drops the branches themselves. */
  private synchronized void expireAll() {
    long nowMillis = clock.millis();
    active.values().forEach(branch -> branch.expire(nowMillis));
    active.values().removeIf(branch -> branch.isAbandoned(nowMillis));
  }

  synchronized boolean isCommittable(BranchId id) {
    ActiveBranch branch = active.get(id);
    return branch != null && !branch.isRollbackOnly();
  }

  synchronized ActiveBranch join(BranchId id, XaSession session, boolean resumes)
      throws XAException {
    ActiveBranch branch = requireActive(id);
    branch.expire(clock.millis());
    if (branch.isRollbackOnly()) {
      branch.leave(session); // else its suspended part would keep the branch from its end
    }
    branch.requireCommittable();
    if (resumes) {
      branch.resume(session);
    } else {
      branch.join(session);
    }
    return branch;
  }

  /**
   * Ends or suspends what {@code session} does in a branch.
   *
   * @param flags of {@link XAResource#end}
   */
  synchronized void leave(BranchId id, XaSession session, int flags) throws XAException {
    ActiveBranch branch = requireActive(id);
    branch.expire(clock.millis());
    if (flags == XAResource.TMSUSPEND && !branch.isRollbackOnly()) {
      branch.suspend(session);
    } else if (!branch.leave(session)) {
      throw XaErrors.of(
          XAException.XAER_PROTO, "The session is not associated with branch " + id + ".");
    }
    if (flags == XAResource.TMFAIL) {
      branch.markRollbackOnly(
          XAException.XA_RBROLLBACK, "Branch " + id + " was ended with TMFAIL.");
    }
    branch.requireCommittable();
  }

  /** Whether work may still be asked for in a branch. */
  synchronized void requireInTime(ActiveBranch branch) throws XAException {
    branch.expire(clock.millis());
    branch.requireCommittable();
  }

  /** Rolls back what a session leaves behind that was not prepared. */
  synchronized void abandon(XaSession session) {
    Iterator<ActiveBranch> all = active.values().iterator();
    while (all.hasNext()) {
      ActiveBranch branch = all.next();
      boolean worked = branch.leave(session);
      if (worked && branch.isAssociated()) {
        branch.markRollbackOnly(
            XAException.XA_RBROLLBACK,
            "A session was closed while still associated with branch " + branch.id() + ".");
      } else if (worked) {
        branch.discardWork();
        all.remove();
      }
    }
  }

  // Outcomes.

  int prepare(BranchId id) throws XAException {
    return turns.take(id, () -> prepareInTurn(id));
  }

  private int prepareInTurn(BranchId id) throws XAException {
    ActiveBranch branch = takeEnded(id, "prepared");
    boolean failedBefore = hasFailed();
    try {
      Vote vote =
          owners
              .get()
              .map(owner -> dtx().prepare(id, branch.work(), owner))
              .orElseGet(() -> dtx().prepare(id, branch.work()));
      return vote == Vote.PREPARED ? XAResource.XA_OK : XAResource.XA_RDONLY;
    } catch (StoreException e) {
      if (e.category() == Category.FATAL && !failedBefore) {
        // Unknown, and presumed rolled back: recovery finds it if it was written.
        throw XaErrors.of(XAException.XAER_RMERR, e.getMessage(), e);
      }
      throw refusal(e);
    }
  }

  private boolean hasFailed() {
    try {
      return !store.status().failure().isEmpty();
    } catch (StoreException e) {
      return true;
    }
  }

  void commitOnePhase(BranchId id) throws XAException {
    turns.take(id, () -> commitOnePhaseInTurn(id));
  }

  private Receipt commitOnePhaseInTurn(BranchId id) throws XAException {
    ActiveBranch branch = takeEnded(id, "committed in one phase");
    try {
      return branch.commit();
    } catch (StoreException e) {
      throw refusal(e);
    }
  }

  /** Takes a branch that nobody works in any more out of the table, to end it. */
  private synchronized ActiveBranch takeEnded(BranchId id, String what) throws XAException {
    ActiveBranch branch = active.get(id);
    if (branch == null) {
      throw notActive(id, what);
    }
    if (branch.isAssociated()) {
      throw XaErrors.of(
          XAException.XAER_PROTO,
          "Branch %s cannot be %s while a session is associated with it. Call end() first."
              .formatted(id, what));
    }
    branch.expire(clock.millis());
    active.remove(id);
    branch.requireCommittable();
    return branch;
  }

  private XAException notActive(BranchId id, String what) throws XAException {
    Optional<BranchInfo> known = find(id);
    return known.isPresent()
        ? XaErrors.of(
            XAException.XAER_PROTO,
            "Branch %s is in state %s and cannot be %s.".formatted(id, known.get().state(), what))
        : unknown(id);
  }

  void commitPrepared(BranchId id) throws XAException {
    turns.take(id, () -> commitPreparedInTurn(id));
  }

  private Receipt commitPreparedInTurn(BranchId id) throws XAException {
    requireNotActive(id);
    try {
      return dtx().commit(id);
    } catch (StoreException e) {
      throw outcome(id, e);
    }
  }

  private synchronized void requireNotActive(BranchId id) throws XAException {
    if (active.containsKey(id)) {
      throw XaErrors.of(
          XAException.XAER_PROTO,
          "Branch " + id + " is not prepared. Call prepare() first, or commit in one phase.");
    }
  }

  void rollback(BranchId id) throws XAException {
    turns.take(id, () -> rollbackActive(id) || rollbackPrepared(id));
  }

  private boolean rollbackPrepared(BranchId id) throws XAException {
    try {
      dtx().rollback(id);
      return true;
    } catch (StoreException e) {
      throw outcome(id, e);
    }
  }

  private synchronized boolean rollbackActive(BranchId id) throws XAException {
    ActiveBranch branch = active.get(id);
    if (branch == null) {
      return false;
    }
    if (branch.isAssociated()) {
      throw XaErrors.of(
          XAException.XAER_PROTO,
          "Branch %s cannot be rolled back while a session is associated with it. Call end() first."
              .formatted(id));
    }
    active.remove(id);
    branch.discardWork();
    return true;
  }

  void forget(BranchId id) throws XAException {
    if (find(id).isEmpty()) {
      throw notForgettable(id);
    }
    try {
      dtx().forget(id);
    } catch (StoreException e) {
      throw outcome(id, e);
    }
  }

  private synchronized XAException notForgettable(BranchId id) {
    return active.containsKey(id)
        ? XaErrors.of(
            XAException.XAER_PROTO, "Branch " + id + " has no heuristic outcome to forget.")
        : unknown(id);
  }

  /** Every branch that is prepared, or was ended by an operator and not forgotten. */
  List<BranchId> recover() throws XAException {
    expireAll(); // in an idle store, the periodic scan is the only call
    List<BranchId> found = new ArrayList<>();
    try {
      Page<BranchInfo> page = dtx().list(0, PAGE);
      page.items().forEach(info -> found.add(info.id()));
      while (page.more()) {
        page = dtx().list(page.items().get(page.items().size() - 1).number(), PAGE);
        page.items().forEach(info -> found.add(info.id()));
      }
      return found;
    } catch (StoreException e) {
      throw XaErrors.unavailable(e);
    }
  }

  private ActiveBranch requireActive(BranchId id) throws XAException {
    ActiveBranch branch = active.get(id);
    if (branch == null) {
      throw notActive(id, "joined, resumed or ended");
    }
    return branch;
  }

  private Optional<BranchInfo> find(BranchId id) throws XAException {
    try {
      return dtx().find(id);
    } catch (StoreException e) {
      throw XaErrors.unavailable(e);
    }
  }

  private DtxStore dtx() {
    return store.dtx();
  }

  private static XAException unknown(BranchId id) {
    return XaErrors.of(
        XAException.XAER_NOTA,
        "Unknown branch " + id + ": it was never started or is already complete.");
  }

  private static XAException refusal(StoreException e) {
    return e.category() == Category.REFUSED || e.category() == Category.RETRY
        ? XaErrors.rolledBack(e)
        : XaErrors.unavailable(e);
  }

  /** Why a prepared branch did not get the outcome that it was told. */
  private XAException outcome(BranchId id, StoreException e) throws XAException {
    return switch (e.code()) {
      case UNKNOWN_BRANCH -> unknown(id);
      case BRANCH_IN_DOUBT -> XaErrors.of(XAException.XAER_PROTO, e.getMessage(), e);
      case BRANCH_FORCED ->
          find(id)
              .map(info -> XaErrors.of(heuristic(info.state()), e.getMessage(), e))
              .orElseGet(() -> unknown(id)); // forgotten since
      default -> XaErrors.unavailable(e); // not the end of it: recovery tells the outcome again
    };
  }

  private static int heuristic(State forced) {
    return forced == State.FORCED_COMMIT ? XAException.XA_HEURCOM : XAException.XA_HEURRB;
  }
}
