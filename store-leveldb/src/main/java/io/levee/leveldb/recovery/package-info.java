/**
 * Rebuilds the in-memory state from the stored records when a store opens, including in-doubt XA
 * branches. The engine has already replayed the commit log by then.
 */
@Internal
package io.levee.leveldb.recovery;

import io.levee.store.Internal;
