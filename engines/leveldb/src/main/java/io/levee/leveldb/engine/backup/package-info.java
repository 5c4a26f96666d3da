/**
 * The files of a backup, and the pieces into which a snapshot is cut for them. This package sees
 * only keys and values, so it works with every index and storage format.
 */
@Internal
package io.levee.leveldb.engine.backup;

import io.levee.store.Internal;
