package io.levee.perf.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * The CPU time of a JVM's JIT compiler threads, from Linux. The JVM's own counter rises only when a
 * compilation ends, so a long one would look like silence.
 */
public final class CompilerCpu {

  // Fields of a thread's stat file after its name, from 0 (Linux, proc_pid_stat(5)).
  private static final int USER_TICKS = 11;
  private static final int SYSTEM_TICKS = 12;
  private static final double TICKS_PER_SECOND = 100;

  private final Map<Path, Long> ticksByThread;

  private CompilerCpu(Map<Path, Long> ticksByThread) {
    this.ticksByThread = ticksByThread;
  }

  /** Reads the times up to now. */
  public static CompilerCpu of(ProcessHandle jvm) throws IOException {
    return read(Path.of("/proc", Long.toString(jvm.pid()), "task"));
  }

  static CompilerCpu read(Path tasks) throws IOException {
    if (!Files.isDirectory(tasks)) {
      throw new IOException(
          "cannot read %s: the process has ended, or this is not Linux, which a warm-up until the JIT is quiet needs"
              .formatted(tasks));
    }
    Map<Path, Long> ticks = new HashMap<>();
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(tasks)) {
      for (Path thread : threads) {
        String stat = stat(thread);
        if (stat.contains(" CompilerThre")) { // Linux cuts a name to 15 characters
          String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
          ticks.put(
              thread, Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[SYSTEM_TICKS]));
        }
      }
    }
    return new CompilerCpu(ticks);
  }

  /** Returns an empty text for a thread that has just ended. */
  private static String stat(Path thread) throws IOException {
    try {
      return Files.readString(thread.resolve("stat"), ISO_8859_1);
    } catch (IOException e) {
      if (Files.exists(thread)) {
        throw e;
      }
      return "";
    }
  }

  /** Returns the CPU seconds since {@code before}. A thread that has ended since then was idle. */
  public double secondsSince(CompilerCpu before) {
    return ticksByThread.entrySet().stream()
            .mapToLong(
                each -> each.getValue() - before.ticksByThread.getOrDefault(each.getKey(), 0L))
            .sum()
        / TICKS_PER_SECOND;
  }
}
