/**
 * Test support for Levee's stores and engines. Only {@link io.levee.testkit.ManualClock} is API.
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
 * <p>The test kit depends on the interfaces in {@code io.levee.store} and {@code io.levee.engine},
 * not on their disk-based implementations.
 */
@Internal
package io.levee.testkit;

import io.levee.store.Internal;
