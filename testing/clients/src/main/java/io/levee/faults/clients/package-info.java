/**
 * The client matrix, which {@code scripts/client-matrix} runs. This package is the parent process:
 * it starts brokers and workers, injects the faults and consumes the results.
 */
package io.levee.faults.clients;
