package io.levee.leveldb.engine;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.store.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A crash is a copy of the directory that is taken while the store is open. */
final class DurableLogTest {

  private static final KeyRange ALL = KeyRange.closedOpen(new byte[0], new byte[] {-1});

  @TempDir private Path temporary;
  private Path store;
  private Path crashed;

  @BeforeEach
  void nameDirectories() {
    store = temporary.resolve("store");
    crashed = temporary.resolve("crashed");
  }

  @Test
  void aMirrorHasTheRecordsThatLevelDbWritesOfTheSameBatches() throws IOException {
    Random random = new Random(11);
    try (Engine engine = open(store).engine()) {
      for (int i = 0; i < 2000; i++) {
        Batch batch = new Batch();
        for (int put = random.nextInt(4); put >= 0; put--) {
          byte[] value = new byte[random.nextInt(1 << random.nextInt(16))];
          random.nextBytes(value);
          batch.put(EngineProcess.key(4 * random.nextInt(250) + put), value);
        }
        engine.write(batch, i % 5 == 0 ? Durability.SYNC : Durability.BUFFERED);
        TestStore.handOver(engine);
        assertMirrored(i);
        if (i % 301 == 0) {
          engine.compact(ALL);
        }
      }
    }
  }

  private void assertMirrored(int write) throws IOException {
    SortedMap<Long, Path> logs = NumberedFiles.in(store, NumberedFiles.LOG);
    Path log = logs.get(logs.lastKey());
    assertThat(batches(LogMirror.pathOf(log)))
        .as("after write %d", write)
        .isNotEmpty()
        .isEqualTo(batches(log));
  }

  /** The records of a log that have operations. */
  private static List<Bytes> batches(Path log) throws IOException {
    List<Bytes> records = new ArrayList<>();
    LogRecords.read(
        log, Integer.MAX_VALUE, (offset, record, gap) -> records.add(Bytes.wrap(record)));
    records.removeIf(record -> record.size() == LogBatch.HEADER_BYTES);
    return records;
  }

  /** A power cut leaves any of LevelDB's own logs as it likes: they are never forced. */
  @Test
  void afterACrashLevelDbsOwnLogsDoNotMatter() throws IOException {
    try (Engine engine = TestStore.open(store).engine()) {
      for (int last = 100; last <= 2000; last += 100) {
        TestStore.put(engine, last - 99, last);
        crash();
        for (Path log : NumberedFiles.in(crashed, NumberedFiles.LOG).values()) {
          Files.write(log, new byte[] {7, 7, 7});
        }
        assertHolds(last);
      }
    }
  }

