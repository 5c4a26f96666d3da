package io.levee.faults.shared;

import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** A running {@link OwnerMain}. Its reports arrive through a pipe, never through the mount. */
final class OwnerProcess implements AutoCloseable {

  /** For anything that must happen. Generous, because a lab on a busy machine is slow. */
  static final Duration LIMIT = Duration.ofMinutes(5);

  /** One for all owners, because a condition can concern two of them. */
  private static final Object PROGRESS = new Object();

  private final String name;
  private final ChildProcess process;
  private final History history = new History();
  private final CompletableFuture<Void> output;
  private volatile boolean ended;
  private volatile boolean crashed;

  OwnerProcess(Launcher java, Settings settings, String name, Path store, Path logs)
      throws IOException {
    this.name = "owner-" + name;
    PrintWriter log = new PrintWriter(Files.newBufferedWriter(logs.resolve(this.name + ".log")));
    process =
        java.arguments(name, store.toString(), settings.owner(), settings.store(), settings.index())
            .start();
    output =
        process
            .readInBackground(line -> record(line, log))
            .whenComplete(
                (nothing, failure) -> {
                  log.close();
                  ended = true;
                  signal();
                });
  }

  private void record(String line, PrintWriter log) {
    history.add(line);
    log.println(System.currentTimeMillis() + " " + line);
    if (!line.startsWith("@")) {
      log.flush();
    }
    if (line.contains("in slave mode waiting")) {
      history.add(Report.WAITING.line(line));
    }
    if (line.contains("A fatal error has been detected")) {
      crashed = true;
    }
    if (Report.FOUND.parse(line).isEmpty()) {
      signal();
    }
  }

  private static void signal() {
    synchronized (PROGRESS) {
      PROGRESS.notifyAll();
    }
  }

  /** Returns whether a condition on the reports or the ends of owners holds within the limit. */
  static boolean await(Duration limit, BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    synchronized (PROGRESS) {
      while (!condition.getAsBoolean()) {
        long millis = (deadline - System.nanoTime()) / 1_000_000;
        if (millis <= 0) {
          return false;
        }
        PROGRESS.wait(millis);
      }
      return true;
    }
  }

  /** Returns whether the owner has made {@code count} such reports before it ends or stalls. */
  boolean await(Report report, int count) throws InterruptedException {
    int reported;
    do {
      reported = history.count(report);
      await(LIMIT, () -> ended || history.count(report) >= count);
    } while (!ended && history.count(report) < count && history.count(report) > reported);
    return history.count(report) >= count;
  }

  /** Sets the pause between two sends. */
  void pace(long millis) throws IOException, InterruptedException {
    command(String.valueOf(millis));
  }

  /** Returns whether the owner closes its store and exits without an error. */
  boolean closeStore() throws IOException, InterruptedException {
    command(OwnerMain.CLOSE);
    return process.endsWithin(LIMIT) && process.join() == 0;
  }

  /** Ends the owner without closing its store. Unlike a kill, this lets the JVM archive classes. */
  void halt() throws IOException, InterruptedException {
    process.closeInput();
    process.waitFor();
  }

  private void command(String line) throws IOException, InterruptedException {
    try {
      process.sendLine(line);
    } catch (IOException e) {
      if (!process.endsWithin(LIMIT)) { // callers learn of an exit from hasEnded
        throw e;
      }
    }
  }

  History history() {
    return history;
  }

  int sent() {
    return history.count(Report.SENT);
  }

  boolean hasOpened() {
    return history.count(Report.ACTIVE) > 0;
  }

  boolean hasEnded() {
    return ended;
  }

  /** Returns whether the JVM died of a signal such as SIGBUS. */
  boolean hasCrashed() {
    return crashed;
  }

  long pid() {
    return process.handle().pid();
  }

  /** Sends SIGKILL. The history is complete afterwards. */
  @Override
  public void close() {
    process.kill();
    output.join();
  }

  @Override
  public String toString() {
    return name;
  }
}
