/**
 * The storage engine: an ordered key-value map, made of a commit log and a LevelDB or RocksDB
 * index. It does not know what the keys and values mean. Most applications use it only through
 * {@code LevelDbMessageStore}.
 *
 * <p>{@link io.levee.leveldb.engine.LevelDbEngine} opens an engine with {@link
 * io.levee.leveldb.engine.EngineOptions}, and an {@link io.levee.leveldb.engine.OpenReport} says
 * what recovery found. Open the engine yourself to read that report, or to wrap the engine:
 *
 * <pre>{@code
 * import io.levee.leveldb.engine.*;
 *
 * StoreOptions options = StoreOptions.DEFAULT;
 * OpenedEngine opened = LevelDbEngine.open(Path.of("data"), options.engineOptions());
 * try (MessageStore store = LevelDbMessageStore.open(opened.engine(), options)) {
 *   store.declare(Destination.queue("orders"));
 *   System.out.println("created: " + opened.report().created());
 * }
 * }</pre>
 *
 * <p>It prints:
 *
 * <pre>
 * created: true
 * </pre>
 *
 * <p>The subpackages, and the types marked {@code Internal}, are not API.
 */
package io.levee.leveldb.engine;
