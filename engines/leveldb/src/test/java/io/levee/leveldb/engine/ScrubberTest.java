package io.levee.leveldb.engine;

import static io.levee.leveldb.engine.TestStore.checkpoint;
import static io.levee.leveldb.engine.TestStore.delete;
import static io.levee.leveldb.engine.TestStore.fill;
import static io.levee.leveldb.engine.TestStore.value;
import static io.levee.testkit.contract.StoreContractCase.eventually;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.IndexType;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.IndexAssumptions;
import io.levee.leveldb.engine.index.IndexFixture;
import io.levee.leveldb.engine.log.ArchiveScrub;
import io.levee.store.ScrubFinding;
import io.levee.store.ScrubStatus;
import io.levee.store.Scrubber;
import io.levee.store.StoreException;
import io.levee.testkit.FullHeap;
import io.levee.testkit.ManualClock;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The scrubber on real files that are damaged while their engine runs. */
@Timeout(300)
class ScrubberTest {

  private static final long FAST = 1L << 30;
  private static final long SLOW = 64 << 10;
  private static final long WEEK = Duration.ofDays(7).toMillis();

  @TempDir Path root;

  private final ManualClock clock = new ManualClock(Instant.parse("2026-01-01T00:00:00Z"));
  private EngineOptions base = TestStore.options();

  private Path store() throws IOException {
    return root.toRealPath().resolve("store");
  }

  private EngineOptions options(long intervalMillis, long bytesPerSecond) {
    return base.withScrub(
        new ScrubOptions(
            intervalMillis,
            bytesPerSecond,
            clock,
            engine -> key -> "value " + EngineProcess.number(key)));
  }

  private SteppedEngine open(long intervalMillis, long bytesPerSecond) throws IOException {
    return SteppedEngine.open(store(), options(intervalMillis, bytesPerSecond));
  }

  /** Holds 601 to 1,200 in reused segment files, and has tables and a log with a batch. */
  private SteppedEngine openAged() throws IOException {
    SteppedEngine engine = open(0, FAST);
    fill(engine, 1, 600);
    delete(engine, 600, number -> true);
    checkpoint(engine);
    fill(engine, 601, 1200);
    checkpoint(engine);
    IndexFixture.awaitIdle(store());
    return engine;
  }

  private static Scrubber scrubber(Engine engine) {
    return engine.service(Scrubber.class).orElseThrow();
  }

  private static List<ScrubFinding> scrub(SteppedEngine engine) throws Exception {
    CompletableFuture<ScrubStatus> pass = scrubber(engine).startPass();
    engine.scrubIfDue();
    return pass.get(0, SECONDS).findings();
  }

  /** Runs the scheduled pass, if it is due after {@code millis}. */
  private static ScrubStatus scrubAfter(SteppedEngine engine, long millis) {
    engine.advance(Duration.ofMillis(millis));
    engine.scrubIfDue();
    return scrubber(engine).status();
  }

  private static ScrubFinding onlyFinding(SteppedEngine engine, Path file) throws Exception {
    List<ScrubFinding> findings = scrub(engine);
    assertThat(findings).extracting(ScrubFinding::file).containsExactly(file);
    return findings.get(0);
  }

