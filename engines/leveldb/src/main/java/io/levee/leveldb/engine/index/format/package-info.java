/**
 * LevelDB's file formats in Java: tables, the manifest and the write-ahead log (WAL). They are read
 * to validate an index, to open it read-only and to salvage it.
 *
 * <p>The WAL belongs to the index. The store's commit log is in {@code engine.log}.
 */
@Internal
package io.levee.leveldb.engine.index.format;

import io.levee.store.Internal;
