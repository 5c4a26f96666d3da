/**
 * Test support for stores and engines, and for programs that use them. The subpackages are
 * internal.
 *
 * <ul>
 *   <li>To test an implementation, extend {@link io.levee.testkit.MessageStoreContract} or {@link
 *       io.levee.testkit.EngineContract}.
 *   <li>{@link io.levee.testkit.model.ModelStore} is a reference store, and {@link
 *       io.levee.testkit.RandomOperations} compares another store with it.
 *   <li>{@link io.levee.testkit.MemoryEngine}, {@link io.levee.testkit.FaultyEngine} and {@link
 *       io.levee.testkit.ForkedJvm} simulate power cuts, failed writes and kills.
 * </ul>
 *
 * <p>This example runs the store of {@code levee-store-leveldb} in memory, and cuts the power:
 *
 * <pre>{@code
 * import io.levee.testkit.*;
 *
 * MemoryDisk disk = new MemoryDisk();
 * Destination orders = Destination.queue("orders");
 * MessageStore store = LevelDbMessageStore.open(MemoryEngine.open(disk), StoreOptions.DEFAULT);
 * store.declare(orders);
 * StoreTransaction send = store.begin();
 * send.enqueue(orders, Message.of(Bytes.EMPTY, Bytes.utf8("3 apples")));
 * send.commit();
 * disk.cutPower();
 *
 * try (MessageStore next =
 *     LevelDbMessageStore.open(MemoryEngine.open(disk), StoreOptions.DEFAULT)) {
 *   System.out.println(next.find(orders).orElseThrow().messageCount() + " survived");
 * }
 * store.close();
 * }</pre>
 *
 * <p>It prints:
 *
 * <pre>
 * 1 survived
 * </pre>
 *
 * <p>The test kit depends on the interfaces in {@code io.levee.store} and {@code io.levee.engine},
 * not on their disk-based implementations.
 */
package io.levee.testkit;
