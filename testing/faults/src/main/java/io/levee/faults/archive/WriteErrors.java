package io.levee.faults.archive;

import io.levee.faults.system.Directories;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * Attaches strace to the archive's threads in a child process, and fails their system calls. Those
 * threads also sync the store's log, so only calls on the archive's paths fail.
 */
final class WriteErrors {

  private static final List<String> CALLS =
      List.of(
          "pwrite64",
          "fdatasync",
          "fsync",
          "?rename,?renameat,renameat2",
          "pwrite64,?unlink,unlinkat",
          "openat");

  /** Linux keeps 15 characters of a thread's name. */
  private static final Set<String> THREADS = Set.of("levee-archive-c", "levee-archive-b");

  private WriteErrors() {}

  /** The errors last until the result is closed. The writer must have archived a commit. */
  static Closeable inject(ProcessHandle writer, Path archive, Path trace, SplittableRandom random)
      throws IOException, InterruptedException {
    String calls = CALLS.get(random.nextInt(CALLS.size()));
    Launcher command =
        Launcher.of("strace", "-qqy", "--signal=none", "--status=failed", "--output=" + trace)
            .arguments("--trace=" + calls)
            .arguments("--inject=" + calls + ":error=EIO:when=1+" + random.nextInt(1, 4));
    paths(archive).forEach(path -> command.arguments("--trace-path=" + path));
    List<Path> threads = threads(writer);
    threads.forEach(thread -> command.arguments("--attach=" + thread.getFileName()));
    ChildProcess strace = command.start();
    for (Path thread : threads) {
      while (read(thread, "status").filter(text -> text.contains("TracerPid:\t0\n")).isPresent()) {
        if (!strace.isAlive()) {
          throw new IOException("strace cannot attach to " + thread + ": " + strace.readLines());
        }
        Thread.sleep(5);
      }
    }
    return () -> {
      strace.handle().destroy(); // it detaches
      strace.join();
    };
  }

  /** Each directory, and the temporary files of each run, by both of their names. */
  private static Set<Path> paths(Path archive) throws IOException {
    Set<Path> paths = new TreeSet<>();
    for (Path root : List.of(archive, archive.toRealPath())) {
      for (Path store : Directories.children(root)) {
        for (Path run : Directories.children(store)) {
          String id = run.getFileName().toString().replaceAll(".*-", "");
          paths.add(store.resolve(id + "-commits.tmp"));
          paths.add(store.resolve(id + "-base.tmp"));
          paths.add(run);
          Directories.children(run).stream().filter(Files::isDirectory).forEach(paths::add);
        }
      }
    }
    return paths;
  }

  private static List<Path> threads(ProcessHandle writer) throws IOException {
    List<Path> threads = new ArrayList<>();
    for (Path thread : Directories.children(Path.of("/proc/" + writer.pid() + "/task"))) {
      if (read(thread, "comm").map(String::strip).filter(THREADS::contains).isPresent()) {
        threads.add(thread);
      }
    }
    if (threads.isEmpty()) {
      throw new IOException("Process " + writer.pid() + " has none of the threads " + THREADS);
    }
    return threads;
  }

  /** Empty if the thread has ended. */
  private static Optional<String> read(Path thread, String file) throws IOException {
    try {
      return Optional.of(Files.readString(thread.resolve(file)));
    } catch (IOException e) {
      if (Files.exists(thread)) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
