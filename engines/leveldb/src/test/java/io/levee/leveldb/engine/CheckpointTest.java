package io.levee.leveldb.engine;

import static io.levee.leveldb.engine.TestStore.assertRefused;
import static io.levee.leveldb.engine.TestStore.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.directory.NumberedFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How the log and the index keep in step, also when the index fails or stalls. */
@Timeout(120)
final class CheckpointTest {

  private static final Duration SHORT_STALL = Duration.ofSeconds(1);

  private final ScriptedIndex index = new ScriptedIndex();

  @TempDir private Path store;

  @Test
  void theLogIsSyncedBeforeTheIndexRecordsACheckpoint() throws IOException {
    index.beforeWrite = batch -> index.pause();
    try (Engine engine = index.open(store)) {
      TestStore.put(engine, 1, Durability.BUFFERED);
      CompletableFuture<Void> checkpoint =
          CompletableFuture.runAsync(() -> TestStore.checkpoint(engine));
      index.paused.join();
      ByteBuffer tail = ByteBuffer.wrap(Files.readAllBytes(store.resolve("levee.tail")));
      index.resume();
      checkpoint.join();

      long written = tail.getLong(16);
      long synced = tail.getLong(32);
      assertThat(synced).isGreaterThan(TestStore.VALUE_BYTES).isEqualTo(written);
    }
  }

  @Test
  @Tag("slow")
  void aStalledIndexHoldsWritersBackAndThenStopsTheEngine() {
    index.beforeWrite = batch -> index.pause();
    Engine engine = index.openWithThreads(store, SHORT_STALL);
    AtomicInteger confirmed = new AtomicInteger();

    assertRefused(
        Code.FAILED,
        "the index has made no progress for 1 s",
        () -> {
          while (confirmed.get() < 10_000) {
            TestStore.put(engine, confirmed.get() + 1, Durability.BUFFERED);
            confirmed.incrementAndGet();
          }
        });
    engine.close();

    assertThat(confirmed.get()).as("two overlays, each at most twice full").isLessThan(500);
    assertThat(store.resolve("levee.closed")).doesNotExist();
    try (Engine reopened = TestStore.open(store).engine()) {
      index.resume(); // the stuck call ends, and must harm nothing
      index.closed.join();
      assertThat(TestStore.numbers(reopened)).isEqualTo(range(1, confirmed.get()));
    }
    assertThat(TestStore.numbers(store)).isEqualTo(range(1, confirmed.get()));
  }

  @Test
  @Tag("slow")
  void aSlowIndexThatMakesProgressIsWaitedFor() {
    AtomicLong polls = new AtomicLong();
    index.beforeWrite = batch -> index.pause();
    index.progress =
        () -> {
          if (polls.incrementAndGet() == 40) { // twice the stall time
            index.resume();
          }
          return polls.get() / 5;
        };

    try (Engine engine = index.openWithThreads(store, SHORT_STALL)) {
      TestStore.fill(engine, 1, 1_000);
      assertThat(TestStore.numbers(engine)).isEqualTo(range(1, 1_000));
    }
  }

  @Test
  void aFailedIndexWriteStopsTheEngineAndLosesNothing() {
    try (Engine engine = index.open(store)) {
      TestStore.put(engine, 1, 100);
      TestStore.checkpoint(engine);
      index.beforeWrite = batch -> fail(Code.FAILED);
      TestStore.delete(engine, 70, number -> true);

      assertRefused(Code.FAILED, "injected", () -> TestStore.checkpoint(engine));
      assertRefused(Code.FAILED, "injected", () -> TestStore.put(engine, 101, 101));
    }

    assertThat(store.resolve("levee.closed")).doesNotExist();
    assertThat(store.resolve(NumberedFiles.segmentName(1))).as("still in the index").exists();
    assertThat(TestStore.numbers(store)).isEqualTo(range(71, 100));
  }

  private static void fail(Code code) {
    throw new EngineException(code, "injected");
  }

