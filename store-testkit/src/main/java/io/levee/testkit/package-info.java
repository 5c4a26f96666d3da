/**
 * Shared test support: the contracts that every store and engine must pass, a reference model to
 * compare stores with, and engines that run in memory or fail on demand. The subpackages are
 * internal.
 *
 * <p>The test kit depends on the interfaces in {@code io.levee.store} and {@code io.levee.engine},
 * not on their disk-based implementations.
 */
package io.levee.testkit;
