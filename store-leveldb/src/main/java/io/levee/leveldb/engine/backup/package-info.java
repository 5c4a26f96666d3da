/**
 * The files of a backup, and how a snapshot of an engine's entries gets into them from this process
 * or another one.
 *
 * <p>This package sees only keys and values, so it works with every index and storage format.
 */
@Internal
package io.levee.leveldb.engine.backup;

import io.levee.store.Internal;
