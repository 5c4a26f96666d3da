package io.levee.perf.work;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/** Runs concurrent clients, each of which performs one operation at a time. */
final class Clients {

  private static final int DIGITS = 3;

  private Clients() {}

  /** One client; used by one thread. */
  @FunctionalInterface
  interface Client {
    /** Performs one operation, and returns its number of messages. */
    int work() throws Exception;

    /** The same for an operation that was due at a {@link System#nanoTime}. */
    default int work(long due) throws Exception {
      return work();
    }
  }

  private record Part(long messages, long took, Histogram nanos) {}

  static Histogram histogram() {
    return new Histogram(DIGITS);
  }

  /**
   * Runs the clients.
   *
   * @param bodyBytes the size of each message's body
   */
  static Done run(List<? extends Client> clients, Plan plan, int bodyBytes) throws Exception {
    ExecutorService pool =
        Executors.newFixedThreadPool(clients.size(), task -> new Thread(task, "perf-client"));
    LongAdder progress = new LongAdder();
    try (StallWatch stalls = new StallWatch(progress)) {
      CyclicBarrier start = new CyclicBarrier(clients.size());
      List<Future<Part>> running = new ArrayList<>();
      for (int number = 0; number < clients.size(); number++) {
        Plan own = plan.ofClient(number, clients.size());
        running.add(pool.submit(working(clients.get(number), start, progress, own)));
      }
      return sum(running, stalls, bodyBytes);
    } finally {
      pool.shutdownNow();
    }
  }

  private static Callable<Part> working(
      Client client, CyclicBarrier start, LongAdder progress, Plan plan) {
    return () -> {
      Histogram nanos = histogram();
      start.await();
      long messages = 0;
      long begin = System.nanoTime();
      long now = begin;
      for (long due = plan.firstDue(begin);
          !plan.isOver(now - begin, messages);
          due = plan.nextDue(due, now)) {
        waitUntil(due);
        messages += client.work(due);
        now = System.nanoTime();
        nanos.recordValue(now - due);
        progress.increment();
      }
      return new Part(messages, now - begin, nanos);
    };
  }

  private static void waitUntil(long due) {
    for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }

  /**
   * Uses each client's own duration, so that one that ends late does not lower the others' rates.
   */
  private static Done sum(List<Future<Part>> running, StallWatch stalls, int bodyBytes)
      throws Exception {
    double perSecond = 0;
    long messages = 0;
    Histogram nanos = histogram();
    for (Future<Part> each : running) {
      Part part = each.get();
      perSecond += part.messages() * 1e9 / part.took();
      messages += part.messages();
      nanos.add(part.nanos());
    }
    return new Done(
        messages,
        messages / perSecond,
        messages * bodyBytes,
        nanos,
        stalls.found(),
        Map.of(),
        Map.of());
  }
}
