package io.levee.faults.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.faults.history.Finding;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One start of a child process that reads commands and prints replies, a line each. All its output
 * goes to a log. A broker has a {@code TestBroker} instead.
 */
public final class Child implements AutoCloseable {
  /** Work that may fail in any way. */
  public interface Task {
    void run() throws Exception;
  }

  public static final int SIGKILL_STATUS = 137;

  /** The limit of a wait for something that must happen. It allows for an overloaded machine. */
  public static final Duration LIMIT = Duration.ofMinutes(3);

  private final ChildProcess process;
  private final BlockingQueue<Optional<String>> unread = new LinkedBlockingQueue<>();
  private final CompletableFuture<Void> output;
  private volatile Path log;

  /**
   * Starts the process. The listener sees each line at once. Unless it returns true, the line waits
   * for {@link #readLine} or {@link #expect}.
   */
  public Child(Launcher launcher, Path log, Predicate<String> listener) throws IOException {
    this.log = log;
    process = launcher.start();
    output =
        process
            .readInBackground(line -> {
              if (!listener.test(line)) {
                note(line);
                unread.add(Optional.of(line));
              }
            })
            .whenComplete((nothing, failure) -> unread.add(Optional.empty()));
  }

  /**
   * Is called in the child. Passes each command to {@code handler} on a thread of its own, and
   * halts the process when its parent has gone or any thread fails.
   */
  public static void serve(Consumer<String> handler) {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> haltOn(error));
    Runnable reader =
        () -> {
          new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(handler);
          Runtime.getRuntime().halt(0);
        };
    Thread.ofPlatform().daemon().name("commands").start(reader);
  }

  /** Is called in the child. Runs {@code task} on a new thread. A failure halts the process. */
  public static Thread start(String name, Task task) {
    Runnable guarded =
        () -> {
          try {
            task.run();
          } catch (Exception | Error e) {
            haltOn(e);
          }
        };
    return Thread.ofPlatform().name(name).start(guarded);
  }

  /** Is called in the child. Runs each task on a thread of its name, and waits for all. */
  public static void runAll(Map<String, Task> tasks) throws InterruptedException {
    List<Thread> threads = new ArrayList<>();
    tasks.forEach((name, task) -> threads.add(start(name, task)));
    for (Thread thread : threads) {
      thread.join();
    }
  }

  /** Is called in the child. Ends it as SIGKILL would, but without a signal's delay. */
  public static void halt() {
    Runtime.getRuntime().halt(SIGKILL_STATUS);
  }

  private static void haltOn(Throwable error) {
    error.printStackTrace();
    Runtime.getRuntime().halt(1);
  }

  /** Has the JVM write the stacks of its threads to its log, unless it has ended. */
  public void logThreads() throws IOException {
    if (handle().isAlive()) {
      Launcher.of("sh", "-c", "kill -QUIT " + handle().pid() + " && sleep 1 || true").run();
    }
  }

  /** Moves the log, for a pooled process that serves another series. */
  public void logTo(Path file) {
    log = file;
  }

  private void note(String text) {
    String line = "%s %d %.1000s%n".formatted(Instant.now(), handle().pid(), text);
    try (OutputStream out = new FileOutputStream(log.toFile(), true)) {
      out.write(line.getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write " + log, e);
    }
  }

  public ProcessHandle handle() {
    return process.handle();
  }

  /** Sends a command. If the process has ended, the next read or {@link #requireAlive} tells. */
  public void send(String line) {
    note("> " + line);
    try {
      process.sendLine(line);
    } catch (IOException e) {
      note("cannot send: " + e);
    }
  }

  public void closeInput() throws IOException {
    process.closeInput();
  }

  /** Returns the next line, or nothing at the end of the output. */
  public Optional<String> readLine(Duration limit) throws InterruptedException {
    Optional<String> line = unread.poll(limit.toNanos(), TimeUnit.NANOSECONDS);
    if (line == null) {
      throw Finding.STALLED.failure(
          "%s printed nothing for %d s".formatted(this, limit.toSeconds()));
    }
    if (line.isEmpty()) {
      unread.add(line); // the next call sees the end too
      output.join(); // throws if the listener has failed
    }
    return line;
  }

  /** Skips to the next line that begins with {@code word}, and returns the rest of it. */
  public String expect(String word, Duration limit) throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    while (true) {
      Finding.STALLED.unless(
          System.nanoTime() < end, "%s did not print '%s' in time".formatted(this, word));
      String line =
          readLine(limit)
              .orElseThrow(() -> Finding.CRASHED.failure(this + " ended before '" + word + "'"));
      if (line.startsWith(word)) {
        return line.substring(word.length()).strip();
      }
    }
  }

  /** Returns whether the process has ended and all its output has been passed on. */
  public boolean hasEnded() {
    return output.isDone();
  }

  public void requireAlive() {
    if (hasEnded()) {
      output.join();
      throw Finding.CRASHED.failure(this + " ended by itself");
    }
  }

  /** Waits for the end, and returns the exit status. */
  public int awaitExit(Duration limit) throws InterruptedException {
    Finding.STALLED.unless(
        process.endsWithin(limit), "%s did not end in %d s".formatted(this, limit.toSeconds()));
    output.join();
    return process.join();
  }

  /** Waits for the end, and throws unless it has the exit status. */
  public void requireEnd(int expected) throws InterruptedException {
    int status = awaitExit(LIMIT);
    Finding.CRASHED.unless(status == expected, this + " ended with status " + status);
  }

  /** Sends SIGKILL, also to a JVM below a wrapper. What it has printed can still be read. */
  @Override
  public void close() {
    process.close();
    output.join();
  }

  @Override
  public String toString() {
    return "Process " + handle().pid() + " (see " + log + ")";
  }
}
