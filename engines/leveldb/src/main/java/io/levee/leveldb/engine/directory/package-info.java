/**
 * Guards for a store's directory: the lock, the epoch that fences a former owner, free disk space,
 * what its file system can do, file access that interrupts cannot break, and the targets that
 * commands write.
 *
 * <p>This package knows the names of a store's and a broker's files, but not the store's formats.
 */
@Internal
package io.levee.leveldb.engine.directory;

import io.levee.store.Internal;
