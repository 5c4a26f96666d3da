package io.levee.activemq.transaction;

import io.levee.activemq.access.StoreGate;
import io.levee.activemq.codec.BrokerXid;
import io.levee.activemq.limit.TransactionLimits;
import io.levee.activemq.xa.BranchRecovery;
import io.levee.activemq.xa.InDoubt;
import io.levee.activemq.xa.PreparedBranches;
import io.levee.store.BranchId;
import io.levee.store.CommitDurability;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.store.TransactionRecoveryListener;
import org.apache.activemq.store.TransactionStore;

/**
 * The transactions of JMS sessions, local and distributed (XA). What a transaction sends and
 * acknowledges is collected, on all its destinations, and committed as one. Until it is prepared
 * only bodies that were written ahead are in the store, and a restart reclaims them; what is
 * prepared is a branch in the store until somebody ends it.
 */
public final class TransactionStoreAdapter implements TransactionStore {

  private final StoreGate gate;
  private final PreparedBranches prepared;
  private final InDoubt inDoubt;
  private final TransactionLimits limits;
  private final Map<TransactionId, BrokerTransaction> open = new ConcurrentHashMap<>();
  private final LongAdder unwrittenBytes = new LongAdder();

  public TransactionStoreAdapter(
      StoreGate gate, PreparedBranches prepared, InDoubt inDoubt, TransactionLimits limits) {
    this.limits = limits;
    this.gate = gate;
    this.prepared = prepared;
    this.inDoubt = inDoubt;
  }

  /** The bytes that open transactions have sent and that are not on disk yet. */
  public long unwrittenBytes() {
    return Math.max(0, unwrittenBytes.sum());
  }

  public PreparedBranches prepared() {
    return prepared;
  }

  /**
   * Does {@code step} at the commit of transaction {@code id}; or at once, with {@code durability},
   * when that is {@code null}.
   */
  public void perform(
      TransactionId id, CommitDurability durability, Consumer<BrokerTransaction> step)
      throws IOException {
    if (isPrepared(id)) {
      passOver(step);
      return;
    }
    BrokerTransaction transaction = id == null ? fresh(null) : begun(id);
    gate.tell(store -> step.accept(transaction));
    if (id == null) {
      gate.tell(store -> transaction.commit(durability));
    }
  }

  private boolean isPrepared(TransactionId id) throws IOException {
    return id != null && id.isXATransaction() && prepared.contains(BrokerXid.branch(id));
  }

  /**
   * A client that lost its connection sends everything of its transaction again, also when that is
   * prepared: the branch holds it. To refuse it would end the new connection as well, and so on.
   */
  private void passOver(Consumer<BrokerTransaction> step) throws IOException {
    BrokerTransaction again = fresh(null);
    gate.tell(store -> step.accept(again));
    again.discardBodies();
  }

  private BrokerTransaction begun(TransactionId id) throws IOException {
    BrokerTransaction begun = open.get(id);
    if (begun != null) {
      return begun;
    }
    BrokerTransaction fresh = fresh(id);
    BrokerTransaction other = open.putIfAbsent(id, fresh);
    return other == null ? fresh : other;
  }

  private BrokerTransaction fresh(TransactionId id) throws IOException {
    return gate.ask(store -> new BrokerTransaction(id, store, limits, unwrittenBytes));
  }

  /** Promises what the transaction collected, durably; nothing when it has nothing to store. */
  @Override
  public void prepare(TransactionId id) throws IOException {
    BrokerTransaction ended = open.remove(id);
    if (ended != null) {
      prepared.prepare(BrokerXid.branch(id), ended);
    }
  }

  /** The broker waits for {@code postCommit} also when it had nothing to store. */
  @Override
  public void commit(TransactionId id, boolean wasPrepared, Runnable preCommit, Runnable postCommit)
      throws IOException {
    if (preCommit != null) {
      preCommit.run();
    }
    if (wasPrepared) {
      prepared.withoutPaging(
          BrokerXid.branch(id),
          () -> {
            endForOperator(id, PreparedBranches::forceCommit);
            runUninterrupted(postCommit);
            return null;
          });
    } else {
      commitCollected(id, CommitDurability.SYNC);
      runUninterrupted(postCommit);
    }
  }

  /**
   * An interrupted thread would not get the queue's lock, and the queue would miss the messages.
   */
  private static void runUninterrupted(Runnable postCommit) {
    if (postCommit == null) {
      return;
    }
    boolean interrupted = Thread.interrupted();
    try {
      postCommit.run();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Commits in one phase what transaction {@code id} has collected, if anything. */
  public void commitCollected(TransactionId id, CommitDurability durability) throws IOException {
    BrokerTransaction ended = open.remove(id);
    if (ended != null) {
      gate.tell(store -> ended.commit(durability));
    }
  }

  @Override
  public void rollback(TransactionId id) throws IOException {
    BrokerTransaction ended = open.remove(id);
    if (ended != null) {
      ended.discardBodies();
    }
    if (id.isXATransaction()) {
      endForOperator(id, PreparedBranches::forceRollback);
    }
  }

  private interface End {
    void end(PreparedBranches prepared, BranchId id) throws IOException;
  }

  /**
   * What a transaction manager decides has been done in the store before the broker comes here
   * ({@code XaOutcomes}). A branch that is still in doubt is ended by somebody else: by an operator
   * in the broker's own view of a recovered transaction. That view promises that it is gone from
   * the list of what is prepared.
   */
  private void endForOperator(TransactionId id, End end) throws IOException {
    BranchId branch = BrokerXid.branch(id);
    if (prepared.contains(branch)) {
      end.end(prepared, branch);
      prepared.unlist(branch);
    }
  }

  /** As {@link BranchRecovery#resolve}. */
  public void resolveAtStart() throws IOException {
    new BranchRecovery(gate, prepared).resolve(inDoubt);
  }

  /** Hands over what was prepared and not ended; all else was never in the store. */
  @Override
  public void recover(TransactionRecoveryListener listener) throws IOException {
    new BranchRecovery(gate, prepared).handOver(listener);
  }

  @Override
  public void start() {}

  /**
   * What is open goes with the store, which refuses a commit that comes late. Dropped here, it
   * would be answered as done.
   */
  @Override
  public void stop() {}

  /** For people: the transactions that are neither committed nor rolled back. */
  @Override
  public String toString() {
    return "open transactions: "
        + open.keySet()
        + ", prepared branches: "
        + prepared.ids().stream().sorted().map(BranchId::toString).toList();
  }
}
