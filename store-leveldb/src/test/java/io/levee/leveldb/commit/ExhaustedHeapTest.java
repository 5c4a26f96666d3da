package io.levee.leveldb.commit;

import static io.levee.leveldb.MemoryStores.NO_UPKEEP;
import static io.levee.store.CommitDurability.SYNC;
import static io.levee.testkit.contract.ErrorCodes.hasCode;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;
import io.levee.engine.WritePipeline.PendingWrite;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.measure.StoreLog;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicOptions;
import io.levee.testkit.ForkedJvm;
import io.levee.testkit.FullHeap;
import io.levee.testkit.process.Platform;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every commit ends, even if there is no heap left to report why it failed. */
@Timeout(value = 3, unit = MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ExhaustedHeapTest {

  private static final Destination ORDERS = Destination.queue("orders");
  private static final Destination IDLE = Destination.queue("idle");
  private static final long HOUR_MILLIS = 3_600_000;

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void secondErrorFailsAllCommitsAndWakesReaders(boolean overlapping, boolean blocking)
      throws Exception {
    assumeTrue(!overlapping || Platform.canOverlapSyncs(), Platform.NEEDS_OVERLAPPING_SYNCS);
    AtomicReference<Runnable> sync = new AtomicReference<>(() -> {});
    try (MessageStore store = open(directory, overlapping, sync)) {
      store.declare(IDLE);
      Topic events = store.topics().create("events", TopicOptions.KEEP_ALL);
      List<Future<?>> calls = new ArrayList<>();
      calls.add(blocked(() -> store.workQueue(IDLE).receive(HOUR_MILLIS)));
      calls.add(blocked(() -> events.await(1, HOUR_MILLIS)));
      CompletableFuture<Void> submitted = new CompletableFuture<>();
      sync.set(() -> {
        submitted.join();
        throw new FullHeap.Indescribable();
      });
      calls.add(blocking ? blocked(send(store)::commit) : send(store).commitAsync(SYNC));
      for (int i = 0; i < 10; i++) {
        calls.add(send(store).commitAsync(SYNC));
      }

      submitted.complete(null);

      for (Future<?> call : calls) {
        assertThatThrownBy(() -> call.get(1, MINUTES))
            .cause()
            .hasMessageContaining("ran out of memory")
            .satisfies(hasCode(StoreException.Code.STORE_FAILED));
      }
    }
    assertWorkResumes();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"false,G1", "true,G1", "false,Serial"})
  void commitEndsWhileTheHeapStaysFull(boolean overlapping, String collector) throws Exception {
    assumeTrue(!overlapping || Platform.canOverlapSyncs(), Platform.NEEDS_OVERLAPPING_SYNCS);
    List<String> options =
        List.of(
            "-Xmx16m",
            "-XX:+Use" + collector + "GC",
            "-Dorg.slf4j.simpleLogger.log." + StoreLog.NAME + "=error");
    try (ForkedJvm jvm =
        ForkedJvm.start(options, Leak.class, directory.toString(), String.valueOf(overlapping))) {
      assertThat(jvm.readAll())
          .contains("failed=true", "closed")
          .anyMatch(line -> line.contains("The store has stopped"));
    }
    assertWorkResumes();
  }

  @Tag("slow")
  @Test
  void aFailureIsLoggedOnceThereIsHeapForIt() throws Exception {
    List<String> options = List.of("-Dorg.slf4j.simpleLogger.log." + StoreLog.NAME + "=error");
    try (ForkedJvm jvm = ForkedJvm.start(options, FailingLog.class, directory.toString())) {
      assertThat(jvm.readAll())
          .contains("STORE_FAILED", "closed")
          .filteredOn(line -> line.contains("The store has stopped"))
          .hasSize(1);
    }
    assertWorkResumes();
  }

  /** Logging runs out of heap three times. */
  static final class FailingLog {
    public static void main(String[] args) {
      AtomicReference<Runnable> sync = new AtomicReference<>(() -> {});
      AtomicInteger attempts = new AtomicInteger();
      try (MessageStore store = open(Path.of(args[0]), false, sync)) {
        System.setErr(
            new PrintStream(System.err, true, UTF_8) {
              @Override
              public void println(String line) {
                if (attempts.incrementAndGet() <= 3) {
                  throw new OutOfMemoryError("no heap for the log");
                }
                super.println(line);
              }
            });
        sync.set(() -> {
          throw new OutOfMemoryError("no heap for the commit");
        });
        try {
          send(store).commit();
        } catch (StoreException e) {
          System.out.println(e.code());
        }
        await().atMost(1, MINUTES).until(() -> attempts.get() > 3);
      }
      System.out.println("closed");
    }
  }

  @Tag("slow")
  @Test
  void backgroundThreadsOutliveAFullHeap() throws Exception {
    try (ForkedJvm jvm =
        ForkedJvm.start(List.of("-Xmx16m"), IdleLeak.class, directory.toString())) {
      boolean guarded = jvm.awaitLine("before: ").contains("levee-manifest-guard"); // LevelDB only
      String threads = jvm.awaitLine("threads: ");
      assertThat(threads)
          .contains("levee-housekeeper", "levee-backup", "levee-scrubber")
          .containsAnyOf("levee-checkpointer", "STORE_FAILED");
      assertThat(threads.contains("levee-manifest-guard")).as(threads).isEqualTo(guarded);
    }
    assertWorkResumes();
  }

  /** Keeps the heap full for a few ticks of each thread of an idle store. */
  static final class IdleLeak {
    public static void main(String[] args) throws InterruptedException {
      StoreOptions options =
          NO_UPKEEP.withHousekeepingIntervalMillis(100).withScrubIntervalMillis(100);
      try (LevelDbMessageStore store = LevelDbMessageStore.open(Path.of(args[0]), options)) {
        store.declare(ORDERS);
        send(store).commit();
        await()
            .until(() ->
                isParked("levee-committer")
                    && isParked("levee-backup")
                    && isParked("levee-checkpointer"));
        store.runHousekeeping();
        store.scrubber().orElseThrow().startPass().join();
        System.out.println("before: " + Thread.getAllStackTraces().keySet());
        Thread.sleep(1); // links the call while there is heap
        try {
          FullHeap.fill();
        } catch (OutOfMemoryError full) {
          Thread.sleep(1500);
          FullHeap.free();
        }
        String threads = Thread.getAllStackTraces().keySet().toString();
        try {
          send(store).commit();
          System.out.println("threads: " + threads);
        } catch (StoreException e) { // a checkpoint was under way
          System.out.println("threads: " + threads + " " + e.code());
        }
      }
    }

    private static boolean isParked(String name) {
      return Thread.getAllStackTraces().keySet().stream()
          .anyMatch(
              each -> each.getName().equals(name) && each.getState() == Thread.State.TIMED_WAITING);
    }
  }

  /** Fills the heap during a commit, and frees it only when that commit has ended. */
  static final class Leak {
    public static void main(String[] args) {
      AtomicReference<Runnable> sync = new AtomicReference<>(() -> {});
      try (MessageStore store = open(Path.of(args[0]), Boolean.parseBoolean(args[1]), sync)) {
        CompletableFuture<Void> waiting = new CompletableFuture<>();
        sync.set(() -> {
          waiting.join();
          FullHeap.fill();
        });
        CompletableFuture<?> commit = send(store).commitAsync(SYNC);
        for (int i = 0; i < 6000 && !commit.isDone(); i++) { // join() would need heap
          LockSupport.parkNanos(10_000_000);
          waiting.complete(null);
        }
        boolean failed = commit.isCompletedExceptionally();
        FullHeap.free();
        System.out.println("failed=" + failed);
      }
      System.out.println("closed");
    }
  }

  private void assertWorkResumes() {
    try (MessageStore store = LevelDbMessageStore.open(directory, NO_UPKEEP)) {
      long before = store.find(ORDERS).orElseThrow().messageCount();
      send(store).commit();
      assertThat(before).isPositive();
      assertThat(store.find(ORDERS).orElseThrow().messageCount()).isEqualTo(before + 1);
    }
  }

  /** Opens a store with one confirmed message, which runs {@code sync} before each fsync. */
  private static MessageStore open(
      Path directory, boolean overlapping, AtomicReference<Runnable> sync) {
    Engine real = LevelDbEngine.open(directory, NO_UPKEEP.engineOptions()).engine();
    MessageStore store =
        LevelDbMessageStore.open(
            overlapping ? overlapping(real, sync) : serial(real, sync), NO_UPKEEP);
    store.declare(ORDERS);
    send(store).commit();
    return store;
  }

  private static Engine serial(Engine real, AtomicReference<Runnable> sync) {
    return new ForwardingEngine(real) {
      @Override
      public void write(Batch batch, Durability durability) {
        sync.get().run();
        super.write(batch, durability);
      }
    };
  }

  private static Engine overlapping(Engine real, AtomicReference<Runnable> sync) {
    return new OverlappingEngine(real) {
      @Override
      protected PendingWrite begin(Batch batch, Durability durability) {
        PendingWrite write = super.begin(batch, durability);
        return () -> {
          sync.get().run();
          write.confirm();
        };
      }
    };
  }

  private static StoreTransaction send(MessageStore store) {
    StoreTransaction tx = store.begin();
    tx.enqueue(ORDERS, Message.of(Bytes.EMPTY, Bytes.utf8("order")));
    return tx;
  }

  private static <T> Future<T> blocked(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    Thread thread = Thread.ofPlatform().daemon().start(task);
    await().until(() -> LockSupport.getBlocker(thread) != null);
    return task;
  }
}
