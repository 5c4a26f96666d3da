/**
 * Results: plain values that are written to a file and read back.
 *
 * <p>This package does not depend on the peers or on the code that measures.
 */
package io.levee.perf.result;
