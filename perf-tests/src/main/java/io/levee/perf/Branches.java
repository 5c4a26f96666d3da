package io.levee.perf;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.perf.peer.Load;
import io.levee.perf.peer.Payload;
import io.levee.perf.result.Spread;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DtxStore;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures how long it takes to open a store with many in-doubt branches, and to list them. Half of
 * the branches enqueue a message, and the others hold a stored one. It runs in a process with a
 * small heap, because a long garbage collection would distort the time of a page.
 */
@Command(
    name = "branches",
    description = "Measures opening a store with many in-doubt XA branches, and listing them.")
final class Branches extends SmallHeapScenario {

  private static final Destination QUEUE = Destination.queue("orders");
  private static final double OPENS_WITHIN_MILLIS = 10_000;
  private static final double PAGE_WITHIN_MILLIS = 100;

  @Option(
      names = "--branches",
      description = "Number of in-doubt branches.",
      defaultValue = "100000")
  private int branches;

  @Option(names = "--bytes", description = "Body size in bytes.", defaultValue = "1024")
  private int bodyBytes;

  @Option(names = "--page", description = "Branches per page.", defaultValue = "1000")
  private int page;

  @Option(
      names = "--threads",
      description = "Threads that prepare the branches.",
      defaultValue = "64")
  private int threads;

  @Option(names = "--rounds", description = "Times that each store is opened.", defaultValue = "7")
  private int rounds;

  @Override
  void measure(Workplace workplace) throws Exception {
    Path empty = workplace.fresh("empty");
    Path full = workplace.fresh("full");
    open(empty).close();
    long begin = System.nanoTime();
    fill(full);
    metric("branches_filled_in", millisSince(begin) / 1e3, "s");
    List<Double> opensEmpty = new ArrayList<>();
    List<Double> opensFull = new ArrayList<>();
    List<Double> pages = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      opensEmpty.add(openAndList(empty, new ArrayList<>(), 0));
      opensFull.add(openAndList(full, pages, branches));
    }
    metric("branches_open_empty", Spread.over(opensEmpty).median(), "ms");
    metric(
        "branches_open_to_empty",
        Spread.over(opensFull).median() / Spread.over(opensEmpty).median(),
        "times");
    metric("branches_open_median", Spread.over(opensFull).median(), "ms");
    atMost("branches_open_max", Spread.over(opensFull).max(), OPENS_WITHIN_MILLIS, "ms");
    metric("branches_page_median", Spread.over(pages).median(), "ms");
    atMost("branches_page_max", Spread.over(pages).max(), PAGE_WITHIN_MILLIS, "ms");
  }

  private static MessageStore open(Path directory) {
    return LevelDbMessageStore.open(directory, StoreOptions.DEFAULT);
  }

  private void fill(Path directory) throws Exception {
    Payload payload = new Payload(bodyBytes);
    try (MessageStore store = open(directory)) {
      int destination = store.declare(QUEUE).id();
      Load.fill(store, QUEUE, payload, branches / 2);
      inThreads(number -> {
        StoreTransaction work = store.begin();
        if (number % 2 == 0) {
          work.enqueue(QUEUE, payload.message(number));
        } else {
          work.acknowledge(new Position(destination, 0, number / 2 + 1));
        }
        store.dtx().prepare(branch(number), work);
      });
    }
  }

  /** Each prepare waits for an fsync, so many threads are needed to share the syncs. */
  private void inThreads(LongConsumer prepare) throws Exception {
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    List<Future<?>> parts = new ArrayList<>();
    for (int thread = 0; thread < threads; thread++) {
      int first = thread;
      parts.add(
          pool.submit(() -> {
            for (int number = first; number < branches; number += threads) {
              prepare.accept(number);
            }
          }));
    }
    pool.shutdown();
    for (Future<?> part : parts) {
      part.get();
    }
  }

  /** Like a transaction manager's XIDs: long, with a common prefix. */
  private static BranchId branch(long number) {
    String global = "0:ffff7f000001:a7c5:674bf09e:%08x".formatted(number);
    return new BranchId(131_077, Bytes.utf8(global), Bytes.utf8(global + ":1"));
  }

  /** Opens the store and lists every branch. Returns the time of the open in milliseconds. */
  private double openAndList(Path directory, List<Double> pages, int expected) {
    long begin = System.nanoTime();
    try (MessageStore store = open(directory)) {
      final double opened = millisSince(begin);
      int listed = list(store.dtx(), pages);
      if (listed != expected) {
        throw new IllegalStateException("listed " + listed + " branches, expected " + expected);
      }
      return opened;
    }
  }

  private int list(DtxStore dtx, List<Double> pages) {
    int listed = 0;
    long after = 0;
    Page<BranchInfo> found;
    do {
      long begin = System.nanoTime();
      found = dtx.list(after, page);
      pages.add(millisSince(begin));
      listed += found.items().size();
      after = listed == 0 ? 0 : found.items().get(found.items().size() - 1).number();
    } while (found.more());
    return listed;
  }

  private static double millisSince(long nanoTime) {
    return (System.nanoTime() - nanoTime) / 1e6;
  }
}
