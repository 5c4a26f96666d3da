/**
 * The differential test: runs seeded random scenarios against a broker on KahaDB and a broker on
 * Levee, and compares what their clients observe. See {@code testing/conformance/README.md}.
 */
package io.levee.conformance.differential;
