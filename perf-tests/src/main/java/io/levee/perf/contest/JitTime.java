package io.levee.perf.contest;

import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;

/**
 * The time that a JVM has spent compiling, which shows whether a round was warm.
 *
 * @param compilingMillis summed over all compiler threads; NaN if the JVM does not report it
 * @param atNanos when it was read
 */
record JitTime(double compilingMillis, long atNanos) {

  /** The name of the metric. */
  static final String PERCENT = "jit_percent";

  static JitTime now() {
    CompilationMXBean jit = ManagementFactory.getCompilationMXBean();
    boolean known = jit != null && jit.isCompilationTimeMonitoringSupported();
    return new JitTime(
        known ? (double) jit.getTotalCompilationTime() : Double.NaN, System.nanoTime());
  }

  /** Compilation time as a share of the time since {@code before}. It can exceed 100. */
  double percentSince(JitTime before) {
    return 100 * (compilingMillis - before.compilingMillis) / ((atNanos - before.atNanos) / 1e6);
  }
}
