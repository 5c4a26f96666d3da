package io.levee.perf.contest;

import java.io.IOException;
import java.util.Map;

/** The JVM whose resource use a round reports: this one, or that of a stock broker. */
interface MeasuredJvm {

  ProcessHandle handle();

  JitTime jitTime() throws IOException;

  /** Returns the memory metrics, if any. It may collect garbage, so it is never timed. */
  Map<String, Double> memory() throws IOException;

  /** Returns how long it must be idle before its background work counts as finished. */
  long lookMillis();

  /** This JVM. */
  final class Current implements MeasuredJvm {

    @Override
    public ProcessHandle handle() {
      return ProcessHandle.current();
    }

    @Override
    public long lookMillis() {
      return 250;
    }

    @Override
    public JitTime jitTime() {
      return JitTime.now();
    }

    @Override
    public Map<String, Double> memory() throws IOException {
      return Memory.figures();
    }
  }
}
