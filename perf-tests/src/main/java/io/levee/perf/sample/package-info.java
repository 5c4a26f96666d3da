/** Writes broker stores of any size, as input for measuring the operator tools. */
package io.levee.perf.sample;