  @Test
  void aCrashBesideACompactionTakesNothing() throws IOException {
    try (Engine engine = TestStore.open(store).engine()) {
      CompletableFuture<Void> compactions =
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0; i < 100; i++) {
                  engine.compact(ALL);
                }
              });
      int last = 0;
      while (!compactions.isDone()) {
        TestStore.put(engine, last + 1, last + 10);
        last += 10;
      }
      compactions.join();
      TestStore.put(engine, last + 1, last + 3);
      crash();
      assertHolds(last + 3);
    }
  }

  @Test
  void whatIsNewerThanAllMirrorsWasNeverAnswered() throws IOException {
    try (Engine engine = TestStore.open(store).engine()) {
      TestStore.put(engine, 1, 10);
      crash();
    }
    long newest = NumberedFiles.in(crashed, NumberedFiles.LOG).lastKey();
    Files.write(crashed.resolve(String.format("%06d.log", newest + 1)), new byte[] {7, 7, 7});

    assertHolds(10);
  }

  /** Where file systems do not keep names in their order. */
  @Test
  void aLogThatIsNewerThanAllMirrorsIsNotMissed() throws IOException {
    Path before = temporary.resolve("before");
    String name;
    try (Engine engine = TestStore.open(store).engine()) {
      TestStore.put(engine, 1, 10);
      Path mirror = NumberedFiles.in(store, NumberedFiles.MIRROR).values().iterator().next();
      name = mirror.getFileName().toString();
      Files.copy(mirror, before);
      engine.compact(ALL);
      crash();
    }
    for (Path newer : NumberedFiles.in(crashed, NumberedFiles.MIRROR).values()) {
      Files.delete(newer);
      Files.deleteIfExists(LogMirror.logOf(newer));
    }
    Files.copy(before, crashed.resolve(name));

    assertHolds(10);
  }

  /** Mirrors become logs from the oldest on, and each is one for good before the next. */
  @Test
  void aRestorationThatWasInterruptedGoesOnWhereverItWas() throws IOException {
    for (int done = 0; done <= 2; done++) {
      try (Engine engine = TestStore.open(store).engine()) {
        do {
          TestStore.put(engine, 1, 500);
          crash();
        } while (NumberedFiles.in(crashed, NumberedFiles.MIRROR).size() < 2);
      }
      NumberedFiles.in(crashed, NumberedFiles.MIRROR).values().stream()
          .limit(done)
          .forEach(DurableLogTest::becomeLog);

      assertHolds(500);
    }
  }

  private static void becomeLog(Path mirror) {
    try {
      Files.move(mirror, LogMirror.logOf(mirror), REPLACE_EXISTING);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aStoreThatWasClosedHasNoMirrorAndNeedsNone() throws IOException {
    try (Engine engine = TestStore.open(store).engine()) {
      TestStore.put(engine, 1, 10);
      assertThat(NumberedFiles.in(store, NumberedFiles.MIRROR)).hasSize(1);
    }
    assertThat(NumberedFiles.in(store, NumberedFiles.MIRROR)).isEmpty();

    // As if the close had been killed before it came to this one.
    Files.write(store.resolve("000003.mirror"), new byte[] {7, 7, 7});
    try (Engine engine = TestStore.open(store).engine()) {
      assertThat(TestStore.has(engine, 10)).isTrue();
      assertThat(store.resolve("000003.mirror")).doesNotExist();
    }
  }

  private static OpenedEngine open(Path directory) {
    return LevelDbEngine.open(directory, TestStore.options());
  }

  /** Puts 100 keys that are forced and 100 that are not; a crash takes one page of their mirror. */
  private void losePage(int page) throws IOException {
    try (Engine engine = open(store).engine()) {
      TestStore.put(engine, 1, 100);
      for (int number = 101; number <= 200; number++) {
        TestStore.put(engine, number, Durability.BUFFERED);
      }
      crash();
    }
    Path mirror = NumberedFiles.in(crashed, NumberedFiles.MIRROR).values().iterator().next();
    byte[] bytes = Files.readAllBytes(mirror);
    Arrays.fill(bytes, page * 4096, (page + 1) * 4096, (byte) 0);
    Files.write(mirror, bytes);
  }

  /** The disk may have written any page of what nobody had forced, and not those before it. */
  @Test
  void afterAPowerCutWhatWasNotForcedEndsBeforeTheFirstPageThatIsMissing() throws IOException {
    losePage(4);

    OpenedEngine opened = open(crashed);
    try (Engine engine = opened.engine()) {
      assertThat(opened.report().droppedTailBytes()).isPositive();
      int last = 100;
      while (TestStore.has(engine, last + 1)) {
        last++;
      }
      assertThat(last).isBetween(100, 150);
      for (int number = 1; number <= 200; number++) {
        assertThat(TestStore.has(engine, number)).as("key %d", number).isEqualTo(number <= last);
      }
      TestStore.put(engine, last + 1, last + 10);
    }
    open(crashed).engine().close();
  }

  @Test
  void aMissingPageOfWhatWasForcedIsDamage() throws IOException {
    losePage(1);

    TestStore.assertRefused(Code.CORRUPT, "is damaged at byte", () -> open(crashed));
  }

  private void crash() throws IOException {
    CrashCopy.take(store, crashed);
  }

  private void assertHolds(int last) {
    try (Engine engine = TestStore.open(crashed).engine()) {
      for (int number = 1; number <= last; number++) {
        assertThat(TestStore.has(engine, number)).as("key %d of %d", number, last).isTrue();
      }
      assertThat(TestStore.has(engine, last + 1)).isFalse();
    }
  }
}
