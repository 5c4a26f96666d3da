/**
 * The single writer: queues transactions, groups them into one batch with at most one fsync, and
 * completes them.
 *
 * <p>{@code CommitQueue} forms the groups, {@code Committer} plans and writes them, and {@code
 * CommitGroup} ends them. The other packages submit transactions through {@code StoreGateway}.
 *
 * <p>One group can be planned while an earlier one is published, so state belongs to a lock and not
 * to a thread:
 *
 * <ul>
 *   <li>The <b>writer lock</b> in {@code Committer} guards the image, the planners, {@code
 *       BatchWriter}, {@code DueMessages} and {@code FlushPolicy}. The writer thread holds it, or
 *       an uncontended caller.
 *   <li>The <b>publisher</b> updates {@code Visible}, runs callbacks and completes futures. It is
 *       the thread whose turn it is in {@code GroupPipeline} or, while that is empty, the holder of
 *       the writer lock. It never waits for the writer lock. The API calls it the committing
 *       thread.
 *   <li>{@code CommitQueue} and {@code GroupPipeline} each have a lock for their own fields, under
 *       which no callback runs. The pipeline's also guards {@code SyncPolicy}.
 * </ul>
 */
@Internal
package io.levee.leveldb.commit;

import io.levee.store.Internal;
