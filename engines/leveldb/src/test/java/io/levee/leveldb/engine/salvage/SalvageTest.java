package io.levee.leveldb.engine.salvage;

import static io.levee.leveldb.engine.salvage.SalvageSample.key;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.ScriptedIndex;
import io.levee.leveldb.engine.SteppedEngine;
import io.levee.leveldb.engine.StoreFiles;
import io.levee.leveldb.engine.TestStore;
import io.levee.leveldb.engine.index.IndexAssumptions;
import io.levee.leveldb.engine.salvage.SalvageSample.Outcome;
import io.levee.leveldb.engine.salvage.SalvageSample.TestSeal;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link SalvageSample#salvage} also checks that nothing is invented and no loss is hidden. */
class SalvageTest {

  private static final String TABLES = ".*\\.(sst|ldb)";
  private static final String INDEX = TABLES + "|.*\\.log|MANIFEST.*|CURRENT";
  private static final String SEGMENTS = "segment.*";
  private static final int BLOCK = 4096;
  private static final int LOGGED = 300;
  private static final int SMALL = 40;

  /** Samples per file; {@code -Dlevee.salvage.samples} raises it. */
  private static final int SAMPLES = Integer.getInteger("levee.salvage.samples", 3);

  @TempDir Path work;

  private final SplittableRandom random = new SplittableRandom(4);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void oneFlippedByteIsNeverCorrectedAndCostsAtMostItsBlock(boolean closed) throws IOException {
    SalvageSample sample = sample(closed, SalvageTest::churn);
    for (String name : sample.names(INDEX + "|" + SEGMENTS + "|levee.tail|levee.closed")) {
      int length = sample.usedBytes(name);
      for (int at : offsets(length)) {
        Outcome outcome = salvage(sample, sample.flipped(name, at, 1 + random.nextInt(255)));
        assertThat(outcome.lost().size())
            .as("%s at %d: %s", name, at, outcome)
            .isLessThanOrEqualTo(name.matches(TABLES) ? BLOCK / SMALL : 1);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void theCommitLogReplacesAnyPartOfTheIndexOfABacklog(boolean closed) throws IOException {
    SalvageSample sample = sample(closed, SalvageTest::backlog);
    for (String name : sample.names(INDEX)) {
      assertExactAndCertain(name + " deleted", salvage(sample, sample.without(name)));
      for (int at : offsets(sample.usedBytes(name))) {
        Outcome outcome = salvage(sample, sample.zeroed(name, at / BLOCK * BLOCK, BLOCK));
        assertExactAndCertain(name + " zeroed at " + at, outcome);
      }
    }
    Map<String, ByteBuffer> onlyLog = sample.files();
    sample.names(INDEX).forEach(onlyLog::remove);
    assertExactAndCertain("no index", salvage(sample, onlyLog));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void aZeroedBlockCostsLittleAndADeletedFileIsNeverHidden(boolean closed) throws IOException {
    SalvageSample sample = sample(closed, SalvageTest::churn);
    for (String name : sample.names(INDEX + "|" + SEGMENTS + "|levee.tail")) {
      salvage(sample, sample.without(name));
      for (int at : offsets(sample.usedBytes(name))) {
        Outcome outcome = salvage(sample, sample.zeroed(name, at / BLOCK * BLOCK, BLOCK));
        assertThat(outcome.lost().size())
            .as("%s at %d: %s", name, at, outcome)
            .isLessThanOrEqualTo(2 * BLOCK / SMALL);
      }
    }
  }

  /** Only proof overrules a delete: here, an older pointer into a later segment. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anIntactValueAfterADamagedBlockWinsOverAnOlderOperationInTheLog(boolean delete)
      throws IOException {
    String pointer = key("item", 150) + " and its segment's only pointer";
    SalvageSample sample =
        closedSample(store -> {
          IntStream.range(0, 300).forEach(n -> store.put(key("item", n), SMALL));
          if (delete) {
            IntStream.range(0, 300).forEach(n -> store.delete(key("item", n)));
          }
          store.put(pointer, 100_000);
          for (int n = 0; n < 700; n++) {
            store.put("passing", 1000);
            if (n == 150 && delete) {
              store.put("kept", 100_000);
            }
            if (n == 400) {
              IntStream.range(0, 300).forEach(item -> store.put(key("item", item), SMALL));
            }
            store.commit();
          }
          store.reclaimSpace();
          store.compact();
        });
    String table = sample.names(TABLES).get(0);
    String bytes = new String(sample.files().get(table).array(), ISO_8859_1);
    int at = bytes.indexOf("only pointer");

    Outcome outcome = salvage(sample, sample.zeroed(table, at - 8, 32));

    String note = outcome.findings().damage().get(0);
    int blockEnd = Integer.parseInt(note.replaceAll(".* and (\\d+).*", "$1"));
    assertThat(delete ? outcome.lost() : outcome.outdated())
        .filteredOn(key -> !key.equals(pointer))
        .isNotEmpty()
        .allMatch(key -> bytes.indexOf(new String(sample.value(key), ISO_8859_1)) < blockEnd);
  }

  @Test
  @Tag("slow")
  void aMovedValueThatIsLostWithABlockOfTheIndexLogIsReported() throws IOException {
    SalvageSample sample =
        closedSample(store -> {
          for (int n = 0; n < 450; n++) {
            store.put(key(n < 250 ? "done" : "kept", n), LOGGED);
            if (n % 10 == 9) {
              store.commit();
            }
          }
          store.compact();
          IntStream.range(0, 250)
              .filter(n -> n % 4 != 0)
              .forEach(n -> store.delete(key("done", n)));
          // Live values keep the segment with the deletes, so the log has no gap.
          IntStream.range(0, 150).forEach(n -> store.put(key("late", n), LOGGED));
          store.commit();
          store.checkpoint();
          Path first = work.resolve("store/segment-0000000001");
          store.advance(Duration.ofSeconds(10));
          assertThat(first).doesNotExist();
        });

    String log = largest(sample, "\\d+\\.log");
    int reported = 0;
    for (int at = 0; at < sample.usedBytes(log); at += BLOCK) {
      Outcome outcome = salvage(sample, sample.zeroed(log, at, BLOCK));
      assertThat(outcome.findings().uncertainRanges()).as("%s", outcome).isEmpty();
      reported += outcome.lost().size(); // their keys are there, with unreadable values
    }
    assertThat(reported).isPositive();
  }

  @Test
  @Tag("slow")
  void aHalfCollectedSegmentReplacesTheValuesThatWereMovedOutOfIt() throws IOException {
    Path directory = work.resolve("store");
    EngineOptions options = TestStore.options().withWriteBufferBytes(16 << 20);
    ScriptedIndex index = new ScriptedIndex();
    AtomicInteger moves = new AtomicInteger();
    index.beforeWrite =
        batch -> {
          if (batch.sizeBytes() > 100_000 && moves.incrementAndGet() > 1) {
            throw new EngineException(Code.FAILED, "interrupted");
          }
        };
    SalvageSample sample =
        SalvageSample.of(
            directory,
            options,
            true,
            store -> {
              IntStream.range(0, 1500).forEach(n -> store.put(key("q", n), 4000));
              store.commit();
              store.reopen(() -> SteppedEngine.open(directory, options));
              IntStream.range(0, 750).forEach(n -> store.delete(key("q", 2 * n)));
              store.commit();
              store.reopen(() -> index.open(directory, options));
              store.reclaimSpace();
              assertThat(moves).hasValue(2);
              store.reopen(() -> SteppedEngine.open(directory, options));
              store.compact();
            });

    Outcome outcome = salvage(sample, sample.zeroed(largest(sample, TABLES), 25 * BLOCK, BLOCK));

    assertThat(outcome.findings().uncertainRanges()).isNotEmpty();
    assertThat(outcome.lost()).isEmpty();
  }

  @Test
  void damageThatLooksLikeOneWrongByteIsNotCorrected() throws IOException {
    SalvageSample sample =
        sample(
            false,
            store -> {
              store.put("hit", 2000);
              store.put("beside", SMALL);
              store.delete("first");
              store.commit();
            });
    String segment = largest(sample, SEGMENTS);
    // The generator polynomial of CRC-32C without its first byte: "correcting" that byte would
    // complete a pattern that no CRC-32C detects.
    byte[] pattern = {0x76, (byte) 0xEC, 0x05, 0x01};
    Map<String, ByteBuffer> files = sample.flipped(segment, 1000, 0);
    for (int i = 0; i < pattern.length; i++) {
      files.get(segment).array()[1000 + i] ^= pattern[i];
    }

    Outcome outcome = salvage(sample, files);
    assertThat(outcome.lost()).containsExactly("hit");
    // As if no checkpoint had been written yet: the rest of the commit is still verified.
    sample.names(".*\\.log").forEach(log -> files.put(log, ByteBuffer.allocate(0)));
    outcome = salvage(sample, files);
    assertThat(outcome.lost()).containsExactly("hit");
    assertThat(outcome.back()).isEmpty();
    assertThat(outcome.findings().commitsLost()).isFalse();
  }

  @Test
  @Tag("slow")
  void theDataBlocksOfATableAreFoundWithoutFooterAndManifest() throws IOException {
    SalvageSample sample = closedSample(SalvageTest::onlyInTheIndex);
    String table = largest(sample, TABLES);
    Map<String, ByteBuffer> files = sample.zeroed(table, sample.usedBytes(table) - 60, 60);
    sample.names("MANIFEST.*|CURRENT").forEach(files::remove);

    Outcome outcome = salvage(sample, files);
    assertThat(outcome.isExact()).as("%s", outcome).isTrue();
    assertThat(outcome.findings().damage())
        .contains(table + " has a damaged or missing footer or index block.");

    files.get(table).put(2 * BLOCK, new byte[100]);
    assertThat(salvage(sample, files).lost()).isNotEmpty().hasSizeLessThan(2 * BLOCK / SMALL);
  }

  @Test
  @Tag("slow")
  void valuesThatWereDeletedInFreedSegmentsDoNotComeBackFromOlderOnes() throws IOException {
    SalvageSample sample =
        closedSample(store -> {
          for (int n = 0; n < 400; n++) {
            store.put(key(n % 4 == 0 ? "done" : "kept", n), LOGGED);
            store.commit();
          }
          filler(store);
          IntStream.range(0, 100).forEach(n -> store.delete(key("done", 4 * n)));
          for (int n = 0; n < 150; n++) { // neighbours that share a block with the deleted keys
            store.put(key("b", n), SMALL);
            store.put(key("e", n), SMALL);
          }
          store.commit();
          filler(store);
          store.compact();
        });
    String table = largest(sample, TABLES);
    byte[] deleted = key("done", 0).getBytes(US_ASCII);
    int covering = 0;
    for (int at = BLOCK + 1000; at < 3 * BLOCK; at += 2000) {
      Outcome outcome = salvage(sample, sample.zeroed(table, at, 300));
      assertThat(outcome.back()).isEmpty();
      covering += outcome.findings().uncertainRanges().get(0).contains(deleted) ? 1 : 0;
    }
    assertThat(covering).isPositive();
  }

  @Test
  @Tag("slow")
  void anObsoleteTableIsIgnoredOrAnnounced() throws IOException {
    Path directory = work.resolve("store");
    Map<String, ByteBuffer> before = new HashMap<>();
    SalvageSample sample =
        closedSample(store -> {
          backlog(store);
          store.compact();
          before.putAll(StoreFiles.snapshot(directory));
          IntStream.range(0, 1200).forEach(n -> store.delete(key("q", n)));
          store.commit();
          filler(store);
          store.compact();
        });
    Map<String, ByteBuffer> files = withTablesOf(before, sample);
    assertExactAndCertain("with the manifest", salvage(sample, files));

    sample.names("MANIFEST.*").forEach(files::remove);
    Outcome outcome = salvage(sample, files);
    assertThat(outcome.lost()).isEmpty();
    assertThat(outcome.back()).noneMatch(key -> key.startsWith("q"));
  }

  /** Only LevelDB keeps the sequence numbers that show which table a compaction has replaced. */
  @Test
  void aCompactedTableBringsNothingBackWithoutTheManifest() throws IOException {
    Path directory = work.resolve("store");
    Map<String, ByteBuffer> before = new HashMap<>();
    SalvageSample sample =
        SalvageSample.of(
            directory,
            TestStore.options()
                .withWriteBufferBytes(128 << 10)
                .withIndex(IndexAssumptions.levelDb()),
            true,
            store -> {
              IntStream.range(0, 50).forEach(n -> store.put(key("q", n), SMALL));
              store.commit();
              store.compact();
              before.putAll(StoreFiles.snapshot(directory));
              IntStream.range(0, 20).forEach(n -> store.delete(key("q", n)));
              store.commit();
              filler(store);
              store.compact();
            });
    Map<String, ByteBuffer> files = withTablesOf(before, sample);
    sample.names("MANIFEST.*").forEach(files::remove);

    assertExactAndCertain("without the manifest", salvage(sample, files));
  }

  @Test
  @Tag("slow")
  void withoutTheTailOnlyAnEndMarkProvesThatNoCommitIsLost() throws IOException {
    SalvageSample sample = sample(false, SalvageTest::churn);
    Map<String, ByteBuffer> files = sample.without("levee.tail");
    assertExactAndCertain("without the tail", salvage(sample, files));

    List<String> segments = sample.names(SEGMENTS);
    for (int i = segments.size() - 1; i > 0; i--) {
      files.remove(segments.get(i));
      assertThat(salvage(sample, files).findings().commitsLost()).as(segments.get(i)).isTrue();
    }
  }

  @Test
  void aDamagedLargeCommitCostsOnlyTheOperationsThatWereHit() throws IOException {
    SalvageSample sample =
        SalvageSample.of(
            work.resolve("store"),
            TestStore.options().withWriteBufferBytes(16 << 20),
            false,
            store -> {
              IntStream.range(0, 500).forEach(n -> store.put(key("a", n), SMALL));
              store.commit();
              for (int n = 0; n < 500; n++) {
                store.put(key("b", n), LOGGED);
                store.put(key("c", n), SMALL);
                store.delete(key("a", n));
              }
              store.commit();
              store.put("later", SMALL);
              store.commit();
            });
    String segment = largest(sample, SEGMENTS);
    Map<String, ByteBuffer> files = sample.zeroed(segment, 24 * BLOCK, BLOCK);
    // As if no checkpoint had been written yet.
    sample.names(".*\\.log").forEach(log -> files.put(log, ByteBuffer.allocate(0)));

    Outcome outcome = salvage(sample, files);
    assertThat(outcome.findings().commitsLost()).isTrue();
    assertThat(outcome.lost()).hasSizeBetween(20, 26).doesNotContain("later");
    assertThat(outcome.back()).hasSizeBetween(10, 14);
  }

  @Test
  void garbageAfterTheEndMarkIsNoLoss() throws IOException {
    SalvageSample sample = sample(false, store -> {});
    Map<String, ByteBuffer> confirmed = sample.files();
    Path later = StoreFiles.write(confirmed, work.resolve("later"));
    String segment = largest(sample, SEGMENTS);
    byte[] bytes = Files.readAllBytes(later.resolve(segment));
    byte[] torn = Arrays.copyOf(bytes, bytes.length + 30);
    Arrays.fill(torn, sample.usedBytes(segment) + 4, torn.length, (byte) 'P');
    confirmed.put(segment, ByteBuffer.wrap(torn));

    Outcome outcome = salvage(sample, confirmed);
    assertExactAndCertain("torn", outcome);
    assertThat(outcome.findings().damage()).isEmpty();
  }

  @Test
  void aLogThatEndsBeforeTheTailSaysIsNotCalledDamagedAtItsEndMark() throws IOException {
    Path store = work.resolve("store");
    Map<String, ByteBuffer> files;
    long end;
    try (Engine engine = TestStore.open(store).engine()) {
      TestStore.put(engine, 1, 1);
      files = StoreFiles.snapshot(store);
      end = files.get("levee.tail").getLong(16);
      TestStore.put(engine, 2, 2);
      files.put("levee.tail", StoreFiles.snapshot(store).get("levee.tail"));
    }
    StoreFiles.truncate(StoreFiles.write(files, store).resolve("segment-0000000001"), end + 20);

    try (Salvage salvage = open(store)) {
      assertThat(salvage.findings().commitsLost()).isTrue();
      assertThat(salvage.findings().damage()).singleElement().asString().contains("instead of");
    }
  }

  /** After a power cut the tail can be older than the last sync, so the commit may be confirmed. */
  @ParameterizedTest
  @ValueSource(strings = {"value", "header", "zeroed", "truncated"})
  void aDamagedLastCommitAfterTheTailIsLeftOutAndReported(String damage) throws IOException {
    Path store = work.resolve("store");
    Map<String, ByteBuffer> files;
    int start;
    try (Engine engine = TestStore.open(store).engine()) {
      TestStore.put(engine, 1, 1);
      files = StoreFiles.snapshot(store);
      start = Math.toIntExact(files.get("levee.tail").getLong(16));
      TestStore.put(engine, 2, 2);
      files.put("segment-0000000001", StoreFiles.snapshot(store).get("segment-0000000001"));
    }
    Path segment = StoreFiles.write(files, store).resolve("segment-0000000001");
    switch (damage) {
      case "value" -> StoreFiles.flip(segment, 2 * TestStore.VALUE_BYTES);
      case "header" -> StoreFiles.flip(segment, start + 3);
      case "zeroed" -> StoreFiles.zero(segment, start, (int) Files.size(segment));
      default -> StoreFiles.truncate(segment, start);
    }

    try (Salvage salvage = open(store)) {
      assertThat(salvage.findings().commitsLost()).isTrue();
      assertThat(salvage.findings().damage())
          .singleElement()
          .asString()
          .contains("incomplete commit");
    }
  }

  @Test
  void aCrashedStoreWithoutItsNewestSegmentMayHaveLostCommits() throws IOException {
    Path store = work.resolve("store");
    Map<String, ByteBuffer> files;
    try (Engine engine = TestStore.open(store).engine()) {
      TestStore.put(engine, 1, 1);
      TestStore.checkpoint(engine);
      files = StoreFiles.snapshot(store);
    }
    Files.delete(StoreFiles.newestSegment(StoreFiles.write(files, store)));

    EngineOptions tolerant = TestStore.options().withToleratesDamage(true);
    TestStore.assertRefused(
        Code.CORRUPT, "later commits", () -> LevelDbEngine.open(store, tolerant));
    try (Salvage salvage = open(store)) {
      assertThat(salvage.findings().commitsLost()).isTrue();
    }
  }

  @Test
  void refusesWhatIsNoStoreAndAStoreInUse() throws IOException {
    Path store = work.resolve("store");
    TestStore.assertRefused(Code.DIRECTORY, "no Levee store", () -> open(store).close());
    try (Engine engine = TestStore.open(store).engine()) {
      TestStore.put(engine, 1, 1);
      TestStore.assertRefused(Code.LOCKED, "already open", () -> open(store).close());
    }
    Files.createFile(store.resolve("FORMAT-3"));
    TestStore.assertRefused(Code.DIRECTORY, "FORMAT-3", () -> open(store).close());
  }

  private Salvage open(Path store) {
    return Salvage.open(store, work, TestSeal::isIntact, new byte[1], ProgressListener.NONE);
  }

  /** The sample's files, plus the tables of {@code before} that were deleted since. */
  private static Map<String, ByteBuffer> withTablesOf(
      Map<String, ByteBuffer> before, SalvageSample sample) {
    Map<String, ByteBuffer> files = sample.files();
    before.keySet().removeIf(name -> !name.matches(TABLES) || files.containsKey(name));
    assertThat(before).isNotEmpty();
    files.putAll(before);
    return files;
  }

  /** Every segment stays: most messages wait, and a few are consumed. */
  private static void backlog(SalvageSample store) {
    for (int n = 0; n < 1200; n++) {
      store.put(key("q", n), LOGGED);
      store.put(key("id", n), 9);
      store.put("counter", SMALL);
      if (n % 10 == 9) {
        store.delete(key("q", n - 5));
        store.delete(key("id", n - 5));
        store.commit();
      }
      if (n == 800) {
        store.commit();
        store.compact();
      }
    }
  }

  /** Queue {@code slow} keeps old segments, while later ones are freed. */
  private static void churn(SalvageSample store) {
    for (int n = 0; n < 1500; n++) {
      store.put(key("fast", n), LOGGED);
      store.put(key("small", n), SMALL);
      if (n < 150) {
        store.put(key("slow", 2 * n), LOGGED);
        store.put(key("slow", 2 * n + 1), LOGGED);
      }
      if (n >= 200) {
        store.delete(key("fast", n - 200));
      }
      store.put("counter", SMALL);
      if (n % 5 == 4) {
        store.commit();
      }
      if (n == 904) {
        store.compact();
      }
    }
  }

  private static void onlyInTheIndex(SalvageSample store) {
    for (int n = 0; n < 2000; n++) {
      store.put(key("q", n), SMALL);
      store.commit();
    }
    store.compact();
  }

  /** Writes a few segments that are freed at once. */
  private static void filler(SalvageSample store) {
    for (int n = 0; n < 300; n++) {
      store.put("z", LOGGED);
      store.commit();
    }
    store.delete("z");
    store.commit();
    store.checkpoint();
  }

  private SalvageSample closedSample(Consumer<SalvageSample> workload) throws IOException {
    return sample(true, workload);
  }

  private SalvageSample sample(boolean closed, Consumer<SalvageSample> workload)
      throws IOException {
    return SalvageSample.of(
        work.resolve("store"),
        TestStore.options().withWriteBufferBytes(128 << 10),
        closed,
        workload);
  }

  private Outcome salvage(SalvageSample sample, Map<String, ByteBuffer> files) throws IOException {
    return sample.salvage(files, work);
  }

  /** One in the header, one in the footer, and the rest anywhere. */
  private List<Integer> offsets(int length) {
    int edge = Math.min(length, 80);
    return IntStream.range(0, SAMPLES)
        .map(i ->
            switch (i % 4) {
              case 0 -> random.nextInt(edge);
              case 1 -> length - 1 - random.nextInt(edge);
              default -> random.nextInt(length);
            })
        .boxed()
        .toList();
  }

  private static String largest(SalvageSample sample, String pattern) {
    return sample.names(pattern).stream()
        .max(Comparator.comparingInt(sample::usedBytes))
        .orElseThrow();
  }

  private static void assertExactAndCertain(String what, Outcome outcome) {
    assertThat(outcome.isExact()).as("%s: %s", what, outcome).isTrue();
    assertThat(outcome.findings().uncertainRanges()).as("%s: %s", what, outcome).isEmpty();
    assertThat(outcome.findings().commitsLost()).as("%s: %s", what, outcome).isFalse();
  }
}
