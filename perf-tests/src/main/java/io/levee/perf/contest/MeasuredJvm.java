package io.levee.perf.contest;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.levee.perf.process.Processes;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.file.Path;
import java.util.LinkedHashMap;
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
    /** The heap without its garbage. */
    private static final String LIVE_HEAP = "live_heap_mb";

    /** Anonymous memory outside the heap: the JVM's own, direct buffers and native libraries. */
    private static final String NATIVE = "native_mb";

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
      ManagementFactory.getMemoryMXBean().gc();
      MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
      Map<String, Double> figures = new LinkedHashMap<>();
      figures.put(LIVE_HEAP, heap.getUsed() / 1e6);
      long kibibytes = Processes.number(Path.of("/proc/self/status"), "RssAnon:").orElse(0L);
      long nativeBytes = (kibibytes << 10) - heap.getCommitted();
      if (isHeapResident() && nativeBytes > 0) {
        figures.put(NATIVE, nativeBytes / 1e6);
      }
      return figures;
    }

    /** The heap's share of the process's memory is known only if the whole heap is resident. */
    private static boolean isHeapResident() {
      return Boolean.parseBoolean(
          ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
              .getVMOption("AlwaysPreTouch")
              .getValue());
    }
  }
}
