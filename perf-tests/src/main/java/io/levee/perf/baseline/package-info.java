/**
 * Benchmarks this build against a built checkout of an earlier commit.
 *
 * <p>{@link io.levee.perf.baseline.BaselineBenchmark} starts a child JVM for each measurement, with
 * one build or the other on its class path. {@code Worker} and everything it calls run in that JVM,
 * so they may use only public API that commit 211d4ec has too.
 */
package io.levee.perf.baseline;