  @Test
  void aTolerantEngineKeepsWritingWhenDamageStopsTheIndex() {
    index.beforeWrite = batch -> fail(Code.CORRUPT);
    EngineOptions tolerant = TestStore.options().withToleratesDamage(true);

    try (Engine engine = index.open(store, tolerant)) {
      TestStore.fill(engine, 1, 2_000);
      TestStore.delete(engine, 1_000, number -> true);
      assertThat(TestStore.numbers(engine)).isEqualTo(range(1_001, 2_000));
    }

    assertThat(TestStore.numbers(store)).isEqualTo(range(1_001, 2_000));
  }

  @Test
  void damageThatStopsTheIndexPutsTheMoveOfValueFilesOffAndTheStoreOpens() throws IOException {
    TestStore.use(store, engine -> TestStore.fill(engine, 1, 100));
    Path values = Files.createFile(store.resolve("1000000000.values"));
    index.beforeWrite = batch -> fail(Code.CORRUPT);
    EngineOptions tolerant = TestStore.options().withToleratesDamage(true);

    try (Engine engine = index.open(store, tolerant)) {
      TestStore.delete(engine, 50, number -> true);
      assertThat(values).exists();
    }

    assertThat(TestStore.numbers(store)).isEqualTo(range(51, 100));
    assertThat(values).doesNotExist();
  }

  @Test
  @Tag("slow")
  void aTableThatCannotBeCompactedStopsTheWrites() throws IOException {
    try (Engine engine = TestStore.open(store).engine()) {
      TestStore.fill(engine, 1, 5_000);
      engine.compact(TestStore.ALL);
    }
    TestStore.open(store).engine().close();
    for (Path table : NumberedFiles.in(store, NumberedFiles.TABLE).values()) {
      if (Files.size(table) > 20_000) {
        StoreFiles.zero(table, 10_000, 10_100);
      }
    }

    try (Engine engine = TestStore.open(store).engine()) {
      assertRefused(
          Code.FAILED,
          ".sst cannot be compacted",
          () -> {
            for (int round = 0; round < 10; round++) {
              TestStore.fill(engine, 1, 1);
              engine.compact(TestStore.ALL);
            }
          });
    }
  }

  @Test
  void aSlowWriterGetsACheckpointWithoutAsking() {
    AtomicInteger checkpoints = new AtomicInteger();
    index.beforeWrite = batch -> checkpoints.incrementAndGet();
    try (SteppedEngine engine = index.open(store)) {
      TestStore.put(engine, 1, 1);

      engine.advance(Duration.ofMillis(1_999));
      assertThat(checkpoints).hasValue(0);
      engine.advance(Duration.ofMillis(1));
      assertThat(checkpoints).hasValue(1);
    }
  }

  @Test
  void theEnginesOwnKeysAreNeitherShownNorWritable() {
    byte[] reserved = Arrays.copyOf(Checkpoint.PREFIX, Checkpoint.PREFIX.length + 1);
    try (Engine engine = TestStore.open(store).engine()) {
      TestStore.put(engine, 1, 1);
      TestStore.checkpoint(engine);
      assertThat(engine.get(reserved)).isEmpty();
      assertThat(engine.scan(KeyRange.prefix(new byte[] {0}), (key, value) -> false)).isTrue();

      Batch batch = new Batch();
      batch.delete(reserved);
      assertRefused(Code.FAILED, "reserved", () -> engine.write(batch, Durability.SYNC));
    }
    assertThat(TestStore.numbers(store)).containsExactly(1);
  }

  @Test
  @Tag("slow")
  void theSizeOfARangeCountsItsValuesInTheLog() {
    try (Engine engine = TestStore.open(store).engine()) {
      TestStore.fill(engine, 1, 4_000);
      engine.compact(TestStore.ALL);

      assertThat(engine.approximateSizeBytes(TestStore.ALL)).isBetween(2_000_000L, 2_400_000L);
      KeyRange half = KeyRange.closedOpen(EngineProcess.key(1), EngineProcess.key(2_001));
      assertThat(engine.approximateSizeBytes(half)).isBetween(800_000L, 1_400_000L);
    }
  }
}
