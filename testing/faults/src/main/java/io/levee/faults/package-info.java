/**
 * Fault campaigns against the store's public API. {@code scripts/fault-campaign} runs them.
 *
 * <p>The store runs only in child processes: {@code WorkloadMain} commits and meets the fault, and
 * {@code InspectorMain} opens what is left. Both print {@code Event}s. The parent process injects
 * the faults and replays the events into a {@code Ledger}, which is the oracle.
 */
package io.levee.faults;
