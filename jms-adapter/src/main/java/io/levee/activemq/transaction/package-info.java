/**
 * A JMS transaction from its first send to its outcome. Start at {@code TransactionStoreAdapter}
 * for a commit, at {@code PreparedBranches} for XA, and at {@code CompleteTransactions} for
 * operations that flow control postpones or a connector rejects.
 */
@Internal
package io.levee.activemq.transaction;

import io.levee.store.Internal;
