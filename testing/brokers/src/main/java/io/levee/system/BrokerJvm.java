package io.levee.system;

import io.levee.testkit.process.ChildProcess;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** One run of a {@link ForkedBroker}, as its parent sees it. Thread-safe. */
public final class BrokerJvm {

  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(60);
  private static final AtomicLong ACTIVATIONS = new AtomicLong();

  final ChildProcess child;
  private final List<String> output = new ArrayList<>();
  private final CompletableFuture<Void> reader;
  private int unread;
  private boolean ended;
  private volatile long activation;
  private volatile CompletableFuture<Void> dropped = new CompletableFuture<>();

  BrokerJvm(ChildProcess child, Consumer<String> log) {
    this.child = child;
    this.reader =
        child.readInBackground(log.andThen(this::read)).whenComplete((done, failure) -> end());
  }

  /** Another thread's unfinished line can precede a report. */
  private synchronized void read(String line) {
    if (line.endsWith(ForkedBroker.ACTIVE)) {
      activation = ACTIVATIONS.incrementAndGet();
    } else if (line.endsWith(ForkedBroker.INACTIVE)) {
      activation = 0;
    } else if (line.contains(ForkedBroker.DROPPED)) {
      dropped.complete(null);
    }
    output.add(line);
    notifyAll();
  }

  private synchronized void end() {
    activation = 0;
    ended = true;
    notifyAll();
  }

  long activation() {
    return activation;
  }

  public long pid() {
    return child.handle().pid();
  }

  /**
   * Skips to the next line of output that contains {@code words}. If the process ends first, the
   * {@link AssertionError} has all its output.
   */
  public synchronized void awaitLineWith(String words) throws IOException {
    unread = awaitLine(unread, words) + 1;
  }

  synchronized int awaitLine(int from, String words) throws IOException {
    for (int line = from; ; line++) {
      while (line == output.size()) {
        if (ended) {
          throw new AssertionError("The broker ended before \"" + words + "\": " + all());
        }
        try {
          wait();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException("Interrupted while waiting for \"" + words + "\"");
        }
      }
      if (output.get(line).contains(words)) {
        return line;
      }
    }
  }

  void dropConnections() throws IOException {
    dropped = new CompletableFuture<>();
    child.sendLine(ForkedBroker.DROP_CONNECTIONS);
    dropped.orTimeout(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  /** Waits for the end of the output, and returns all lines. */
  public List<String> readAll() {
    reader.join();
    synchronized (this) {
      return List.copyOf(output);
    }
  }

  /** Waits for the exit status. Throws {@link AssertionError} after 60 seconds. */
  public int exitCode() throws InterruptedException {
    if (!child.endsWithin(EXIT_TIMEOUT)) {
      throw new AssertionError("The broker does not end: " + all());
    }
    return child.waitFor();
  }

  /** Sends SIGKILL and waits for the end of the process and its output. */
  public void kill() {
    child.kill();
    reader.join();
  }

  private synchronized String all() {
    return String.join("\n", output);
  }
}
