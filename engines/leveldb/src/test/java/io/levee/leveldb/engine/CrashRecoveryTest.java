package io.levee.leveldb.engine;

import static io.levee.leveldb.engine.TestStore.assertRefused;
import static io.levee.leveldb.engine.TestStore.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.NumberedFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an opening makes of the commit log that a kill, a power cut or damage has left. */
final class CrashRecoveryTest {

  private static final String TAIL = "levee.tail";
  private static final int HEADER_BYTES = 44;

  /** Record header, kind, key, value with its length and checksum, record checksum. */
  private static final int RECORD_BYTES = 20 + 1 + 9 + 2 + TestStore.VALUE_BYTES + 4 + 4;

  private interface Writes {
    void to(Engine engine) throws IOException;
  }

  @TempDir private Path temporary;
  @TempDir private Path running;
  @TempDir private Path store;

  /** The files that a kill after {@code writes} leaves, when none of them is in the index. */
  private Map<String, ByteBuffer> killedAfter(Writes writes) throws IOException {
    ScriptedIndex index = new ScriptedIndex();
    index.losesWrites = true;
    try (Engine engine = index.open(running)) {
      writes.to(engine);
      return StoreFiles.snapshot(running);
    }
  }

  private static int endOfRecord(int count) {
    return HEADER_BYTES + count * RECORD_BYTES;
  }

  private void assertRefusedUnchanged(String part) throws IOException {
    Map<String, ByteBuffer> before = StoreFiles.read(store);
    assertRefused(Code.CORRUPT, part, () -> TestStore.open(store));
    assertThat(StoreFiles.read(store)).isEqualTo(before);
  }

  @Test
  void aKilledStoreHasEveryWriteAndNothingToReport() throws IOException {
    StoreFiles.write(killedAfter(engine -> TestStore.fill(engine, 1, 200)), store);
    assertThat(StoreFiles.segments(store)).hasSize(4);

    OpenReport report = TestStore.assertHolds(store, range(1, 200));
    assertThat(report.warnings(store)).isEmpty();
  }

  @Test
  @Tag("slow")
  void everyFlippedByteOfASyncedRecordIsRefusedTheLastRecordIncluded() throws IOException {
    StoreFiles.write(killedAfter(engine -> TestStore.put(engine, 1, 2)), store);
    Path segment = StoreFiles.newestSegment(store);

    for (int at = 0; at < endOfRecord(2); at++) {
      StoreFiles.flip(segment, at);
      assertRefused(
          Code.CORRUPT,
          segment.toString(),
          () -> LevelDbEngine.openReadOnly(store, TestStore.options()));
      StoreFiles.flip(segment, at);
    }
    assertThat(TestStore.numbers(store)).isEqualTo(range(1, 2));
  }

  @Test
  void anyMissingEmptiedShortenedOrZeroedSegmentIsRefusedAndNothingChanges() throws IOException {
    Map<String, ByteBuffer> files = killedAfter(engine -> TestStore.put(engine, 1, 150));

    for (Path segment : StoreFiles.segments(StoreFiles.write(files, store))) {
      StoreFiles.zero(segment, endOfRecord(20), (int) Files.size(segment));
      assertRefusedUnchanged(segment + " is damaged or truncated at byte " + endOfRecord(20));
      StoreFiles.truncate(segment, endOfRecord(10));
      assertRefusedUnchanged(segment + " is damaged or truncated at byte " + endOfRecord(10));
      StoreFiles.truncate(segment, 0);
      assertRefusedUnchanged(segment.toString());
      Files.delete(segment);
      assertRefusedUnchanged(segment + " belongs to the store and is missing");
      StoreFiles.write(files, store);
    }
  }

