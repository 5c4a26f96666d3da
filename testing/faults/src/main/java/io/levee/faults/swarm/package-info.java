/**
 * The swarm campaign: each seed ages a store and then combines two or three faults.
 *
 * <p>{@link io.levee.faults.swarm.SwarmMain} and the front ends run in child JVMs, and use only API
 * that commit 6d14cc12 has, so that they run on older builds too. All other classes run in the
 * campaign's JVM and use no class of the product.
 *
 * <p>The classes whose names begin with {@code Archive} are the exception: they need a build with
 * an archive, and restore in the campaign's JVM. No other class may depend on them.
 */
package io.levee.faults.swarm;
