package io.levee.testkit.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** A process that a {@link Launcher} started. Its input and output are lines of UTF-8. */
public final class ChildProcess implements AutoCloseable {

  private final Process process;
  private final BlockingQueue<Optional<String>> queued = new LinkedBlockingQueue<>();
  private CompletableFuture<Void> queuing;

  ChildProcess(Process process) {
    this.process = process;
  }

  /** Returns the handle, for the process id and for signals. */
  public ProcessHandle handle() {
    return process.toHandle();
  }

  /** Returns whether the process is running. */
  public boolean isAlive() {
    return process.isAlive();
  }

  /** Writes one line to standard input. */
  public void sendLine(String line) throws IOException {
    process.getOutputStream().write((line + "\n").getBytes(UTF_8));
    process.getOutputStream().flush();
  }

  /** Closes standard input. */
  public void closeInput() throws IOException {
    process.getOutputStream().close();
  }

  /** Waits for the next line of output. Returns null at the end. */
  public String readLine() throws IOException {
    return process.inputReader(UTF_8).readLine();
  }

  /**
   * As {@link #readLine()}, with a time limit. From the first call on, a thread reads the output,
   * so the other methods that read must not be used any more.
   */
  public String readLine(Duration limit) throws InterruptedException, TimeoutException {
    if (queuing == null) {
      queuing = readInBackground(line -> queued.add(Optional.of(line)));
      var _ = queuing.whenComplete((nothing, failure) -> queued.add(Optional.empty()));
    }
    Optional<String> line = queued.poll(limit.toNanos(), TimeUnit.NANOSECONDS);
    if (line == null) {
      throw new TimeoutException("Process " + process.pid() + " printed nothing for " + limit);
    }
    if (line.isEmpty()) {
      queued.add(line); // the next call sees the end too
      queuing.join(); // throws if reading failed
    }
    return line.orElse(null);
  }

  /** Reads to the end of the output. */
  public List<String> readLines() throws IOException {
    List<String> lines = new ArrayList<>();
    forEachLine(lines::add);
    return lines;
  }

  /** Passes each line to {@code consumer} on a daemon thread. Completes at the end of output. */
  public CompletableFuture<Void> readInBackground(Consumer<String> consumer) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            forEachLine(consumer);
          } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the output of " + process, e);
          }
        },
        task -> {
          Thread.ofPlatform().daemon().name("child-output-" + process.pid()).start(task);
        });
  }

  private void forEachLine(Consumer<String> consumer) throws IOException {
    for (String line = readLine(); line != null; line = readLine()) {
      consumer.accept(line);
    }
  }

  /** Waits for the end and returns the exit status. */
  public int waitFor() throws InterruptedException {
    return process.waitFor();
  }

  /** Returns whether the process ends within {@code limit}. */
  public boolean endsWithin(Duration limit) throws InterruptedException {
    return process.waitFor(limit.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** As {@link #waitFor}, but ignores interrupts. */
  public int join() {
    // onExit waits by process id, which after the end may belong to another process.
    return process.isAlive() ? process.onExit().join().exitValue() : process.exitValue();
  }

  /** Sends SIGKILL and waits for the end. What the process has printed can still be read. */
  public void kill() {
    // Process.destroyForcibly would close the pipe and drop the lines that are still in it.
    handle().destroyForcibly();
    join();
  }

  /** Kills the process and its descendants, such as a JVM below {@code strace}. */
  @Override
  public void close() {
    if (process.isAlive()) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
    }
    kill();
  }
}