  @Test
  void deletingTheTailDoesNotOpenAShortenedLog() throws IOException {
    StoreFiles.write(killedAfter(engine -> TestStore.put(engine, 1, 10)), store);
    StoreFiles.truncate(StoreFiles.newestSegment(store), endOfRecord(6));
    assertRefusedUnchanged("but was synced up to byte");
    Files.delete(store.resolve(TAIL));

    assertRefusedUnchanged(TAIL + " is missing and the store was not closed");
    assertRefusedUnchanged("levee repair");
  }

  @Test
  void aDamagedTailIsRefusedAfterAKill() throws IOException {
    StoreFiles.write(killedAfter(engine -> TestStore.put(engine, 1, 10)), store);
    StoreFiles.flip(store.resolve(TAIL), 20);

    assertRefusedUnchanged(TAIL + " is damaged and the store was not closed");
  }

  @Test
  void aClosedStoreOpensWithoutItsTail() throws IOException {
    TestStore.use(store, engine -> TestStore.put(engine, 1, 10));
    Files.delete(store.resolve(TAIL));

    OpenReport report = TestStore.assertHolds(store, range(1, 10));
    assertThat(report.warnings(store)).singleElement().asString().contains(TAIL);
  }

  @Test
  void openingsThatWereKilledBeforeTheFirstTailAreNoDamage() throws IOException {
    Map<String, ByteBuffer> files = killedAfter(engine -> {});
    for (int kill = 0; kill < 3; kill++) {
      Path copy = temporary.resolve("killed" + kill);
      StoreFiles.write(files, copy);
      Files.delete(copy.resolve(TAIL));
      ScriptedIndex index = new ScriptedIndex();
      index.losesWrites = true;
      try (Engine engine = index.open(copy)) {
        assertThat(TestStore.numbers(engine)).isEmpty();
        files = StoreFiles.snapshot(copy);
      }
    }
  }

  /** After a power cut the tail may be as old as its segment. */
  private void powerCutAfter(Writes writes) throws IOException {
    byte[][] oldTail = new byte[1][];
    StoreFiles.write(
        killedAfter(engine -> {
          oldTail[0] = Files.readAllBytes(running.resolve(TAIL));
          writes.to(engine);
        }),
        store);
    Files.write(store.resolve(TAIL), oldTail[0]);
  }

