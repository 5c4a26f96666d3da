package io.levee.perf.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The disk writes and background work of this process. */
public final class ProcessActivity {

  private static final Duration QUIET_PERIOD = Duration.ofMillis(500);
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final long QUIET_BYTES = 64 << 10;

  private ProcessActivity() {}

  /** Bytes written to storage, less those deleted before they left the page cache. */
  public static long bytesWritten() throws IOException {
    List<String> counters = Files.readAllLines(Path.of("/proc/self/io"));
    return counter(counters, "write_bytes: ") - counter(counters, "cancelled_write_bytes: ");
  }

  /** Waits for a period with almost no writes and less than a tenth of a core in use. */
  public static void settle() throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (System.nanoTime() - start < TIMEOUT.toNanos()) {
      long bytes = bytesWritten();
      Duration cpu = cpuTime();
      Thread.sleep(QUIET_PERIOD.toMillis());
      if (Math.abs(bytesWritten() - bytes) < QUIET_BYTES
          && cpuTime().minus(cpu).compareTo(QUIET_PERIOD.dividedBy(10)) < 0) {
        return;
      }
    }
    throw new IOException("Background work did not settle in " + TIMEOUT.toMinutes() + " minutes");
  }

  private static Duration cpuTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }

  private static long counter(List<String> counters, String prefix) {
    String line =
        counters.stream().filter(each -> each.startsWith(prefix)).findFirst().orElseThrow();
    return Long.parseLong(line.substring(prefix.length()));
  }
}
