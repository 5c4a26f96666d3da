package io.levee.perf.baseline;

import io.levee.store.Destination;
import io.levee.store.Message;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.function.Supplier;

/** Workloads that build, open or drain a backlog. */
final class BacklogWorkloads {

  private static final Destination QUEUE = QueueStore.queue(0);
  private static final Destination COLD_QUEUE = QueueStore.queue(50);
  private static final int BATCH = 100;

  private BacklogWorkloads() {}

  /** Runs the code of open and drain on a new store. */
  static void warmUp(Path directory, Bodies bodies, long messages) {
    try (QueueStore store = new QueueStore(directory, bodies)) {
      store.load(QUEUE, messages);
    }
    try (QueueStore store = new QueueStore(directory, bodies)) {
      store.drain(QUEUE, sequence -> false);
    }
  }

  static void fill(Path directory, Bodies bodies, long messages)
      throws IOException, InterruptedException {
    try (QueueStore store = new QueueStore(directory, bodies)) {
      store.load(QUEUE, messages);
      store.expectWaiting(messages);
      ProcessActivity.settle();
    }
  }

  /** Returns the milliseconds until the first message is read, so that lazy recovery counts. */
  static double open(Path directory, Bodies bodies, long expected) {
    long start = System.nanoTime();
    try (QueueStore store = new QueueStore(directory, bodies)) {
      store.read(QUEUE, 0, 1);
      double millis = (System.nanoTime() - start) / 1e6;
      store.expectWaiting(expected);
      return millis;
    }
  }

  /** Leaves recent commits for the next open to recover. */
  static void writeUntilKilled(Path directory, Bodies bodies, long messages, Runnable ready)
      throws IOException {
    try (QueueStore store = new QueueStore(directory, bodies)) {
      Supplier<Message> producer = store.producer(0);
      for (long left = messages; left > 0; left -= BATCH) {
        store.send(QUEUE, producer, Math.min(left, BATCH)).commit();
      }
      ready.run();
      // Blocks until the kill. Standard input ends if the parent dies first.
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  /** Returns messages per second, excluding the open and any background work that it starts. */
  static double drain(Path directory, Bodies bodies) throws IOException, InterruptedException {
    try (QueueStore store = new QueueStore(directory, bodies)) {
      ProcessActivity.settle();
      long start = System.nanoTime();
      double rate = Clients.rate(store.drain(QUEUE, sequence -> false), start);
      store.expectWaiting(0);
      return rate;
    }
  }

  /** Returns messages per second for one of 100 queues, including the open. */
  static double coldDrain(Path directory, Bodies bodies) throws IOException, InterruptedException {
    StoreFiles.evict(directory);
    long start = System.nanoTime();
    try (QueueStore store = new QueueStore(directory, bodies)) {
      return Clients.rate(store.drain(COLD_QUEUE, sequence -> false), start);
    }
  }
}
