/**
 * Restarts a broker under clients that fail over, and counts lost and duplicated messages. {@code
 * levee perf broker-restarts} runs it.
 */
package io.levee.faults.restart;
