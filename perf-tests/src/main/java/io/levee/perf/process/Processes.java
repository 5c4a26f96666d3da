package io.levee.perf.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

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
      long peak = number(status, "VmHWM:").orElseThrow(() -> ended(process));
      kibibytes = Math.max(kibibytes, peak);
    }
    return kibibytes << 10;
  }

  /** Returns the value of a line in a file of {@code /proc}; empty without that file or line. */
  public static Optional<String> field(Path file, String name) throws IOException {
    if (!Files.isReadable(file)) {
      return Optional.empty();
    }
    return Files.readAllLines(file).stream()
        .filter(line -> line.startsWith(name))
        .map(line -> line.substring(line.indexOf(':') + 1).trim())
        .findFirst();
  }

  /** Returns a {@link #field} as a number, without its unit. */
  public static Optional<Long> number(Path file, String name) throws IOException {
    return field(file, name).map(value -> Long.valueOf(value.replaceAll("[^0-9]", "")));
  }

  private static IOException ended(ProcessHandle process) {
    return new IOException("Process " + process.pid() + " has ended.");
  }
}
