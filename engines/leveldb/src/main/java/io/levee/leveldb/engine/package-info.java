/**
 * The storage engine: an ordered key-value map, made of a commit log and a LevelDB or RocksDB
 * index. It does not know what the keys and values mean.
 *
 * <p>{@link io.levee.leveldb.engine.LevelDbEngine} opens an engine with {@link
 * io.levee.leveldb.engine.EngineOptions}, and an {@link io.levee.leveldb.engine.OpenReport} says
 * what recovery found.
 */
@Internal
package io.levee.leveldb.engine;

import io.levee.store.Internal;
