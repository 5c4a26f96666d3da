/**
 * The harness of the campaigns against the store's public API. The subpackages have the campaigns.
 *
 * <p>The store runs only in child processes, which print events. The parent process injects the
 * faults and replays the events into a {@link io.levee.faults.store.Ledger}, which is the oracle.
 */
package io.levee.faults.store;
