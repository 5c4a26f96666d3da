package io.levee.perf.baseline;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/** Runs client threads that start together, and times them. */
final class Clients {

  private Clients() {}

  /** One thread's repeated operation. */
  @FunctionalInterface
  interface Client {
    /** Returns the number of messages processed. */
    int step() throws Exception;
  }

  /** Creates the client of one thread, before timing starts. */
  @FunctionalInterface
  interface Factory {
    Client create(int thread) throws Exception;
  }

  /** Returns messages per second over exactly {@code steps} steps of all threads together. */
  static double runSteps(int threads, long steps, Factory factory) throws Exception {
    AtomicLong left = new AtomicLong(steps);
    return run(threads, factory, elapsed -> left.getAndDecrement() > 0);
  }

  /** Returns messages per second. At least one step runs, however short the duration. */
  static double runFor(int threads, Duration duration, Factory factory) throws Exception {
    long nanos = duration.toNanos();
    AtomicBoolean first = new AtomicBoolean(true);
    return run(threads, factory, elapsed -> elapsed < nanos || first.getAndSet(false));
  }

  static double rate(long messages, long startNanos) {
    return messages * 1e9 / (System.nanoTime() - startNanos);
  }

  private static double run(int threads, Factory factory, LongPredicate proceed) throws Exception {
    AtomicLong start = new AtomicLong();
    CyclicBarrier barrier = new CyclicBarrier(threads, () -> start.set(System.nanoTime()));
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try {
      List<Future<Long>> counts = new ArrayList<>();
      for (int thread = 0; thread < threads; thread++) {
        Client client = factory.create(thread);
        counts.add(
            pool.submit(
                () -> {
                  barrier.await();
                  long messages = 0;
                  while (proceed.test(System.nanoTime() - start.get())) {
                    messages += client.step();
                  }
                  return messages;
                }));
      }
      long messages = 0;
      for (Future<Long> count : counts) {
        messages += count.get();
      }
      return rate(messages, start.get());
    } finally {
      pool.shutdownNow();
    }
  }
}
