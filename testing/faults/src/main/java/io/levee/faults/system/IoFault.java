package io.levee.faults.system;

import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/**
 * An error that strace injects into the system calls of a child process.
 *
 * @param calls the system calls, in strace's syntax. With "write", the child's own output fails
 *     too.
 * @param error such as EIO or ENOSPC
 * @param count the call that fails first, counted per thread and system call
 * @param lasting whether all later calls fail too
 */
public record IoFault(String calls, String error, int count, boolean lasting) {

  /**
   * System calls that fail together.
   *
   * @param names in strace's syntax, where "?" marks a call that some platforms lack
   * @param maxCount the latest call that fails first; strace counts per thread and system call
   */
  private record Target(String names, int maxCount) {}

  private static final List<Target> TARGETS =
      List.of(
          new Target("write", 60),
          new Target("pwrite64,pwritev,writev", 150),
          new Target("pwrite64,pwritev,writev", 40),
          new Target("fsync", 30),
          new Target("fdatasync", 60),
          new Target("msync", 20),
          new Target("fsync,fdatasync,msync", 40),
          new Target("ftruncate,fallocate", 12),
          new Target("?rename,?renameat,renameat2", 12),
          new Target("?unlink,unlinkat,?link,linkat", 12));

  /** Throws if strace is missing or may not trace. */
  public static void checkPrerequisites() throws IOException {
    Launcher.of("strace", "-f", "--seccomp-bpf", "-e", "trace=fsync", "-e", "status=failed", "true")
        .run();
  }

  /** Draws a fault. A higher {@code attempt}, from 1, aims at an earlier call. */
  public static IoFault choose(SplittableRandom random, boolean lasting, int attempt) {
    Target target = TARGETS.get(random.nextInt(TARGETS.size()));
    int count = 1 + random.nextInt(target.maxCount()) / attempt;
    return new IoFault(target.names(), random.nextInt(4) == 0 ? "ENOSPC" : "EIO", count, lasting);
  }

  /** Returns the words for {@link Launcher#wrapper}. Failed calls are written to {@code trace}. */
  public List<String> wrapper(Path trace) {
    return List.of(
        "strace",
        "-fqqy",
        "--seccomp-bpf",
        "--output=" + trace,
        "--signal=none",
        "--status=failed",
        "--trace=" + calls,
        "--inject=" + calls + ":error=" + error + ":when=" + count + (lasting ? "+" : ""));
  }

  /** Returns whether the process that wrote {@code trace} reached the failing call. */
  public static boolean wasInjected(Path trace) throws IOException {
    return Files.readString(trace).contains("(INJECTED)");
  }
}
