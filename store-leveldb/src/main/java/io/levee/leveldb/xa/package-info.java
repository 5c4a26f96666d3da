/**
 * Prepares, commits, rolls back and lists XA branches. At startup, {@code recovery.BranchRecovery}
 * reloads the branches that are in doubt.
 */
@Internal
package io.levee.leveldb.xa;

import io.levee.store.Internal;
