package io.levee.activemq.transaction;

import io.levee.activemq.access.StoreGate;
import io.levee.activemq.limit.TransactionLimits;
import io.levee.activemq.schema.BrokerXid;
import io.levee.store.BranchId;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.StoreException;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.store.TransactionRecoveryListener;
import org.apache.activemq.store.TransactionStore;

/**
 * The local and XA transactions of JMS sessions. A transaction's sends and acknowledgements on all
 * destinations are buffered and committed atomically. Before a prepare, the store has only the
 * bodies that were written ahead, and a restart reclaims those. A prepared transaction is a branch
 * in the store until it is committed or rolled back.
 */
public final class TransactionStoreAdapter implements TransactionStore {

  private final StoreGate gate;
  private final PreparedBranches prepared;
  private final InDoubt inDoubt;
  private final TransactionLimits limits;
  private final Map<TransactionId, BrokerTransaction> open = new ConcurrentHashMap<>();
  private final Set<BrokerTransaction> ending = ConcurrentHashMap.newKeySet();
  private final LongAdder unwrittenBytes = new LongAdder();
  private final LongAdder writtenJobBytes = new LongAdder();

  public TransactionStoreAdapter(
      StoreGate gate, PreparedBranches prepared, InDoubt inDoubt, TransactionLimits limits) {
    this.limits = limits.withUncounted(this::jobBytes);
    this.gate = gate;
    this.prepared = prepared;
    this.inDoubt = inDoubt;
  }

  /** The bytes that open transactions have sent and that are not on disk yet. */
  public long unwrittenBytes() {
    return Math.max(0, unwrittenBytes.sum());
  }

  /** The payloads of scheduled jobs that open transactions have written ahead. */
  public long writtenJobBytes() {
    return writtenJobBytes.sum();
  }

  /** The scheduled jobs that transactions hold on the heap. */
  private long jobBytes() {
    return Stream.concat(open.values().stream(), ending.stream())
        .mapToLong(BrokerTransaction::jobHeapBytes)
        .sum();
  }

  public PreparedBranches prepared() {
    return prepared;
  }

  /**
   * Adds {@code step} to transaction {@code id}. If that is null, commits the step at once with
   * {@code durability}.
   */
  public void perform(
      TransactionId id, CommitDurability durability, Consumer<BrokerTransaction> step)
      throws IOException {
    if (isPrepared(id)) {
      passOver(step);
      return;
    }
    BrokerTransaction transaction = id == null ? fresh(null) : begun(id);
    try {
      step.accept(transaction);
      if (id == null) {
        transaction.commit(durability);
      }
    } catch (StoreException e) {
      throw gate.translated(e);
    }
  }

  private boolean isPrepared(TransactionId id) throws IOException {
    return id != null && id.isXATransaction() && prepared.contains(BrokerXid.branch(id));
  }

  /**
   * Discards an operation on a prepared transaction. A client that reconnects replays its whole
   * transaction, even if the prepared branch already holds that work. An error would close the new
   * connection too, and the client would replay again without end.
   */
  private void passOver(Consumer<BrokerTransaction> step) throws IOException {
    BrokerTransaction again = fresh(null);
    gate.run(store -> step.accept(again));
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
    return gate.call(store ->
        new BrokerTransaction(
            id, store, gate.removalLocks(), limits, unwrittenBytes, writtenJobBytes));
  }

  /** Durably prepares the transaction's work. Writes nothing if there is nothing to store. */
  @Override
  public void prepare(TransactionId id) throws IOException {
    prepare(id, null);
  }

  /** What ActiveMQ calls from 6.4.1 on. {@code owner} is a hash of the login, or null. */
  public void prepare(TransactionId id, String owner) throws IOException {
    BrokerTransaction ended = open.get(id);
    if (ended == null) {
      return;
    }
    try {
      if (beginEnding(id, ended)) {
        prepared.prepare(BrokerXid.branch(id), Optional.ofNullable(owner), ended);
      }
    } finally {
      ending.remove(ended);
    }
  }

  /** Returns whether the caller is the one to write it. {@link #uses} sees it all the while. */
  private boolean beginEnding(TransactionId id, BrokerTransaction ended) {
    ending.add(ended);
    return open.remove(id, ended);
  }

  /** How many messages the open transaction {@code id} has collected. */
  public int countSends(TransactionId id) {
    BrokerTransaction transaction = open.get(id);
    return transaction == null ? 0 : transaction.countSends();
  }

  /** Whether a transaction that is not yet committed or prepared uses {@code storeDestination}. */
  public boolean uses(Destination storeDestination) {
    return open.values().stream().anyMatch(each -> each.uses(storeDestination))
        || ending.stream().anyMatch(each -> each.uses(storeDestination));
  }

  /**
   * Runs {@code postCommit} even if there was nothing to store, because the broker waits for it.
   */
  @Override
  public void commit(TransactionId id, boolean wasPrepared, Runnable preCommit, Runnable postCommit)
      throws IOException {
    if (preCommit != null) {
      preCommit.run();
    }
    if (wasPrepared) {
      endForOperator(id, PreparedBranches::forceCommit);
    } else {
      commitCollected(id, CommitDurability.SYNC);
    }
    runUninterrupted(postCommit);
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
    BrokerTransaction ended = open.get(id);
    if (ended == null) {
      return;
    }
    try {
      if (beginEnding(id, ended)) {
        ended.commit(durability);
      }
    } catch (StoreException e) {
      throw gate.translated(e);
    } finally {
      ending.remove(ended);
    }
  }

  @Override
  public void rollback(TransactionId id) throws IOException {
    discardCollected(id);
    if (id.isXATransaction()) {
      endForOperator(id, PreparedBranches::forceRollback);
    }
  }

  /** Drops what transaction {@code id} has collected, if anything. A prepared branch stays. */
  public void discardCollected(TransactionId id) {
    BrokerTransaction ended = open.remove(id);
    if (ended != null) {
      ended.discardBodies();
    }
  }

  /**
   * Forces the outcome of a branch that is still in doubt. {@code XaOutcomes} applies a transaction
   * manager's decision to the store before the broker calls this class, so such a call comes from
   * an operator, through the broker's own MBean of a recovered transaction. That MBean's contract
   * removes the branch from the list of prepared transactions.
   */
  private void endForOperator(TransactionId id, PreparedBranches.End end) throws IOException {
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

  /**
   * Reports the in-doubt branches to the broker. Transactions that were not prepared need no
   * recovery.
   */
  @Override
  public void recover(TransactionRecoveryListener listener) throws IOException {
    new BranchRecovery(gate, prepared).handOver(listener);
  }

  @Override
  public void start() {}

  /**
   * Keeps the open transactions, so that a late commit fails on the closed store. If they were
   * dropped here, it would be reported as successful.
   */
  @Override
  public void stop() {}

  /** Lists the open and the prepared transactions, for diagnostics. */
  @Override
  public String toString() {
    return "open transactions: "
        + open.keySet()
        + ", prepared branches: "
        + prepared.ids().stream().sorted().map(BranchId::toString).toList();
  }
}
