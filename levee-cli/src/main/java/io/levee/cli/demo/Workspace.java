package io.levee.cli.demo;

import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.TargetChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The demo's directory and child processes. Cleans them up on close, Ctrl-C and SIGTERM. */
final class Workspace implements AutoCloseable {

  private final Path directory;
  private final List<Process> processes = new ArrayList<>();
  private final Thread hook = new Thread(this::cancel, "levee-demo-cleanup");
  private boolean keep;
  private boolean cancelled;

  private Workspace(Path directory, boolean keep) {
    this.directory = directory;
    this.keep = keep;
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /** In a temporary directory, which is deleted unless {@link #keep} is called. */
  static Workspace temporary() throws IOException {
    return new Workspace(Files.createTempDirectory("levee-demo-"), false);
  }

  /** In {@code directory}, which is kept. It must be empty, or old messages would be counted. */
  static Workspace in(Path directory) throws IOException {
    TargetChecks.requireEmpty(directory, Set.of());
    TargetChecks.requireOutsideStores(directory);
    Files.createDirectories(directory);
    return new Workspace(directory, true);
  }

  Path directory() {
    return directory;
  }

  synchronized Process start(ProcessBuilder builder) throws IOException {
    if (cancelled) {
      throw new IOException("The demo was cancelled.");
    }
    Process process = builder.start();
    processes.add(process);
    return process;
  }

  /** Keeps the directory, so that the user can examine a failure. */
  synchronized void keep() {
    keep = true;
  }

  /** Whether Ctrl-C or SIGTERM has ended the processes. */
  synchronized boolean isCancelled() {
    return cancelled;
  }

  private synchronized void cancel() {
    cancelled = true;
    try {
      cleanUp();
    } catch (IOException e) {
      System.err.println("levee demo: Cannot delete " + directory + ": " + e);
    }
  }

  private synchronized void cleanUp() throws IOException {
    processes.forEach(Process::destroyForcibly);
    processes.forEach(process -> process.onExit().join());
    if (!keep) {
      DurableFiles.deleteTree(directory);
    }
  }

  @Override
  public void close() throws IOException {
    cleanUp();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is terminating, and the hook is already running.
    }
  }
}
