package io.levee.leveldb.engine;

import static io.levee.leveldb.engine.TestStore.assertRefused;
import static io.levee.leveldb.engine.TestStore.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.NumberedFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** When segments are freed, reused and collected, and when they must not be. */
@Timeout(120)
@Tag("slow")
final class SegmentReclaimTest {

  /** A slow writer gets a checkpoint after this time. */
  private static final Duration CHECKPOINT = Duration.ofSeconds(2);

  /** The collector takes a segment that has not changed for this time. */
  private static final Duration SETTLE = Duration.ofSeconds(10);

  /** Fills about 50 segments. */
  private static final int KEYS = 3_000;

  @TempDir private Path temporary;
  @TempDir private Path store;

  @Test
  void deletingEverythingGivesTheSpaceBack() throws IOException {
    try (Engine engine = TestStore.open(store).engine()) {
      TestStore.fill(engine, 1, KEYS);
      assertThat(engine.diskBytes()).isGreaterThan((long) KEYS * TestStore.VALUE_BYTES);
      TestStore.delete(engine, KEYS, number -> true);
      engine.compact(TestStore.ALL);

      assertThat(StoreFiles.segments(store)).hasSize(1);
      assertThat(engine.diskBytes()).isLessThan(10_000);
    }
    assertThat(NumberedFiles.in(store, NumberedFiles.SPARE)).isEmpty();
  }

  @Test
  void aScanKeepsTheSegmentsThatItStillHasToRead() throws IOException {
    try (Engine engine = TestStore.open(store).engine()) {
      TestStore.fill(engine, 1, 600);
      List<Integer> seen = new ArrayList<>();
      engine.scan(
          TestStore.ALL,
          (key, value) -> {
            if (seen.isEmpty()) {
              CompletableFuture.runAsync(() -> replaceAll(engine)).join();
            }
            assertThat(value).isEqualTo(TestStore.value(EngineProcess.number(key)));
            return seen.add(EngineProcess.number(key));
          });

      assertThat(seen).isEqualTo(range(1, 600));
      TestStore.checkpoint(engine);
      assertThat(store.resolve(NumberedFiles.segmentName(5))).doesNotExist();
    }
  }

  private static void replaceAll(Engine engine) {
    TestStore.delete(engine, 600, number -> true);
    TestStore.checkpoint(engine);
    TestStore.fill(engine, 1_000, 1_600);
  }

  private static Object inode(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }

  @Test
  void oldRecordsInAReusedSegmentAreNotReplayed() throws IOException {
    Map<String, ByteBuffer> killed;
    try (Engine engine = TestStore.open(store).engine()) {
      TestStore.fill(engine, 1, 200);
      Set<Object> earlier = new HashSet<>();
      for (Path segment : StoreFiles.segments(store)) {
        earlier.add(inode(Files.createLink(temporary.resolve(segment.getFileName()), segment)));
      }
      TestStore.delete(engine, 200, number -> true);
      TestStore.checkpoint(engine);
      TestStore.put(engine, 1_001, 1_003); // end exactly where an old record begins
      assertThat(earlier).contains(inode(StoreFiles.newestSegment(store)));
      killed = StoreFiles.snapshot(store);
    }

    OpenReport report = TestStore.assertHolds(StoreFiles.write(killed, store), range(1_001, 1_003));
    assertThat(report.warnings(store)).isEmpty();
  }

  /** A hard link stands in for the descriptor of a paused former owner. */
  @Test
  void filesOfAnEarlierOpeningAreNeverWrittenAgain() throws IOException {
    try (Engine engine = TestStore.open(store).engine()) {
      TestStore.fill(engine, 1, 400);
      TestStore.delete(engine, 150, number -> true);
      TestStore.checkpoint(engine);
      TestStore.put(engine, 401, 410);
      store = StoreFiles.write(StoreFiles.snapshot(store), temporary.resolve("killed"));
    }
    Path held = Files.createDirectory(temporary.resolve("held"));
    for (String name : StoreFiles.read(store).keySet()) {
      if (name.matches("segment-.*|levee\\.(spare.*|tail)")) {
        Files.createLink(held.resolve(name), store.resolve(name));
      }
    }
    Map<String, ByteBuffer> before = StoreFiles.read(held);
    assertThat(before.keySet()).anyMatch(name -> name.startsWith("levee.spare."));

    try (Engine engine = TestStore.open(store).engine()) {
      TestStore.delete(engine, 410, number -> true);
      TestStore.checkpoint(engine);
      TestStore.fill(engine, 1, 1_000);
    }

    assertThat(StoreFiles.read(held)).isEqualTo(before);
  }

  @Test
  void aFewSurvivorsDoNotKeepTheirSegments() throws IOException {
    List<Integer> survivors = range(1, KEYS).stream().filter(n -> n % 50 == 0).toList();
    try (SteppedEngine engine = SteppedEngine.open(store)) {
      TestStore.fill(engine, 1, KEYS);
      TestStore.delete(engine, KEYS, number -> number % 50 != 0);

      engine.advance(CHECKPOINT);
      assertThat(StoreFiles.segments(store)).hasSizeBetween(2, 10);
      assertThat(TestStore.numbers(engine)).isEqualTo(survivors);
      engine.advance(SETTLE);
      assertThat(StoreFiles.segments(store)).hasSize(1);
    }
    assertThat(TestStore.numbers(store)).isEqualTo(survivors);
  }

