package io.levee.activemq.transaction;

import io.levee.activemq.access.StoreGate;
import io.levee.activemq.schema.BranchParts;
import io.levee.activemq.schema.PartIndex;
import io.levee.dtx.BranchLocks;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.DtxStore;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The in-doubt branches that the broker may complete: those prepared since it started, and those
 * recovered at the start.
 *
 * <p>A branch is completed in the store first, and then in the broker. If the store refuses, the
 * broker's transaction is unchanged and the request can be retried.
 */
public final class PreparedBranches {

  /** One of the methods that commit or roll back a branch. */
  public interface End {
    void end(PreparedBranches prepared, BranchId id) throws IOException;
  }

  /** The queues, which must hear of what a recovered branch does. */
  public interface Queues {

    /** Makes a queue read a message that was stored or freed without being announced. */
    void add(Position position);

    /** Keeps a queue from reading a held message by itself when a rollback frees it. */
    void exclude(Position position);
  }

  /**
   * An in-doubt branch.
   *
   * @param beforeCommit may throw to refuse the commit, which leaves the branch in doubt
   * @param announcement tells the queues about the committed messages; for a recovered branch it
   *     only makes them unread, and the broker wakes the queues
   * @param heldInQueues the messages that no consumer has, and that the broker counts again after a
   *     rollback; empty unless the branch was recovered at the start
   * @param hasParts whether {@link BranchParts} have to follow its outcome
   */
  private record Branch(
      Runnable beforeCommit,
      ObjIntConsumer<Receipt> announcement,
      List<Position> heldInQueues,
      boolean hasParts) {}

  private static final Logger LOG = LoggerFactory.getLogger(PreparedBranches.class);
  private static final String FORCED =
      "{} was {} by an operator; its transaction manager may have decided otherwise";

  private final StoreGate gate;
  private final Queues queues;
  private final Map<BranchId, Branch> known = new ConcurrentHashMap<>();
  private final BranchLocks turns = new BranchLocks();
  private final DismissedMessages dismissed;
  private final Set<BranchId> unlisted = ConcurrentHashMap.newKeySet();
  private final Map<Integer, AtomicInteger> notReturned = new ConcurrentHashMap<>();

  public PreparedBranches(StoreGate gate, Queues queues) {
    this.gate = gate;
    this.queues = queues;
    this.dismissed = new DismissedMessages(gate);
  }

  /** Prepares {@code work}. The branch is not tracked if it has nothing to commit. */
  void prepare(BranchId id, Optional<String> owner, BrokerTransaction work) throws IOException {
    gate.run(store -> {
      try {
        if (work.prepare(id, owner)) {
          track(id, work);
        }
      } catch (StoreException e) {
        if (e.category() == StoreException.Category.FATAL) {
          track(id, work); // the reopened store may have it
        }
        throw e;
      }
    });
  }

  private void track(BranchId id, BrokerTransaction work) {
    known.put(id, new Branch(work::beforeBranchCommit, work::announce, List.of(), work.hasParts()));
  }

  /**
   * Registers a branch that was recovered at the start. Every commit of it throws {@code refusal},
   * if present.
   */
  void recovered(
      BranchId id,
      List<Position> heldInQueues,
      boolean hasParts,
      Optional<StoreException> refusal) {
    Set<Position> held = Set.copyOf(heldInQueues);
    Runnable beforeCommit =
        () -> {
          if (refusal.isPresent()) {
            throw refusal.get();
          }
        };
    known.put(
        id,
        new Branch(
            beforeCommit,
            (receipt, part) -> appear(receipt, held),
            heldInQueues.stream().filter(position -> !dismissed.contains(position)).toList(),
            hasParts));
  }

  /**
   * Finishes the parts that a failure interrupted, in a reopened store that is not in use yet.
   * Those of a known branch wait for its transaction manager's retry.
   */
  public void recoverParts(MessageStore reopened) {
    BranchParts.recover(reopened, ids(), (receipt, part) -> appear(receipt, Set.of()));
  }

  /** Tells the queues where a branch has stored its messages. */
  private void appear(Receipt receipt, Set<Position> held) {
    receipt.outcomes().stream()
        .filter(outcome -> outcome.status() == Status.APPLIED)
        .flatMap(outcome -> outcome.position().stream())
        .filter(position -> !held.contains(position))
        .forEach(queues::add);
  }

  public boolean isEmpty() {
    return known.isEmpty();
  }

  public boolean contains(BranchId id) {
    return known.containsKey(id);
  }

  /** Runs one step at a time for each branch. */
  public <T, E extends Exception> T inTurn(BranchId id, BranchLocks.Step<T, E> step) throws E {
    return turns.take(id, step);
  }

  /** Commits a branch; does nothing for one that had nothing to store. */
  void commit(BranchId id) throws IOException {
    commit(id, (dtx, announcement) -> dtx.commit(id, announcement));
  }

  /** Commits a branch heuristically for an operator. The outcome is recorded and logged. */
  public void forceCommit(BranchId id) throws IOException {
    Optional<BranchInfo> branch = gate.call(store -> store.dtx().find(id));
    commit(id, (dtx, announcement) -> dtx.forceCommit(id, announcement));
    branch.ifPresent(ended -> LOG.warn(FORCED, BranchRecovery.described(ended), "committed"));
  }

