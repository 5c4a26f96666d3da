package io.levee.activemq.xa;

import io.levee.activemq.codec.BrokerXid;
import io.levee.dtx.BranchTurns;
import io.levee.dtx.XaErrors;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.BranchInfo.State;
import io.levee.store.Page;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.transaction.xa.XAException;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.TransactionBroker;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.state.ConnectionState;
import org.apache.activemq.transaction.Transaction;

/**
 * Tells transaction managers what the broker itself has no words for: that a branch was ended by an
 * operator (X/Open XA, heuristics), and that a prepare was refused and why.
 *
 * <p>The broker would take a {@code forget} for a rollback, and would know nothing of a branch that
 * an operator ended: its manager would never learn that the outcome was another than its own.
 */
public final class XaOutcomes extends BrokerFilter {

  private static final int PAGE = 1_000;

  private final BranchAccess branches;

  public XaOutcomes(Broker next, BranchAccess branches) {
    super(next);
    this.branches = branches;
  }

  @Override
  public void beginTransaction(ConnectionContext context, TransactionId id) throws Exception {
    Optional<BranchInfo> forced = forced(id);
    if (forced.isPresent()) {
      throw error(
          XAException.XAER_DUPID,
          BranchRecovery.described(forced.get()) + " already exists. Use another XID.");
    }
    super.beginTransaction(context, id);
  }

  @Override
  public int prepareTransaction(ConnectionContext context, TransactionId id) throws Exception {
    return inTurn(id, () -> prepare(context, id));
  }

  /** A refused branch is rolled back at once: its manager does not come back to it. */
  private int prepare(ConnectionContext context, TransactionId id) throws Exception {
    try {
      int vote = super.prepareTransaction(context, id);
      redeliverAfterRollback(context, id);
      return vote;
    } catch (IOException e) {
      if (e.getCause() instanceof StoreException refusal
          && (refusal.category() == Category.REFUSED || refusal.category() == Category.RETRY)) {
        super.rollbackTransaction(context, id);
        forgetPrepare(context, id);
        XAException rolledBack = XaErrors.rolledBack(refusal);
        throw error(rolledBack.errorCode, rolledBack.getMessage(), refusal);
      }
      throw e;
    } catch (XAException e) {
      forgetPrepare(context, id);
      throw e;
    }
  }

  /** Asked again, the client's connection would answer by itself that the branch is prepared. */
  private void forgetPrepare(ConnectionContext context, TransactionId id) {
    RegionBroker regions = (RegionBroker) getAdaptor(RegionBroker.class);
    ConnectionState connection = regions.getConnectionStates().get(context.getConnectionId());
    if (connection != null) {
      connection.removeTransactionState(id);
    }
  }

  private <T> T inTurn(TransactionId id, BranchTurns.Step<T, Exception> step) throws Exception {
    return id.isXATransaction() ? branches.prepared().inTurn(named(id), step) : step.run();
  }

  private void redeliverAfterRollback(ConnectionContext context, TransactionId id)
      throws Exception {
    Set<DurableAck> acks = branches.prepared().durableAcks(named(id));
    if (!acks.isEmpty()) {
      transaction(context, id).addSynchronization(new DurableRedelivery(this, acks));
    }
  }

  /** Refused with {@code XAER_NOTA} when the broker does not know it. */
  private Transaction transaction(ConnectionContext context, TransactionId id) throws Exception {
    return ((TransactionBroker) getAdaptor(TransactionBroker.class))
        .getTransaction(context, id, true);
  }

  @Override
  public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
      throws Exception {
    inTurn(
        id,
        () -> {
          requireNotForced(id);
          if (isPrepared(context, id)) {
            requireTwoPhases(id, onePhase);
            end(id, PreparedBranches::commit);
          }
          super.commitTransaction(context, id, onePhase);
          return null;
        });
  }

  private static void requireTwoPhases(TransactionId id, boolean onePhase) throws XAException {
    if (onePhase) {
      throw error(XAException.XAER_PROTO, id + " is prepared and cannot be committed in one phase");
    }
  }

  @Override
  public void rollbackTransaction(ConnectionContext context, TransactionId id) throws Exception {
    inTurn(
        id,
        () -> {
          requireNotForced(id);
          if (isPrepared(context, id)) {
            end(id, PreparedBranches::rollback);
          }
          super.rollbackTransaction(context, id);
          return null;
        });
  }

  private boolean isPrepared(ConnectionContext context, TransactionId id) throws Exception {
    return id.isXATransaction() && transaction(context, id).isPrepared();
  }

  private interface End {
    void end(PreparedBranches prepared, BranchId id) throws IOException;
  }

  /**
   * In the store first: the broker would forget the transaction before it knows that the store has
   * ended it, and its manager could never tell the outcome again.
   */
  private void end(TransactionId id, End end) throws Exception {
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

  @Override
  public void forgetTransaction(ConnectionContext context, TransactionId id) throws Exception {
    if (forced(id).isPresent()) {
      branches.prepared().forget(named(id));
      return;
    }
    throw error(
        XAException.XAER_PROTO,
        transaction(context, id).getTransactionId() + " has no heuristic outcome to forget");
  }

  /** With those that an operator ended: their manager has to learn of it. */
  @Override
  public TransactionId[] getPreparedTransactions(ConnectionContext context) throws Exception {
    List<TransactionId> all =
        new ArrayList<>(Arrays.asList(super.getPreparedTransactions(context)));
    Page<BranchInfo> page = new Page<>(List.of(), true);
    long after = 0;
    while (page.more()) {
      long from = after;
      page = branches.gate().ask(store -> store.dtx().list(from, PAGE));
      for (BranchInfo branch : page.items()) {
        after = branch.number();
        if (branch.state() != State.PREPARED
            && !BranchParts.isPart(branch.id())
            && !branches.prepared().isUnlisted(branch.id())) {
          all.add(BrokerXid.xid(branch.id()));
        }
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
        .gate()
        .ask(store -> store.dtx().find(branch))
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