  /** Each round consumes one of ten interleaved queues. */
  @Test
  void aBacklogIsNotCopiedWhileItIsDrained() throws IOException {
    try (SteppedEngine engine = SteppedEngine.open(store)) {
      TestStore.fill(engine, 1, KEYS);
      engine.advance(CHECKPOINT);
      List<Path> filled = StoreFiles.segments(store);
      for (int round = 0; round < 9; round++) {
        int queue = round;
        TestStore.delete(engine, KEYS, number -> number % 10 == queue);
        engine.advance(CHECKPOINT);
      }
      assertThat(StoreFiles.segments(store)).containsAll(filled.subList(0, filled.size() - 1));

      engine.advance(SETTLE); // the last queue's consumer stays away

      assertThat(StoreFiles.segments(store)).hasSize(1);
      assertThat(TestStore.numbers(engine)).hasSize(KEYS / 10).allMatch(n -> n % 10 == 9);
    }
  }

  @Test
  void onALowDiskDeletingAThirdOfEachSegmentMakesRoom() throws IOException {
    long floorBytes = Files.getFileStore(temporary).getUsableSpace() / 3;
    try (SteppedEngine engine =
        SteppedEngine.open(store, TestStore.options().withDiskReserve(floorBytes, 0))) {
      TestStore.fill(engine, 1, 600);
      TestStore.delete(engine, 600, number -> number % 3 == 0);

      engine.advance(CHECKPOINT);
      assertThat(StoreFiles.segments(store)).hasSize(1);
      assertThat(TestStore.numbers(engine)).hasSize(400).noneMatch(number -> number % 3 == 0);
    }
  }

  @Test
  void relocationNeitherUndoesADeleteNorReplacesANewerValue() throws IOException {
    ScriptedIndex index = new ScriptedIndex();
    index.beforeWrite =
        batch -> {
          Batch.Cursor first = batch.cursor();
          if (first.next() && first.valueLength() >= TestStore.VALUE_BYTES) {
            index.pause(); // only the collector puts such values into the index
          }
        };
    try (SteppedEngine engine = index.open(store)) {
      TestStore.fill(engine, 1, KEYS);
      TestStore.delete(engine, KEYS, number -> number % 25 != 0);
      CompletableFuture<Void> collection =
          CompletableFuture.runAsync(engine::maintain, task -> new Thread(task).start());
      assertThat(index.paused).succeedsWithin(Duration.ofSeconds(60));
      Batch meanwhile = new Batch();
      for (int number = 50; number <= KEYS; number += 50) {
        meanwhile.delete(EngineProcess.key(number - 25));
        meanwhile.put(EngineProcess.key(number), new byte[] {7});
      }
      engine.write(meanwhile, Durability.SYNC);
      index.resume();
      collection.join();
      TestStore.checkpoint(engine);
    }

    try (Engine engine = TestStore.open(store).engine()) {
      List<byte[]> values = new ArrayList<>();
      engine.scan(TestStore.ALL, (key, value) -> values.add(value));
      assertThat(values).hasSize(KEYS / 50).containsOnly(new byte[] {7});
    }
    assertThat(StoreFiles.segments(store)).hasSize(1);
  }

  @Test
  void aDamagedValueIsNamedAndKeptWhileItsNeighboursAreMoved() throws IOException {
    TestStore.use(store, engine -> TestStore.fill(engine, 1, KEYS));
    Path first = StoreFiles.segments(store).get(0);
    StoreFiles.zero(first, 44, 200); // the first record's header, key and some of its value

    try (SteppedEngine engine = SteppedEngine.open(store)) {
      TestStore.delete(engine, KEYS, number -> number > 1 && number != 30);
      engine.advance(CHECKPOINT.plus(SETTLE));
      assertThat(StoreFiles.segments(store)).hasSizeLessThanOrEqualTo(2);

      assertRefused(
          Code.CORRUPT, first + " is damaged at byte", () -> engine.get(EngineProcess.key(1)));
      assertThat(engine.get(EngineProcess.key(30))).contains(TestStore.value(30));
      TestStore.delete(engine, 1, number -> true);
      engine.advance(CHECKPOINT);
      assertThat(first).doesNotExist();
      assertThat(TestStore.numbers(engine)).containsExactly(30);
    }
  }

  @Test
  void aLostSegmentRefusesTheOpenUnlessDamageIsTolerated() throws IOException {
    TestStore.use(store, engine -> TestStore.fill(engine, 1, 100));
    Path first = StoreFiles.segments(store).get(0);
    StoreFiles.truncate(first, 1_000);
    assertRefused(Code.CORRUPT, first + " has 1000 bytes instead of", () -> TestStore.open(store));
    Files.delete(first);
    assertRefused(Code.CORRUPT, "or set skipDamagedMessages", () -> TestStore.open(store));

    OpenedEngine opened = TestStore.open(store, TestStore.options().withToleratesDamage(true));
    try (Engine engine = opened.engine()) {
      assertThat(opened.report().warnings(store)).singleElement().asString().contains("" + first);
      assertRefused(Code.CORRUPT, first + " is missing", () -> engine.get(EngineProcess.key(1)));
      TestStore.delete(engine, 70, number -> true);
    }
    assertThat(TestStore.numbers(store)).isEqualTo(range(71, 100));
  }
}
