package io.levee.activemq.transaction;

import io.levee.activemq.host.BranchOwners;
import io.levee.activemq.limit.BrokerTransactions;
import io.levee.activemq.schema.BranchParts;
import io.levee.activemq.schema.BrokerXid;
import io.levee.dtx.BranchLocks;
import io.levee.dtx.XaErrors;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.BranchInfo.State;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.state.ConnectionState;
import org.apache.activemq.state.TransactionState;
import org.apache.activemq.transaction.Transaction;
import org.apache.activemq.transaction.XATransaction;

/**
 * Reports the XA outcomes that the broker itself cannot: heuristic completion by an operator, and a
 * refused prepare with its reason.
 *
 * <p>The broker alone would treat {@code forget} as a rollback, and would not know a branch that an
 * operator completed. The transaction manager would never learn that the outcome differed from its
 * decision.
 */
public final class XaOutcomes {

  private final Broker broker;
  private final BranchAccess branches;

  /** Branches whose prepare is running or has failed, until the broker drops them. */
  private final Set<Transaction> unconfirmed =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  public XaOutcomes(Broker broker, BranchAccess branches) {
    this.broker = broker;
    this.branches = branches;
  }

  public void requireUnused(TransactionId id) throws Exception {
    Optional<BranchInfo> forced = forced(id);
    if (forced.isPresent()) {
      throw error(
          XAException.XAER_DUPID,
          BranchRecovery.described(forced.get()) + " already exists. Use another XID.");
    }
  }

  /**
   * Whether {@code id}, which may be null, is a branch of another login. The broker answers for
   * such a branch as for one that has ended.
   */
  public boolean isForeign(ConnectionContext context, TransactionId id) throws Exception {
    if (id == null
        || !id.isXATransaction()
        || !BranchOwners.applyTo(broker.getBrokerService(), context)) {
      return false;
    }
    if (BrokerTransactions.findBranch(broker, id).orElse(null) instanceof XATransaction open) {
      return !BranchOwners.owns(context, open);
    }
    BranchId branch = named(id);
    Optional<String> owner = branches.call(store -> store.dtx().owner(branch));
    return owner.isPresent() && !BranchOwners.owns(context, BrokerXid.xid(branch), owner.get());
  }

  /** Throws {@code XAER_NOTA} for a branch of another login. */
  public void requireOwn(ConnectionContext context, TransactionId id) throws Exception {
    if (isForeign(context, id)) {
      transaction(context, id); // so that the broker logs and counts its refusal
    }
  }

  /** Prepares a branch and records a failure, after which the broker counts it as prepared. */
  public int prepare(ConnectionContext context, TransactionId id) throws Exception {
    Transaction branch = transaction(context, id);
    if (!branch.isPrepared()) {
      unconfirmed.add(branch);
    }
    int vote = broker.prepareTransaction(context, id);
    unconfirmed.remove(branch);
    return vote;
  }

  /** The error for a branch whose prepare failed, unless the reopened store has it. */
  public Optional<XAException> findUnwrittenPrepare(ConnectionContext context, TransactionId id)
      throws Exception {
    BranchId branch = named(id);
    if (!unconfirmed.contains(transaction(context, id))
        || branches.call(store -> store.dtx().find(branch)).isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        error(
            XAException.XA_RBOTHER,
            "Transaction %s was rolled back: the store failed during its prepare. Retry it."
                .formatted(id)));
  }

  /** The error for a prepare that the store refused; empty for any other failure. */
  public static Optional<XAException> refusedPrepare(Exception failure) {
    if (failure instanceof IOException
        && failure.getCause() instanceof StoreException refusal
        && (refusal.category() == Category.REFUSED || refusal.category() == Category.RETRY)) {
      XAException rolledBack = XaErrors.rolledBack(refusal);
      return Optional.of(error(rolledBack.errorCode, rolledBack.getMessage(), refusal));
    }
    return Optional.empty();
  }

  /**
   * The error for a two-phase commit that found only an unprepared replay. A connection that had
   * joined a branch replays it even after its commit. Reporting the rollback of that replay would
   * make the transaction manager roll back its other resources.
   */
  public static XAException notPrepared(TransactionId id) {
    return error(
        XAException.XAER_NOTA, id + " is not prepared here. It may have completed already.");
  }

  /**
   * Removes the connection's state of the branch. Otherwise the connection would answer a repeated
   * prepare by itself, and report the branch as prepared.
   */
  public void forgetPrepare(ConnectionContext context, TransactionId id) {
    RegionBroker regions = (RegionBroker) broker.getAdaptor(RegionBroker.class);
    ConnectionState connection = regions.getConnectionStates().get(context.getConnectionId());
    if (connection != null) {
      connection.removeTransactionState(id);
    }
  }

  /** Runs a branch's replayed begin, acknowledgement, prepare or completion, one at a time. */
  public <T> T inTurn(TransactionId id, BranchLocks.Step<T, Exception> step) throws Exception {
    return id.isXATransaction() ? branches.prepared().inTurn(named(id), step) : step.run();
  }

