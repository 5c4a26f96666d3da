package io.levee.faults;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A running child process and the events it has printed. */
final class ChildProcess implements AutoCloseable {

  /** A commit must be answered within 30 s. The margin lets a late answer show its latency. */
  private static final Duration SILENCE_LIMIT = Duration.ofSeconds(35);

  /** A store that is stuck may still log, or reject one commit after another. */
  private static final Set<Event.Type> NO_PROGRESS =
      Set.of(Event.Type.LOG, Event.Type.BEGIN, Event.Type.REJECTED);

  private final Process process;
  private final List<Event> events = new ArrayList<>();
  private final Map<Event.Type, Integer> counts = new EnumMap<>(Event.Type.class);
  private final CompletableFuture<Void> outputRead = new CompletableFuture<>();
  private long lastProgressNanos;
  private Event.Type awaitedType = Event.Type.DONE;
  private int awaitedCount;

  private ChildProcess(Process process) {
    this.process = process;
  }

  static ChildProcess start(List<String> command) throws IOException {
    ChildProcess child =
        new ChildProcess(new ProcessBuilder(command).redirectErrorStream(true).start());
    Thread reader = new Thread(child::readEvents, "child-output");
    reader.setDaemon(true);
    reader.start();
    return child;
  }

  private void readEvents() {
    try (BufferedReader lines = process.inputReader(UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        add(Event.parse(line));
      }
    } catch (IOException e) {
      add(new Event(Event.Type.ERROR, "cannot read the output of the child process: " + e));
    } finally {
      markEnded();
    }
  }

  private synchronized void add(Event event) {
    events.add(event);
    counts.merge(event.type(), 1, Integer::sum);
    if (!NO_PROGRESS.contains(event.type())) {
      lastProgressNanos = System.nanoTime();
    }
    if (event.type() == awaitedType && count(awaitedType) >= awaitedCount) {
      notifyAll();
    }
  }

  private synchronized void markEnded() {
    outputRead.complete(null);
    notifyAll();
  }

  synchronized int count(Event.Type type) {
    return counts.getOrDefault(type, 0);
  }

  boolean hasEnded() {
    return outputRead.isDone();
  }

  /** Waits for the {@code count}th event of a type. Returns false if the process ends first. */
  synchronized boolean await(Event.Type type, int count)
      throws InterruptedException, BadRoundException {
    awaitedType = type;
    awaitedCount = count;
    lastProgressNanos = System.nanoTime();
    while (count(type) < count && !hasEnded()) {
      long left = lastProgressNanos + SILENCE_LIMIT.toNanos() - System.nanoTime();
      if (left <= 0) {
        String last = events.isEmpty() ? "the start" : events.get(events.size() - 1).toString();
        throw new BadRoundException(
            "HANG", "no progress for " + SILENCE_LIMIT.toSeconds() + " s after " + last);
      }
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
    return count(type) >= count;
  }

  /** Waits for the process to end and returns its exit status. */
  int awaitExit() throws InterruptedException, BadRoundException {
    await(Event.Type.DONE, Integer.MAX_VALUE);
    return process.waitFor();
  }

  /** Returns the events since the last call. */
  synchronized List<Event> takeEvents() {
    List<Event> taken = List.copyOf(events);
    events.clear();
    counts.clear();
    return taken;
  }

  void send(String line) throws IOException {
    process.getOutputStream().write((line + "\n").getBytes(UTF_8));
    process.getOutputStream().flush();
  }

  void closeInput() throws IOException {
    process.getOutputStream().close();
  }

  void suspend() throws IOException, InterruptedException {
    Signals.suspend(List.of(process.toHandle()));
  }

  /** Sends SIGKILL and reads the remaining output. */
  void kill() {
    // Process.destroyForcibly would close the pipe and drop confirmations that are still in it.
    process.toHandle().destroyForcibly();
    process.onExit().join();
    outputRead.join();
  }

  /** Also kills the JVM below a wrapper such as strace. */
  @Override
  public void close() {
    if (process.isAlive()) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
    }
    kill();
  }
}
