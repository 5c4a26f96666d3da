/**
 * Measurements: the workloads, the peers they are compared with, and the reports.
 *
 * <p>It may use every other module, and no other module knows it. Nothing here decides whether the
 * store is correct: {@code xa-crashes} and {@code broker-restarts} only start campaigns of
 * testing/faults, and {@code failover} and {@code replication} only borrow its broker processes.
 */
package io.levee.perf;