  @Test
  void aPowerCutEndsTheLogAtTheFirstUnsyncedHoleForGood() throws IOException {
    powerCutAfter(engine -> {
      TestStore.put(engine, 1, 5);
      TestStore.fill(engine, 6, 20);
    });
    StoreFiles.zero(StoreFiles.newestSegment(store), endOfRecord(8) + 5, endOfRecord(12));

    OpenedEngine opened = TestStore.open(store);
    Map<String, ByteBuffer> killedAgain;
    try (Engine engine = opened.engine()) {
      TestStore.put(engine, 9, 9);
      killedAgain = StoreFiles.snapshot(store);
    }

    assertThat(opened.report().droppedTailBytes()).isEqualTo(12L * RECORD_BYTES);
    assertThat(TestStore.numbers(StoreFiles.write(killedAgain, store))).isEqualTo(range(1, 9));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 20, 150})
  void aPowerCutAfterTheLastSyncHasNothingToReport(int commits) throws IOException {
    powerCutAfter(engine -> TestStore.put(engine, 1, commits));

    OpenReport report = TestStore.assertHolds(store, range(1, commits));
    assertThat(report.warnings(store)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"flipped, 19", "zeroed, 19", "zeroed, 0", "truncated, 12", "truncated, 0"})
  void commitsThatVanishAfterAPowerCutAreReportedAndTheirSegmentIsKept(String damage, int left)
      throws IOException {
    powerCutAfter(engine -> TestStore.put(engine, 1, 20));
    Path segment = StoreFiles.newestSegment(store);
    switch (damage) {
      case "flipped" -> StoreFiles.flip(segment, endOfRecord(left) + 3);
      case "zeroed" -> StoreFiles.zero(segment, endOfRecord(left), (int) Files.size(segment));
      default -> StoreFiles.truncate(segment, endOfRecord(left));
    }
    byte[] damaged = Files.readAllBytes(segment);

    OpenReport report = TestStore.assertHolds(store, range(1, left));

    assertThat(report.warnings(store))
        .anyMatch(warning -> warning.contains("the last confirmed commits may be missing"));
    assertThat(store.resolve("levee.kept/dropped-" + segment.getFileName()))
        .hasBinaryContent(damaged);
  }

  @Test
  void aKilledStoreOfAReleaseWithoutEndMarksHasNothingToReport() throws IOException {
    StoreFiles.write(killedAfter(engine -> TestStore.put(engine, 1, 5)), store);
    StoreFiles.truncate(StoreFiles.newestSegment(store), endOfRecord(5));
    StoreFiles.truncate(store.resolve(TAIL), 44);

    OpenReport report = TestStore.assertHolds(store, range(1, 5));
    assertThat(report.warnings(store)).isEmpty();
  }

  @Test
  void aHoleBeforeARecordThatWasWrittenAfterASyncIsDamage() throws IOException {
    powerCutAfter(engine -> TestStore.put(engine, 1, 20));
    StoreFiles.zero(StoreFiles.newestSegment(store), endOfRecord(8), endOfRecord(12));

    assertRefusedUnchanged("before a later commit at byte " + endOfRecord(12));
  }

  @Test
  void lostBufferedWritesOfAKilledStoreAreReported() throws IOException {
    StoreFiles.write(killedAfter(engine -> TestStore.fill(engine, 1, 10)), store);
    StoreFiles.truncate(StoreFiles.newestSegment(store), endOfRecord(7));

    OpenedEngine opened = TestStore.open(store);
    opened.engine().close();

    assertThat(opened.report().missingOperations()).isEqualTo(3);
    assertThat(TestStore.numbers(store)).isEqualTo(range(1, 7));
  }

  @Test
  void aLogThatIsStoredAsAValueIsNotTakenForRecords() throws IOException {
    Path other = temporary.resolve("other");
    TestStore.use(other, engine -> TestStore.put(engine, 1, 20));
    Batch batch = new Batch();
    batch.put(EngineProcess.key(1), Files.readAllBytes(StoreFiles.newestSegment(other)));
    powerCutAfter(engine -> engine.write(batch, Durability.BUFFERED));
    StoreFiles.zero(StoreFiles.newestSegment(store), HEADER_BYTES, HEADER_BYTES + 30);

    assertThat(TestStore.numbers(store)).isEmpty();
  }

  @Test
  void aSegmentOfAnotherStoreIsRefused() throws IOException {
    Path other = temporary.resolve("other");
    TestStore.use(other, engine -> TestStore.put(engine, 1, 100));
    StoreFiles.write(killedAfter(engine -> TestStore.put(engine, 1, 100)), store);
    Files.write(
        StoreFiles.newestSegment(store), Files.readAllBytes(StoreFiles.newestSegment(other)));

    assertRefusedUnchanged("belongs to another store");
  }

  /** Kills the store after a checkpoint that is only in LevelDB's log, and empties that log. */
  private void loseTheLastCheckpointAfter(Writes writes, boolean segmentsFreed) throws IOException {
    try (SteppedEngine engine = SteppedEngine.open(running)) {
      TestStore.put(engine, 1, 100);
      TestStore.checkpoint(engine);
      writes.to(engine);
      engine.checkpointTo(temporary.resolve("forces a checkpoint"));
      if (segmentsFreed) {
        engine.maintain();
      }
      StoreFiles.write(StoreFiles.snapshot(running), store);
    }
    for (Path log : NumberedFiles.in(store, NumberedFiles.LOG).values()) {
      StoreFiles.truncate(log, 0);
    }
  }

  @Test
  void anIndexThatLostItsLastCheckpointIsRestoredFromTheLog() throws IOException {
    loseTheLastCheckpointAfter(engine -> TestStore.put(engine, 101, 140), true);

    assertThat(TestStore.numbers(store)).isEqualTo(range(1, 140));
  }

  @Test
  void anIndexThatLostACheckpointWhichFreedSegmentsIsRefused() throws IOException {
    loseTheLastCheckpointAfter(engine -> TestStore.delete(engine, 70, number -> true), true);

    assertThat(NumberedFiles.in(store, NumberedFiles.SPARE)).hasSize(1);
    assertRefusedUnchanged("the index may lack the writes that freed segment-0000000001");
  }

  @Test
  void anIndexThatLostACheckpointIsRefusedIfADeadSegmentLeftNoSpare() throws IOException {
    loseTheLastCheckpointAfter(engine -> TestStore.delete(engine, 70, number -> true), false);
    Files.delete(store.resolve(NumberedFiles.segmentName(1)));

    assertRefusedUnchanged("segment-0000000001 belongs to the store and is missing");
  }

  @Test
  void anIndexThatLostACheckpointIsRestoredIfNoSegmentWasFreedYet() throws IOException {
    loseTheLastCheckpointAfter(engine -> TestStore.delete(engine, 70, number -> true), false);

    assertThat(TestStore.numbers(store)).isEqualTo(range(71, 100));
  }

  @Test
  void anIndexThatLostACheckpointButKeptALaterOneIsRefused() throws IOException {
    ScriptedIndex index = new ScriptedIndex();
    try (Engine engine = index.open(store)) {
      for (int number = 1; number <= 20; number++) {
        index.losesWrites = number == 19;
        TestStore.put(engine, number, number);
        TestStore.checkpoint(engine);
      }
    }

    assertRefusedUnchanged("lost a write");
  }

  @Test
  void aCopyWithoutItsEmptyFilesOpensClosedOrKilled() throws IOException {
    Map<String, ByteBuffer> killed;
    try (Engine engine = TestStore.open(running).engine()) {
      TestStore.put(engine, 1, 10);
      TestStore.checkpoint(engine); // leaves LevelDB's log empty
      killed = StoreFiles.snapshot(running);
    }

    for (Map<String, ByteBuffer> files : List.of(killed, StoreFiles.read(running))) {
      files.values().removeIf(bytes -> !bytes.hasRemaining());
      assertThat(files.keySet()).noneMatch(name -> name.endsWith(".log"));
      assertThat(TestStore.numbers(StoreFiles.write(files, store))).isEqualTo(range(1, 10));
    }
  }

  @Test
  void aRefusalByTheCallersCheckChangesNothing() throws IOException {
    Map<String, ByteBuffer> files = killedAfter(engine -> TestStore.put(engine, 1, 100));
    StoreFiles.write(files, store);

    assertThatIllegalStateException()
        .isThrownBy(() ->
            LevelDbEngine.open(
                store,
                TestStore.options(),
                view -> {
                  throw new IllegalStateException("saw " + TestStore.numbers(view).size());
                }))
        .withMessage("saw 100");
    assertThat(StoreFiles.read(store)).isEqualTo(files);
    assertThat(TestStore.numbers(store)).hasSize(100);
  }

  @Test
  void aStoreThatLostAllItsSegmentsIsNotTakenForFormat1() throws IOException {
    TestStore.use(store, engine -> TestStore.put(engine, 1, 10));
    for (Path file : List.of(StoreFiles.newestSegment(store), store.resolve("FORMAT-2"))) {
      Files.delete(file);
    }

    assertRefusedUnchanged("segment-0000000001 belongs to the store and is missing");
  }

  @Test
  void aLaterFormatIsRefused() throws IOException {
    TestStore.open(store).engine().close();
    Files.move(store.resolve("FORMAT-2"), store.resolve("FORMAT-3"));

    assertRefused(Code.DIRECTORY, "has storage FORMAT-3", () -> TestStore.open(store));
  }
}
