package io.levee.store;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * Two-phase commit (X/Open XA) for store transactions. Applications normally use it through the
 * {@code XAResource} in {@code io.levee.dtx}, and call it directly only to inspect or resolve
 * in-doubt branches.
 *
 * <p>{@link #prepare} makes every check that can refuse the transaction. It writes new messages,
 * which stay invisible; their bodies are not written again. Messages that the branch removes or
 * moves stay in place and are <em>held</em>: browsing skips them, and other operations on them fail
 * with {@code MESSAGE_HELD}. A message of a JMS topic is held only for the subscription that
 * settles it, so it can still be moved or removed from the whole topic.
 *
 * <p>{@link #commit} is one atomic write, whatever the size of the branch. It needs only the space
 * that the prepare checked for, and succeeds while the disk reserve refuses other writes. {@link
 * #rollback} releases each held message in its original place, with its expiry and redelivery
 * count. A branch that was not prepared does not survive a restart.
 *
 * <p>For a one-phase commit, call {@link StoreTransaction#commit}; such a branch never appears
 * here.
 *
 * <p>All methods are thread-safe, and every change is durable before the call returns. Completing a
 * branch that was never prepared, or is already complete, throws {@code UNKNOWN_BRANCH}.
 */
public interface DtxStore {

  /** The result of a prepare. */
  enum Vote {
    /** The branch is prepared, and must be committed or rolled back. */
    PREPARED,
    /** The branch has nothing to commit. The store keeps no record of it. */
    READ_ONLY
  }

  /**
   * Prepares the operations of {@code work} as {@code branch}. This ends {@code work}, even if the
   * prepare is refused. Operations that have no effect, such as acknowledging a message that is
   * gone, are left out. If none remains, the vote is {@link Vote#READ_ONLY}.
   *
   * <p>Besides messages, the branch holds the collection keys that it read or will change, the
   * named readers that it moves, the group deliveries that it acknowledges, and the identities,
   * deduplication keys and producers of the messages that it appends to log topics. Other
   * transactions that change them fail with {@code MESSAGE_HELD}. A delayed message that the branch
   * cancels is no longer delayed; after a rollback it is appended at its due time, or at once if
   * that has passed.
   *
   * @param work a transaction of this store that is neither committed nor rolled back
   * @throws StoreException for any reason that would refuse the commit of {@code work}; {@code
   *     BRANCH_EXISTS}; {@code MESSAGE_HELD} if another branch holds one of its messages; {@code
   *     NOT_IN_BRANCH} if it uses {@code recordRedelivery}, {@code updateHeader}, {@code retain},
   *     {@code clearRetained}, {@code remember}, {@code expectLast}, {@code appendNow}, or an
   *     operation on an existing delayed job or waiting retry; {@code WRONG_KIND} if it removes a
   *     message from a whole JMS topic instead of settling it for a subscription. A refused prepare
   *     changes nothing
   */
  Vote prepare(BranchId branch, StoreTransaction work);

  /**
   * Like {@link #prepare(BranchId, StoreTransaction)}, and records who owns the branch in the same
   * write. The store does not restrict who completes it.
   */
  Vote prepare(BranchId branch, StoreTransaction work, String owner);

  /**
   * Returns the owner of an in-doubt or heuristically completed branch, or empty if the branch has
   * none or is unknown. Does not access the disk.
   */
  Optional<String> owner(BranchId branch);

  /**
   * Commits a prepared branch. Sequences are assigned now, in commit order.
   *
   * <p>If a message with the same identity has reached the destination since the prepare, the
   * stored message is kept and the outcome is {@link Receipt.Status#DUPLICATE}. An operation that
   * the prepare left out has the outcome {@link Receipt.Status#ABSENT}.
   *
   * @param beforeVisible as in {@link StoreTransaction#beforeVisible}
   * @throws StoreException {@code UNKNOWN_BRANCH}; {@code BRANCH_FORCED} if an operator completed
   *     the branch; {@code DISK_FULL} if the space that the prepare found has been used up, until
   *     space is available again. Nothing changes in these cases
   */
  Receipt commit(BranchId branch, Consumer<Receipt> beforeVisible);

  /** Commits a prepared branch; see {@link #commit(BranchId, Consumer)}. */
  default Receipt commit(BranchId branch) {
    return commit(branch, receipt -> {});
  }

  /**
   * Rolls back a prepared branch: releases what it holds and erases what it would have stored.
   *
   * @throws StoreException {@code UNKNOWN_BRANCH}, or {@code BRANCH_FORCED} if an operator
   *     completed the branch. Nothing changes in these cases
   */
  void rollback(BranchId branch);

  /**
   * Commits a branch heuristically: on an operator's decision, which may contradict the transaction
   * manager's. The branch is kept as {@link BranchInfo.State#FORCED_COMMIT} until {@link #forget}.
   *
   * @throws StoreException as {@link #commit}
   */
  Receipt forceCommit(BranchId branch, Consumer<Receipt> beforeVisible);

  /**
   * Rolls a branch back heuristically, on an operator's decision. The branch is kept as {@link
   * BranchInfo.State#FORCED_ROLLBACK} until {@link #forget}.
   *
   * @throws StoreException as {@link #rollback}
   */
  void forceRollback(BranchId branch);

  /**
   * Deletes the record of a heuristically completed branch.
   *
   * @throws StoreException {@code UNKNOWN_BRANCH}, or {@code BRANCH_IN_DOUBT} if the branch is
   *     still in doubt. Nothing changes in these cases
   */
  void forget(BranchId branch);

  /** Returns the branch, or empty if it is unknown. Does not access the disk. */
  Optional<BranchInfo> find(BranchId branch);

  /**
   * Returns a page of the in-doubt and heuristically completed branches, in prepare order. Does not
   * access the disk.
   *
   * @param afterNumber the {@linkplain BranchInfo#number number} after which to start; 0 for the
   *     first page
   * @param limit the maximum number of branches, 1 to 100,000
   */
  Page<BranchInfo> list(long afterNumber, int limit);

  /**
   * Returns the first in-doubt branch that holds a message of {@code destination} or will add one.
   * While there is such a branch, the destination cannot be removed or purged. Does not access the
   * disk.
   *
   * @return empty if there is no such branch, or the destination does not exist
   */
  Optional<BranchInfo> needing(Destination destination);

  /**
   * Returns the first in-doubt branch that will settle a message for the subscription, even if that
   * message has been removed since. While there is such a branch, the subscription cannot be
   * removed or replaced. Does not access the disk.
   *
   * @return empty if there is no such branch, or the subscription does not exist
   */
  Optional<BranchInfo> needing(Destination topic, Bytes subscription);

  /**
   * Returns a page of the operations of an in-doubt branch, in the order in which they were
   * requested. The page is empty for a completed or unknown branch.
   *
   * @param afterOrdinal the ordinal after which to start; -1 for the first page
   * @param limit the maximum number of operations, 1 to 100,000
   */
  Page<BranchOperation> operations(BranchId branch, int afterOrdinal, int limit);

  /**
   * Returns the id that this store was given at its creation, or empty if it has none. Backups of
   * it have the same. A transaction manager can log it, so that it does not look for a branch in
   * another store.
   */
  Optional<String> storeId();
}
