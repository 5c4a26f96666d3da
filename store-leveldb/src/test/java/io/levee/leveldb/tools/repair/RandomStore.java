package io.levee.leveldb.tools.repair;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.MemoryStores;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.testkit.ManualClock;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import io.levee.testkit.StoreLimits;
import io.levee.testkit.StoreText;
import io.levee.testkit.generator.RandomLogs;
import io.levee.testkit.generator.RandomPlaces;
import io.levee.testkit.generator.RandomStep;
import io.levee.testkit.generator.RandomSteps;
import io.levee.testkit.generator.RandomTransactions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/** A store in memory that random steps fill, with every version that each key ever had. */
final class RandomStore {

  static final StoreOptions OPTIONS =
      StoreOptions.DEFAULT
          .withInlineBytes(100)
          .withChunkBytes(1024)
          .withMaxHeaderBytes(1024)
          .withMaxBodyBytes(10_000)
          .withMaxRetainedBytes(1024)
          .withMaxValueBytes(2048)
          .withDiskReserveBytes(0)
          .withHousekeepingIntervalMillis(0);

  private static final StoreLimits LIMITS =
      new StoreLimits(100, 1024, 10_000, 1000, 1024, 2048, OPTIONS.maxTransactionBytes());

  /** For each key, its value after each write that changed it; empty after a delete. */
  final NavigableMap<Bytes, NavigableMap<Integer, Optional<Bytes>>> history = new TreeMap<>();

  final MemoryDisk disk = new MemoryDisk();
  final ManualClock clock;
  private int writes;

  RandomStore(Instant now) {
    clock = new ManualClock(now);
  }

  int writes() {
    return writes;
  }

  LevelDbMessageStore open() {
    return LevelDbMessageStore.open(recording(MemoryEngine.open(disk)), OPTIONS.withClock(clock));
  }

  /** Everything that the API shows. */
  String describe() {
    try (MessageStore store =
        LevelDbMessageStore.openReadOnly(MemoryEngine.open(disk), OPTIONS.withClock(clock))) {
      return StoreText.describe(store);
    }
  }

  List<String> faults() {
    return MemoryStores.faults(disk);
  }

  NavigableMap<Bytes, Bytes> records() {
    NavigableMap<Bytes, Bytes> records = new TreeMap<>();
    try (Engine engine = MemoryEngine.open(disk)) {
      engine.scan(
          Damage.EVERYTHING,
          (key, value) -> records.put(Bytes.wrap(key), Bytes.wrap(value)) == null);
    }
    return records;
  }

  /** Runs steps of the test kit's generator. Refusals are expected; any other error fails. */
  void run(Random random, int count) {
    try (LevelDbMessageStore store = open()) {
      RandomPlaces places = new RandomPlaces(random, () -> store);
      RandomLogs logs = new RandomLogs(random, clock);
      RandomTransactions transactions =
          new RandomTransactions(random, places, logs, LIMITS, clock.millis());
      RandomSteps steps = new RandomSteps(random, places, transactions, logs);
      steps.first().forEach(step -> run(step, store));
      for (int i = 0; i < count; i++) {
        run(steps.next(store.destinations()), store);
        clock.advance(Duration.ofMillis(1));
        if (random.nextInt(40) == 0) {
          store.runHousekeeping();
        }
      }
    }
  }

  /** Runs steps that delay, cancel, retry, consume and purge the jobs of two queues. */
  void runJobs(Random random, int count) {
    try (LevelDbMessageStore store = open()) {
      for (int i = 0; i < count; i++) {
        run("a step with jobs", () -> RandomJobs.step(store, random));
        clock.advance(Duration.ofMillis(1));
      }
    }
  }

  private static void run(RandomStep step, MessageStore store) {
    run(step.text(), () -> step.action().on(store, position -> position));
  }

  private static void run(String text, Runnable step) {
    try {
      step.run();
    } catch (StoreException e) {
      boolean refused =
          e.category() == StoreException.Category.REFUSED
              || e.code() == StoreException.Code.MESSAGE_HELD
              || e.code() == StoreException.Code.BRANCH_IN_DOUBT;
      if (!refused) {
        throw new AssertionError(text, e);
      }
    }
  }

  private Engine recording(Engine engine) {
    return new ForwardingEngine(engine) {
      @Override
      public void write(Batch batch, Durability durability) {
        super.write(batch, durability);
        writes++;
        for (Batch.Cursor each = batch.cursor(); each.next(); ) {
          history
              .computeIfAbsent(Bytes.wrap(each.key()), key -> new TreeMap<>())
              .put(writes, each.isPut() ? Optional.of(Bytes.wrap(each.value())) : Optional.empty());
        }
      }
    };
  }
}