  /** The unprepared branches that the connection began. Others may have joined them. */
  public List<TransactionId> begunBy(ConnectionContext context) {
    return Stream.ofNullable(context.getConnectionState())
        .flatMap(connection -> connection.getTransactionStates().stream())
        .map(TransactionState::getId)
        .filter(id -> id.isXATransaction() && isOpenBranchOf(context, id))
        .toList();
  }

  public boolean isOpenBranchOf(ConnectionContext context, TransactionId id) {
    return BrokerTransactions.find(broker, context, id).orElse(null) instanceof XATransaction branch
        && !branch.isPrepared()
        && context.getConnectionId().equals(branch.getConnectionId());
  }

  /** Drops what a send added to a branch after another connection had rolled that back. */
  public void discardIfRolledBack(TransactionId id) throws Exception {
    if (id != null && id.isXATransaction() && BrokerTransactions.findBranch(broker, id).isEmpty()) {
      inTurn(
          id,
          () -> {
            if (BrokerTransactions.findBranch(broker, id).isEmpty()) {
              branches.transactions().discardCollected(id);
            }
            return null;
          });
    }
  }

  /** Returns the broker's transaction, or throws {@code XAER_NOTA} if there is none. */
  private Transaction transaction(ConnectionContext context, TransactionId id) throws Exception {
    return BrokerTransactions.get(broker, context, id);
  }

  /** Commits a prepared branch in the store, and does nothing for any other transaction. */
  public void commitInStore(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    requireNotForced(id);
    if (isPrepared(context, id)) {
      requireTwoPhases(id, onePhase);
      end(id, PreparedBranches::commit);
    }
  }

  private static void requireTwoPhases(TransactionId id, boolean onePhase) throws XAException {
    if (onePhase) {
      throw error(XAException.XAER_PROTO, id + " is prepared and cannot be committed in one phase");
    }
  }

  /** Rolls a prepared branch back in the store, and does nothing for any other transaction. */
  public void rollBackInStore(ConnectionContext context, TransactionId id) throws Exception {
    requireNotForced(id);
    if (isPrepared(context, id)) {
      end(id, PreparedBranches::rollback);
    }
  }

  public boolean isPrepared(ConnectionContext context, TransactionId id) throws Exception {
    return id.isXATransaction() && transaction(context, id).isPrepared();
  }

  /**
   * Completes the branch in the store first. The broker would forget the transaction before the
   * store has completed it, so after a failure the transaction manager could not retry.
   */
  private void end(TransactionId id, PreparedBranches.End end) throws Exception {
    try {
      end.end(branches.prepared(), named(id));
    } catch (IOException e) {
      throw error(XAException.XAER_RMFAIL, id + " is still in doubt: " + e.getMessage(), e);
    }
  }

  private void requireNotForced(TransactionId id) throws Exception {
    Optional<BranchInfo> forced = forced(id);
    if (forced.isPresent()) {
      int code =
          forced.get().state() == State.FORCED_COMMIT
              ? XAException.XA_HEURCOM
              : XAException.XA_HEURRB;
      throw error(
          code,
          BranchRecovery.described(forced.get()) + " was completed heuristically by an operator");
    }
  }

  public void forget(ConnectionContext context, TransactionId id) throws Exception {
    if (forced(id).isPresent()) {
      branches.prepared().forget(named(id));
      return;
    }
    throw error(
        XAException.XAER_PROTO,
        transaction(context, id).getTransactionId() + " has no heuristic outcome to forget");
  }

  /**
   * Adds the heuristically completed branches, so that their transaction managers learn the
   * outcome.
   */
  public TransactionId[] withHeuristic(ConnectionContext context, TransactionId[] prepared)
      throws Exception {
    List<TransactionId> all = new ArrayList<>(Arrays.asList(prepared));
    for (BranchInfo branch : branches.call(BranchParts::branches)) {
      if (branch.state() != State.PREPARED
          && !BranchParts.isPart(branch.id())
          && !branches.prepared().isUnlisted(branch.id())
          && !isForeign(context, BrokerXid.xid(branch.id()))) {
        all.add(BrokerXid.xid(branch.id()));
      }
    }
    return all.toArray(TransactionId[]::new);
  }

  private Optional<BranchInfo> forced(TransactionId id) throws Exception {
    if (!id.isXATransaction()) {
      return Optional.empty();
    }
    BranchId branch = named(id);
    return branches
        .call(store -> store.dtx().find(branch))
        .filter(known -> known.state() != State.PREPARED);
  }

  private static BranchId named(TransactionId id) throws XAException {
    try {
      return BrokerXid.branch(id);
    } catch (IOException e) {
      throw error(XAException.XAER_INVAL, e.getMessage(), e);
    }
  }

  private static XAException error(int code, String message) {
    return error(code, message, null);
  }

  private static XAException error(int code, String message, Throwable cause) {
    XAException error = Transaction.newXAException(message, code);
    error.initCause(cause);
    return error;
  }
}
