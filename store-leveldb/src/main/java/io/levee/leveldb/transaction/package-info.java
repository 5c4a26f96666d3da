/**
 * The caller's side of a write: buffers the operations of a transaction until it commits, and
 * streams large bodies ahead of it.
 */
@Internal
package io.levee.leveldb.transaction;

import io.levee.store.Internal;
