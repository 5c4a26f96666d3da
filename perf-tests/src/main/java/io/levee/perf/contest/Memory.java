package io.levee.perf.contest;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.LinkedHashMap;
import java.util.Map;

/** The memory use of this process. */
final class Memory {

  /** The heap without its garbage. */
  static final String LIVE_HEAP = "live_heap_mb";

  /** Anonymous memory outside the heap: the JVM's own, direct buffers and native libraries. */
  static final String NATIVE = "native_mb";

  private Memory() {}

  /** Runs a garbage collection, so nothing may be timed meanwhile. */
  static Map<String, Double> figures() throws IOException {
    ManagementFactory.getMemoryMXBean().gc();
    MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    Map<String, Double> figures = new LinkedHashMap<>();
    figures.put(LIVE_HEAP, heap.getUsed() / 1e6);
    long nativeBytes =
        (Usage.fromProc("/proc/self/status", "RssAnon:") << 10) - heap.getCommitted();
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
