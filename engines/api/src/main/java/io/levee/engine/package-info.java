/**
 * The interface between the store and its storage engine: an ordered key-value map with point
 * reads, bounded scans of a snapshot, and atomic batches with a chosen durability.
 *
 * <p>Most applications need only {@link io.levee.engine.IndexType} from this package. To decorate
 * an {@link io.levee.engine.Engine}, extend {@link io.levee.engine.ForwardingEngine}. To bind a
 * storage library, implement {@link io.levee.engine.RawEngine} and wrap it in a {@link
 * io.levee.engine.GuardedEngine}, which protects its native handles from misuse.
 *
 * <p>This example uses the engine of {@code levee-store-leveldb} directly:
 *
 * <pre>{@code
 * import io.levee.engine.*;
 * import io.levee.leveldb.engine.*;
 *
 * try (Engine engine = LevelDbEngine.open(Path.of("map"), EngineOptions.defaults()).engine()) {
 *   Batch batch = new Batch();
 *   batch.put(new byte[] {1, 1}, new byte[] {10});
 *   batch.put(new byte[] {2, 1}, new byte[] {20});
 *   engine.write(batch, Durability.SYNC);
 *
 *   engine.scan(KeyRange.prefix(new byte[] {2}), (key, value) -> {
 *     System.out.println(Arrays.toString(key) + " = " + value[0]);
 *     return true; // continue
 *   });
 * }
 * }</pre>
 *
 * <p>It prints:
 *
 * <pre>
 * [2, 1] = 20
 * </pre>
 *
 * <p>This package knows nothing of messages or destinations, and depends on no storage library.
 */
package io.levee.engine;
