package io.levee.perf.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What running processes have used since they started. */
public final class Processes {

  private Processes() {}

  /** The user and system time of all their threads. */
  public static long cpuNanos(List<ProcessHandle> processes) throws IOException {
    long nanos = 0;
    for (ProcessHandle process : processes) {
      nanos += process.info().totalCpuDuration().orElseThrow(() -> ended(process)).toNanos();
    }
    return nanos;
  }

  /** The highest resident set size that one of them has had, mapped files included. */
  public static long peakResidentBytes(List<ProcessHandle> processes) throws IOException {
    long kibibytes = 0;
    for (ProcessHandle process : processes) {
      Path status = Path.of("/proc", Long.toString(process.pid()), "status");
      if (!Files.isReadable(status)) {
        throw new IOException("Cannot read " + status + ". This benchmark needs Linux.");
      }
      String line =
          Files.readAllLines(status).stream()
              .filter(each -> each.startsWith("VmHWM:"))
              .findFirst()
              .orElseThrow(() -> ended(process));
      kibibytes = Math.max(kibibytes, Long.parseLong(line.replaceAll("[^0-9]", "")));
    }
    return kibibytes << 10;
  }

  private static IOException ended(ProcessHandle process) {
    return new IOException("Process " + process.pid() + " has ended.");
  }
}
