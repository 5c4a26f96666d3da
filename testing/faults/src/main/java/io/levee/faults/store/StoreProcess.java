package io.levee.faults.store;

import io.levee.faults.store.child.Event;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Signals;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A child process that uses a store, and the events it has printed. */
public final class StoreProcess implements AutoCloseable {

  /** A commit must be answered within 30 s. The margin lets a late answer show its latency. */
  private static final Duration SILENCE_LIMIT = Duration.ofSeconds(35);

  /** A store that is stuck may still log, or reject one commit after another. */
  private static final Set<Event.Type> NO_PROGRESS =
      Set.of(Event.Type.LOG, Event.Type.BEGIN, Event.Type.REJECTED, Event.Type.JOB);

  private final ChildProcess process;
  private final List<Event> events = new ArrayList<>();
  private final Map<Event.Type, Integer> counts = new EnumMap<>(Event.Type.class);
  private final CompletableFuture<Void> outputRead = new CompletableFuture<>();
  private long lastProgressNanos;
  private Event.Type awaitedType = Event.Type.DONE;
  private int awaitedCount;

  private StoreProcess(ChildProcess process) {
    this.process = process;
  }

  public static StoreProcess start(Launcher launcher) throws IOException {
    StoreProcess child = new StoreProcess(launcher.start());
    var unused =
        child
            .process
            .readInBackground(line -> child.add(Event.parse(line)))
            .whenComplete((nothing, failure) -> child.markEnded(failure));
    return child;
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

  private synchronized void markEnded(Throwable failure) {
    if (failure != null) {
      add(new Event(Event.Type.ERROR, "cannot read the output of the child process: " + failure));
    }
    outputRead.complete(null);
    notifyAll();
  }

  public synchronized int count(Event.Type type) {
    return counts.getOrDefault(type, 0);
  }

  public boolean hasEnded() {
    return outputRead.isDone();
  }

  /** Waits for the {@code count}th event of a type. Returns false if the process ends first. */
  public synchronized boolean await(Event.Type type, int count)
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
  public int awaitExit() throws InterruptedException, BadRoundException {
    await(Event.Type.DONE, Integer.MAX_VALUE);
    return process.waitFor();
  }

  /** Returns the events since the last call. */
  public synchronized List<Event> takeEvents() {
    List<Event> taken = List.copyOf(events);
    events.clear();
    counts.clear();
    return taken;
  }

  public void send(String line) throws IOException {
    process.sendLine(line);
  }

  public void closeInput() throws IOException {
    process.closeInput();
  }

  public void suspend() throws IOException, InterruptedException {
    Signals.suspend(List.of(process.handle()));
  }

  /** Sends SIGKILL and reads the remaining output. */
  public void kill() {
    process.kill();
    outputRead.join();
  }

  /** Also kills the JVM below a wrapper such as strace. */
  @Override
  public void close() {
    process.close();
    outputRead.join();
  }
}
