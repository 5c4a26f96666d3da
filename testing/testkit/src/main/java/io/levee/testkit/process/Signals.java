package io.levee.testkit.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Suspends and resumes child processes. Needs Linux. */
public final class Signals {

  private Signals() {}

  /** Sends SIGSTOP and waits until every thread has left its system call and stopped. */
  public static void suspend(List<ProcessHandle> processes)
      throws IOException, InterruptedException {
    String pids = processes.stream().map(each -> " " + each.pid()).collect(Collectors.joining());
    Launcher.of("sh", "-c", "kill -STOP" + pids).run();
    for (ProcessHandle process : processes) {
      while (process.isAlive() && !isSuspended(process)) {
        Thread.sleep(1);
      }
    }
  }

  /** Sends SIGCONT. */
  public static void resume(ProcessHandle process) throws IOException {
    Launcher.of("sh", "-c", "kill -CONT " + process.pid()).run();
  }

  private static boolean isSuspended(ProcessHandle process) throws IOException {
    List<Path> threads;
    try (Stream<Path> tasks = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
      threads = tasks.toList();
    }
    for (Path thread : threads) {
      try {
        if (!Files.readString(thread.resolve("status")).contains("State:\tT")) {
          return false;
        }
      } catch (IOException e) {
        if (Files.exists(thread)) {
          throw e;
        }
        return false; // the thread has just ended, so the list is out of date
      }
    }
    return true;
  }
}
