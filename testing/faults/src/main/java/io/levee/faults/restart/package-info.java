/**
 * Clean restarts of a broker under clients that fail over: the workload of the campaign {@code
 * broker-restarts}, and the loop of {@code levee perf broker-restarts}.
 */
package io.levee.faults.restart;