  private void commit(BranchId id, BiConsumer<DtxStore, Consumer<Receipt>> end) throws IOException {
    Branch branch = known.get(id);
    if (branch == null) {
      endUnanswered(id, dtx -> end.accept(dtx, receipt -> appear(receipt, Set.of())));
      return;
    }
    List<Position> gone = dismissedBy(id, branch);
    gate.run(store -> branch.beforeCommit().run());
    Consumer<Receipt> announcement = receipt -> branch.announcement().accept(receipt, 0);
    unlessEnded(dtx -> end.accept(dtx, announcement));
    finishParts(id, branch);
    known.remove(id);
    dismissed.remove(gone);
  }

  /** Rolls a branch back; does nothing for one that had nothing to store. */
  void rollback(BranchId id) throws IOException {
    rollback(id, dtx -> dtx.rollback(id));
  }

  /** Rolls a branch back heuristically for an operator. The outcome is recorded and logged. */
  public void forceRollback(BranchId id) throws IOException {
    Optional<BranchInfo> branch = gate.call(store -> store.dtx().find(id));
    rollback(id, dtx -> dtx.forceRollback(id));
    branch.ifPresent(ended -> LOG.warn(FORCED, BranchRecovery.described(ended), "rolled back"));
  }

  private void rollback(BranchId id, Consumer<DtxStore> end) throws IOException {
    Branch branch = known.get(id);
    if (branch == null) {
      endUnanswered(id, end);
      return;
    }
    List<Position> unwanted = dismissedBy(id, branch);
    List<Position> returning =
        branch.heldInQueues().stream().filter(position -> !dismissed.contains(position)).toList();
    returning.forEach(queues::exclude);
    unwanted.forEach(queues::exclude);
    unlessEnded(end);
    finishParts(id, branch);
    returning.forEach(queues::add);
    known.remove(id);
    branch.heldInQueues().stream()
        .filter(dismissed::contains)
        .forEach(position -> notReturned(position.destinationId()).incrementAndGet());
    dismissed.remove(unwanted);
  }

  /**
   * Purges those messages of recovered branches that {@code wanted} accepts, and returns them. No
   * queue has them in memory, so its own purge cannot reach them.
   */
  public List<Position> purgeRecovered(Predicate<Position> wanted) throws IOException {
    List<Position> purged = new ArrayList<>();
    for (BranchId id : ids()) {
      Branch branch = known.get(id);
      List<Position> held =
          branch == null ? List.of() : branch.heldInQueues().stream().filter(wanted).toList();
      if (!held.isEmpty()) {
        turns.take(
            id,
            () -> {
              if (contains(id)) {
                dismissed.addAll(held);
                purged.addAll(held);
              }
              return null;
            });
      }
    }
    return purged;
  }

  /**
   * After the rollback of a recovered branch, the broker adds to a queue's size what the branch
   * held at the start. Returns how many of these {@code count} messages have been purged since.
   */
  public int takeNotReturned(int queueId, int count) {
    return Math.min(count, notReturned(queueId).getAndUpdate(all -> Math.max(0, all - count)));
  }

  private AtomicInteger notReturned(int queueId) {
    return notReturned.computeIfAbsent(queueId, _ -> new AtomicInteger());
  }

  private void finishParts(BranchId id, Branch branch) throws IOException {
    if (branch.hasParts()) {
      gate.run(store -> BranchParts.of(store, id).finish(branch.announcement()));
    }
  }

  /** Leaves a branch that an operator ended out of the list of prepared branches. */
  public void unlist(BranchId branch) {
    unlisted.add(branch);
  }

  /** Whether a branch that an operator ended is left out of the list of what is prepared. */
  boolean isUnlisted(BranchId branch) {
    return unlisted.contains(branch);
  }

  /** Forgets a branch that an operator ended. */
  public void forget(BranchId branch) throws IOException {
    gate.run(store -> store.dtx().forget(branch));
    unlisted.remove(branch);
  }

  /**
   * Completes a branch, and ignores {@code UNKNOWN_BRANCH}. That error means an earlier attempt
   * succeeded: the store wrote the outcome, failed before it replied, and was reopened.
   */
  private void unlessEnded(Consumer<DtxStore> end) throws IOException {
    try {
      gate.run(store -> end.accept(store.dtx()));
    } catch (IOException e) {
      if (!(e.getCause() instanceof StoreException refusal)
          || refusal.code() != Code.UNKNOWN_BRANCH) {
        throw e;
      }
    }
  }

  /**
   * Completes a branch that may be prepared in the store although it is not tracked here. That
   * happens if the heap ran out after the store had written the prepare.
   */
  private void endUnanswered(BranchId id, Consumer<DtxStore> end) throws IOException {
    Optional<BranchInfo> branch = gate.call(store -> store.dtx().find(id));
    if (branch.isPresent() && branch.get().state() == BranchInfo.State.PREPARED) {
      gate.run(store -> end.accept(store.dtx()));
      gate.run(
          store -> BranchParts.of(store, id).finish((receipt, part) -> appear(receipt, Set.of())));
    }
  }

  public DismissedMessages dismissed() {
    return dismissed;
  }

  private List<Position> dismissedBy(BranchId id, Branch branch) throws IOException {
    if (dismissed.isEmpty()) {
      return List.of();
    }
    List<BranchInfo> parts = branch.hasParts() ? gate.call(PartIndex::new).partsOf(id) : List.of();
    return BranchRecovery.operations(gate, id, parts).stream()
        .flatMap(operation -> operation.position().stream())
        .filter(dismissed::contains)
        .toList();
  }

  public Set<BranchId> ids() {
    return Set.copyOf(known.keySet());
  }
}