  /** In place, because the library may have the file mapped. A second call undoes it. */
  private static void flip(Path path, long at) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(at);
      int old = file.read();
      file.seek(at);
      file.write(old ^ 0x10);
    }
  }

  private record Place(Path file, int offset) {}

  private Place placeOf(int number) throws IOException {
    for (Path segment : StoreFiles.segments(store())) {
      int at = Files.readString(segment, ISO_8859_1).indexOf(new String(value(number), ISO_8859_1));
      if (at >= 0) {
        return new Place(segment, at);
      }
    }
    throw new AssertionError("no segment holds " + number);
  }

  private Place damageValue(int number) throws IOException {
    Place place = placeOf(number);
    flip(place.file(), place.offset() + 7);
    return place;
  }

  private static int writtenBytes(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int end = bytes.length;
    while (end > 0 && bytes[end - 1] == 0) {
      end--;
    }
    return end;
  }

  @ParameterizedTest
  @EnumSource
  void namesADamagedLiveValueUntilItsSegmentIsFreed(IndexType index) throws Exception {
    base = base.withIndex(IndexAssumptions.available(index));
    List<ScrubFinding> heard = new CopyOnWriteArrayList<>();
    ScrubFinding finding;
    try (SteppedEngine engine = openAged()) {
      assertThat(scrub(engine)).isEmpty();
      scrubber(engine)
          .addListener(each -> {
            throw new IllegalStateException("a faulty listener");
          });
      scrubber(engine).addListener(heard::add);
      Place place = damageValue(700);

      finding = onlyFinding(engine, place.file());

      assertThat(finding.live()).isTrue();
      assertThat(finding.offset()).isBetween(place.offset() - 64L, (long) place.offset());
      assertThat(finding.unreadable()).containsExactly("value 700");
      assertThat(finding.message()).contains("at byte " + finding.offset(), "levee repair");
      assertThat(scrub(engine)).containsExactly(finding);
      assertThat(heard).containsExactly(finding);
      TestStore.put(engine, 1201, 1201);
    }
    try (SteppedEngine engine = open(0, FAST)) {
      assertThat(scrubber(engine).status().findings()).containsExactly(finding);
      delete(engine, 1201, number -> true);
      checkpoint(engine);
    }
    try (SteppedEngine engine = open(0, FAST)) {
      assertThat(scrubber(engine).status().findings()).isEmpty();
    }
  }

  @Test
  void requestedPassIsRepeatedIfItsFailureCannotBeReported() throws Exception {
    try (SteppedEngine engine = open(0, SLOW)) {
      fill(engine, 1, 600);
      checkpoint(engine);
      CompletableFuture<ScrubStatus> pass = scrubber(engine).startPass();
      Runnable fullHeap =
          () -> {
            throw new FullHeap.Indescribable();
          };
      assertThatThrownBy(() -> engine.scrubIfDue(fullHeap)).isInstanceOf(OutOfMemoryError.class);

      engine.scrubIfDue();

      assertThat(pass.get(0, SECONDS).findings()).isEmpty();
      assertThat(scrubber(engine).status().running()).isFalse();
    }
  }

  @Test
  void tellsDeadDataFromLiveData() throws Exception {
    try (SteppedEngine engine = openAged()) {
      Place place = damageValue(700);
      assertThat(onlyFinding(engine, place.file()).live()).isTrue();

      delete(engine, 700, number -> number == 700);
      ScrubFinding dead = onlyFinding(engine, place.file());
      assertThat(dead.live()).isFalse();
      assertThat(dead.unreadableCount()).isZero();

      assertThat(damageValue(701).file()).isEqualTo(place.file());
      assertThat(onlyFinding(engine, place.file()).unreadable()).containsExactly("value 701");
    }
  }

  @Test
  void findsDamageInRecordsThatNoCheckpointCoversYet() throws Exception {
    try (SteppedEngine engine = open(0, FAST)) {
      fill(engine, 1, 3);
      Place place = damageValue(3);
      assertThat(onlyFinding(engine, place.file()).unreadable()).containsExactly("value 3");
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void findsAFlippedBitAnywhereInASegmentOrTable(IndexType index) throws Exception {
    base = base.withIndex(IndexAssumptions.available(index));
    SplittableRandom random = new SplittableRandom(45);
    openAged().close();
    try (SteppedEngine engine = open(0, FAST)) {
      checkpoint(engine);
      engine.compact(EngineOptions.ALL_KEYS); // so that no compaction meets the damage
      for (Path file :
          List.of(placeOf(700).file(), IndexFixture.newest(store(), NumberedFiles.TABLE))) {
        long size = Files.size(file);
        for (int round = 0; round < 20; round++) {
          // The padding in a table's footer has no meaning and no checksum.
          long at =
              switch (round) {
                case 0 -> 0;
                case 1 -> size - 1;
                case 2, 3, 4, 5 -> size - 54 - 20L * (round - 2);
                default -> random.nextLong(size - 53);
              };
          flip(file, at);
          assertThat(onlyFinding(engine, file).offset()).isBetween(at - 5_000, at);
          flip(file, at);
          assertThat(scrub(engine)).isEmpty();
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void findsDamageInTheManifestTheLogAndCurrent(IndexType index) throws Exception {
    base = base.withIndex(IndexAssumptions.available(index));
    try (SteppedEngine engine = openAged()) {
      engine.compact(EngineOptions.ALL_KEYS);
      TestStore.put(engine, 1201, 1201);
      engine.advance(Duration.ofSeconds(2));
      assertThat(writtenBytes(IndexFixture.newest(store(), NumberedFiles.LOG))).isPositive();
      assertThat(scrub(engine)).isEmpty();
      for (Path file :
          List.of(
              IndexFixture.newest(store(), NumberedFiles.MANIFEST),
              IndexFixture.newest(store(), NumberedFiles.LOG),
              store().resolve("CURRENT"))) {
        for (int at : new int[] {8, writtenBytes(file) - 1}) {
          flip(file, at);
          ScrubFinding finding = onlyFinding(engine, file);
          assertThat(finding.live()).isTrue();
          assertThat(finding.offset()).isLessThanOrEqualTo(at);
          flip(file, at);
        }
      }
      assertThat(scrub(engine)).isEmpty();
    }
  }

  @Test
  void reportsMissingShortAndUnreadableFilesAndGoesOn() throws Exception {
    try (SteppedEngine engine = openAged()) {
      engine.compact(EngineOptions.ALL_KEYS);
      assertThat(TestStore.numbers(engine)).hasSize(600); // the engine now has the files open
      Path missing = placeOf(700).file();
      Path cut = placeOf(800).file();
      Path table = IndexFixture.newest(store(), NumberedFiles.TABLE);
      Files.delete(missing);
      StoreFiles.truncate(cut, 1_000);
      // Otherwise LevelDB's manifest guard may put the table back from this hard link.
      Files.deleteIfExists(store().resolve("levee.retained").resolve(table.getFileName()));
      Files.delete(table);
      Path unreadable = Files.createDirectory(store().resolve("999999.log"));

      Map<Path, String> problems =
          Map.of(missing, "missing", cut, "ends there", table, "missing", unreadable, "read error");
      assertThat(scrub(engine))
          .hasSize(problems.size())
          .allSatisfy(each -> assertThat(each.problem()).contains(problems.get(each.file())))
          .allMatch(ScrubFinding::live)
          .filteredOn(each -> each.file().equals(missing))
          .allMatch(each -> each.unreadableCount() > 10 && each.unreadable().size() == 10);
      assertThat(TestStore.has(engine, 1200)).isTrue();
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void raisesNoFalseAlarmUnderLoad(IndexType index) throws Exception {
    base = base.withIndex(IndexAssumptions.available(index));
    List<ScrubFinding> heard = new CopyOnWriteArrayList<>();
    SplittableRandom random = new SplittableRandom(45);
    // At the lower rate, segments are freed and reused while they are read.
    for (long rate : new long[] {FAST, 1 << 20}) {
      Map<String, ByteBuffer> killed;
      try (Engine engine = LevelDbEngine.open(store(), options(1, rate)).engine()) {
        scrubber(engine).addListener(heard::add);
        int rounds = Integer.getInteger("levee.scrub.rounds", 1_000);
        for (int round = 0; round < rounds || scrubber(engine).status().passes() < 3; round++) {
          Batch batch = new Batch();
          for (int i = random.nextInt(8); i >= 0; i--) {
            int number = random.nextInt(300);
            batch.put(EngineProcess.key(number), i % 2 == 0 ? value(number) : new byte[200]);
          }
          engine.write(batch, round % 100 < 12 ? Durability.SYNC : Durability.BUFFERED);
          if (round % 200 == 0) {
            engine.compact(EngineOptions.ALL_KEYS);
          }
        }
        assertThat(scrubber(engine).startPass().get(60, SECONDS).findings()).isEmpty();
      }
      try (SteppedEngine engine = open(0, rate)) {
        TestStore.put(engine, 1, 20);
        killed = StoreFiles.snapshot(store());
      }
      StoreFiles.write(killed, store());
      Path newest = StoreFiles.newestSegment(store());
      flip(newest, writtenBytes(newest) + 6); // the start of a torn record
    }
    assertThat(heard).isEmpty();
  }

  @Test
  void resumesAPassAfterAKill() throws Exception {
    openAged().close();
    Path store = store();
    Map<String, ByteBuffer> killed = new HashMap<>();
    try (SteppedEngine engine = open(50, SLOW)) {
      engine.advance(Duration.ofMillis(50));
      engine.scrubIfDue(() -> {
        if (killed.isEmpty() && scrubber(engine).status().progress() > 0.25) {
          killed.putAll(StoreFiles.snapshot(store));
        }
      });
    }
    StoreFiles.write(killed, store);
    damageValue(610); // before the saved position

    try (SteppedEngine engine = open(50, FAST)) {
      ScrubStatus resumed = scrubAfter(engine, 50);
      assertThat(resumed.passes()).isOne();
      assertThat(resumed.findings()).isEmpty();
      assertThat(scrubAfter(engine, 50).findings()).hasSize(1);
    }
  }

  @Test
  void resumesInTheArchiveAndRetriesOneThatIsAway() throws Exception {
    List<Long> starts = new ArrayList<>();
    ArchiveScrub archive =
        new ArchiveScrub() {
          @Override
          public void verify(long lastCommit, Observer observer) throws IOException {
            starts.add(lastCommit);
            observer.reached(42, 0.5);
            observer.read(SLOW);
            requirePresent();
          }

          @Override
          public void requirePresent() throws IOException {
            throw new IOException("unmounted");
          }
        };
    try (SteppedEngine engine = open(WEEK, SLOW)) {
      engine.service(ArchiveScrub.Host.class).orElseThrow().attach(archive);
      Runnable close = engine::close;
      CompletableFuture<ScrubStatus> pass = scrubber(engine).startPass();
      assertThatThrownBy(() ->
              engine.scrubIfDue(() -> {
                if (!starts.isEmpty()) {
                  close.run();
                }
              }))
          .isInstanceOf(CancellationException.class);
      assertThat(pass).failsWithin(Duration.ofMinutes(1));
    }

    try (SteppedEngine engine = open(WEEK, FAST)) {
      engine.service(ArchiveScrub.Host.class).orElseThrow().attach(archive);
      for (Duration wait : List.of(Duration.ofMinutes(1), Duration.ZERO, Duration.ofHours(1))) {
        engine.advance(wait);
        engine.scrubIfDue();
      }
      assertThat(scrubber(engine).status().passes()).as("passes over the store").isZero();
    }
    assertThat(starts).containsExactly(Long.MAX_VALUE, 42L, 42L);
  }

  @Test
  void finishesAPassInShortRuns() throws Exception {
    openAged().close();
    int cancelled = 0;
    for (Optional<Instant> end = Optional.empty(); end.isEmpty() && cancelled < 19; ) {
      try (SteppedEngine engine = open(20, 16 * SLOW)) {
        Scrubber scrubber = scrubber(engine);
        Runnable close = engine::close;
        engine.advance(Duration.ofMillis(20));
        engine.scrubIfDue(() -> {
          if (scrubber.status().bytesRead() > 100_000) {
            close.run();
          }
        });
        end = scrubber.status().lastPassEnd();
        assertThat(end).isPresent();
      } catch (CancellationException e) {
        cancelled++;
      }
    }
    assertThat(cancelled).isBetween(2, 18);
  }

  @Test
  void aLargeRecordCountsOnceAgainstTheRate() throws Exception {
    try (SteppedEngine engine = open(0, FAST)) {
      Batch batch = new Batch();
      TestStore.range(1, 2_000).forEach(n -> batch.put(EngineProcess.key(n), value(n)));
      engine.write(batch, Durability.BUFFERED);

      scrub(engine);
      long read = scrubber(engine).status().bytesRead();

      assertThat(read).isBetween(2_000L * TestStore.VALUE_BYTES, 1_500_000L);
    }
  }

  @Test
  void closeEndsASlowPass() throws Exception {
    openAged().close();
    CompletableFuture<ScrubStatus> pass;
    Scrubber scrubber;
    // The real thread, with a clock that stands still: only the close can end its first wait.
    Scheduler frozen =
        new Scheduler() {
          @Override
          public long nanoTime() {
            return 0;
          }
        };
    Opening opening =
        new Opening(
            store(), options(0, SLOW), UnaryOperator.identity(), DeadlineIndex.STALL_TIME, frozen);
    try (Engine engine = opening.readWrite(false, view -> {}).engine()) {
      scrubber = scrubber(engine);
      pass = scrubber.startPass();
      eventually().until(() -> scrubber.status().bytesRead() > 0);
    }
    assertThatThrownBy(pass::get).hasCauseInstanceOf(StoreException.class);
    assertThat(scrubber.status().running()).isFalse();
    assertThat(scrubber.status().passes()).isZero();
    assertThat(scrubber.startPass()).isCompletedExceptionally();
  }

  @Test
  void aListenerMayCloseTheEngine() throws Exception {
    openAged().close();
    damageValue(700);
    try (Engine engine = LevelDbEngine.open(store(), options(0, FAST)).engine()) {
      Runnable close = engine::close;
      CompletableFuture<Boolean> closed = new CompletableFuture<>();
      scrubber(engine)
          .addListener(each -> {
            close.run();
            closed.complete(true);
          });
      assertThatThrownBy(() -> scrubber(engine).startPass().get(60, SECONDS))
          .hasCauseInstanceOf(StoreException.class);
      assertThat(closed.get()).isTrue();
    }
  }

  @Test
  void aDamagedProgressFileOrAFutureDateDoesNotStopIt() throws Exception {
    clock.advance(Duration.ofDays(10_000));
    try (SteppedEngine engine = openAged()) {
      scrub(engine);
    }
    clock.advance(Duration.ofDays(-10_000));
    try (SteppedEngine engine = open(20, FAST)) {
      assertThat(scrubAfter(engine, 20).passes()).isOne();
      assertThat(scrubAfter(engine, 19).passes()).isOne();
      assertThat(scrubAfter(engine, 1).passes()).isEqualTo(2);
    }
    flip(store().resolve(ScrubState.FILE), 12);
    try (SteppedEngine engine = open(20, FAST)) {
      assertThat(scrubAfter(engine, 20).passes()).isOne();
    }
  }

  @Test
  void theScheduleContinuesAcrossRestarts() {
    Instant end = Instant.parse("2026-01-01T00:00:00Z");
    Duration week = Duration.ofDays(7);
    ScrubState state = ScrubState.EMPTY.withPassEnd(end);

    assertThat(state.untilDue(end.plus(Duration.ofDays(6)), week)).hasDays(1);
    assertThat(state.untilDue(end.plus(Duration.ofDays(8)), week)).isZero();
    assertThat(state.untilDue(end.minusSeconds(1), week)).isZero();
    assertThat(state.withPass(new ScrubState.Pass(0, 1, 0, 1)).untilDue(end, week)).isZero();
    assertThat(ScrubState.EMPTY.untilDue(end, week)).isZero();
  }

  @Test
  void writesNothingBetweenPassesAndNotWhenReadOnly() throws Exception {
    Path file = store().resolve(ScrubState.FILE);
    open(WEEK, FAST).close();
    assertThat(file).doesNotExist();
    try (SteppedEngine engine = open(WEEK, FAST)) {
      scrub(engine);
      Files.delete(file);
    }
    assertThat(file).doesNotExist();
    try (Engine engine = LevelDbEngine.openReadOnly(store(), TestStore.options()).engine()) {
      assertThat(engine.service(Scrubber.class)).isEmpty();
    }
  }

  @Test
  void aStoreThatWasTakenOverReportsNoDamage() throws Exception {
    try (SteppedEngine engine = openAged()) {
      Path mark = store().resolve("levee.epoch.1");
      Path raised = Files.move(mark, mark.resolveSibling("levee.epoch.2"));
      assertThatThrownBy(() -> scrub(engine)).hasMessageContaining("another process");
      assertThat(scrubber(engine).status().findings()).isEmpty();
      Files.move(raised, mark);
    }
  }
}
