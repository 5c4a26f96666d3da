package io.levee.faults.clients.worker;

import io.levee.narayana.Narayana;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the worker's own threads. */
final class Threads {

  private static final Logger log = LoggerFactory.getLogger(Threads.class);

  private Threads() {}

  /** A failure of {@code task} ends the process, so that the campaign notices it. */
  static Thread start(String name, Narayana.Work task) {
    Thread thread =
        new Thread(
            () -> {
              try {
                task.run();
              } catch (Exception | Error e) {
                log.error("Thread {} failed", name, e);
                Runtime.getRuntime().halt(1);
              }
            },
            name);
    thread.start();
    return thread;
  }

  static void logStacks() {
    Thread.getAllStackTraces()
        .forEach(
            (thread, stack) -> {
              Throwable trace = new Throwable(thread.getState().toString());
              trace.setStackTrace(stack);
              log.warn("Stack of thread {}", thread.getName(), trace);
            });
  }
}
