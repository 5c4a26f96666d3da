/**
 * Runs peers on the same work in turn, each in a process of its own. No peer inherits another's JIT
 * profile, and CPU time, memory and writes can be attributed to it.
 *
 * <p>A workload is a file that lists the settings, the peers and the goals. The work itself is in
 * {@link io.levee.perf.work}.
 */
package io.levee.perf.contest;
