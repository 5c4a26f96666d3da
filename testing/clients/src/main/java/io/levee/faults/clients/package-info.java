/**
 * The campaign {@code client-matrix}. This package is the parent process: it starts the workers,
 * injects the faults and consumes the results.
 */
package io.levee.faults.clients;
