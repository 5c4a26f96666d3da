/**
 * The single writer: queues transactions, groups them into one batch with at most one fsync, and
 * completes them.
 *
 * <p>Start with {@code CommitQueue}, which forms the groups, and {@code Committer}. The other
 * packages submit their transactions through {@code StoreGateway}.
 */
@Internal
package io.levee.leveldb.commit;

import io.levee.store.Internal;
