package io.levee.perf.work;

import io.levee.perf.result.Stall;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Detects periods in which no operation completes, and samples the busy threads. It polls every few
 * milliseconds, which limits its precision.
 */
final class StallWatch implements AutoCloseable {

  /** A garbage collection or a paused machine stops the watch too. */
  private static final String UNSEEN = "unknown: the stall ended before the threads were sampled";

  private static final long LOOK_MILLIS = 10;
  private static final double STALL_MILLIS = 100;
  private static final int CALLS_TOLD = 3;
  private static final int THREADS_TOLD = 4;

  private final LongAdder progress;
  private final List<Stall> stalls = new ArrayList<>();
  private final LongSupplier nanoTime;
  private final long begin;
  private final Thread thread = new Thread(this::watch, "perf-stall-watch");

  StallWatch(LongAdder progress) {
    this(progress, System::nanoTime);
  }

  StallWatch(LongAdder progress, LongSupplier nanoTime) {
    this.progress = progress;
    this.nanoTime = nanoTime;
    this.begin = nanoTime.getAsLong();
    thread.setDaemon(true);
    thread.start();
  }

  private void watch() {
    long seen = 0;
    long since = begin;
    String activity = "";
    while (!Thread.interrupted()) {
      long now = nanoTime.getAsLong();
      double millis = (now - since) / 1e6;
      if (progress.sum() != seen) {
        recordStall(since, millis, activity);
        seen = progress.sum();
        since = now;
        activity = "";
      } else if (activity.isEmpty() && millis > STALL_MILLIS) {
        activity = busyThreads();
      }
      try {
        Thread.sleep(LOOK_MILLIS);
      } catch (InterruptedException e) {
        break;
      }
    }
    recordStall(since, (nanoTime.getAsLong() - since) / 1e6, activity);
  }

  private void recordStall(long since, double millis, String activity) {
    if (millis > STALL_MILLIS) {
      synchronized (stalls) {
        stalls.add(
            new Stall((since - begin) / 1e9, millis, activity.isEmpty() ? UNSEEN : activity));
      }
    }
  }

  /** Never empty: it also reports that all threads are waiting. */
  private static String busyThreads() {
    String busy =
        Thread.getAllStackTraces().entrySet().stream()
            .filter(each -> isBusy(each.getKey(), each.getValue()))
            .limit(THREADS_TOLD)
            .map(StallWatch::tellThread)
            .sorted()
            .collect(Collectors.joining("; "));
    return busy.isEmpty() ? "all threads were waiting" : busy;
  }

  /** A thread in native code counts as busy, deliberately also while it waits for the disk. */
  private static boolean isBusy(Thread thread, StackTraceElement[] calls) {
    return thread.getState() == Thread.State.RUNNABLE
        && calls.length > 0
        && thread != Thread.currentThread()
        && !waitsForInput(calls[0]);
  }

  private static boolean waitsForInput(StackTraceElement call) {
    String method = call.getMethodName();
    return (method.startsWith("read") && call.getClassName().contains("Socket"))
        || method.startsWith("accept")
        || method.startsWith("poll")
        || method.equals("wait")
        || method.startsWith("epollWait")
        || method.startsWith("waitForReferencePendingList");
  }

  private static String tellThread(Map.Entry<Thread, StackTraceElement[]> thread) {
    return thread.getKey().getName()
        + ": "
        + Arrays.stream(thread.getValue())
            .limit(CALLS_TOLD)
            .map(call -> simpleName(call.getClassName()) + "." + call.getMethodName())
            .collect(Collectors.joining(" < "));
  }

  private static String simpleName(String className) {
    return className.substring(className.lastIndexOf('.') + 1);
  }

  /** Ends the watch and returns the stalls. */
  List<Stall> found() throws InterruptedException {
    close();
    thread.join();
    synchronized (stalls) {
      return List.copyOf(stalls);
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
