package io.levee.leveldb.engine;

import static io.levee.leveldb.engine.TestStore.assertRefused;
import static io.levee.leveldb.engine.TestStore.endOfRecords;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.SortedMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CurrentLogTest {

  private static final int HEADER_BYTES = 12;

  @TempDir private Path temporary;
  private Path store;

  @BeforeEach
  void nameDirectory() {
    store = temporary.resolve("store");
  }

  @Test
  void theComputedEndOfALogIsWhereItsRecordsEnd() throws IOException {
    Random random = new Random(7);
    long end = 0;
    try (Engine engine = openWithEmptyLog(64 << 20)) {
      for (int i = 0; i < 300; i++) {
        Batch batch = batch(random.nextInt(1 << random.nextInt(17)), random.nextInt(5));
        engine.write(batch, Durability.SYNC);
        if (!batch.isEmpty()) {
          end = CurrentLog.endOffset(end, HEADER_BYTES + batch.sizeBytes() - Batch.HEADER_BYTES);
        }
      }
      assertThat(endOfRecords(newestLog())).isEqualTo(end);
    }
  }

  @Test
  void aRecordNeverBeginsWhereItsHeaderDoesNotFit() {
    assertThat(CurrentLog.endOffset(0, 0)).isEqualTo(7);
    assertThat(CurrentLog.endOffset(0, 32768 - 7)).isEqualTo(32768);
    assertThat(CurrentLog.endOffset(0, 32768 - 6)).isEqualTo(32768 + 8);
    assertThat(CurrentLog.endOffset(32768 - 6, 1)).isEqualTo(32768 + 8);
    assertThat(CurrentLog.endOffset(32768 - 7, 1)).isEqualTo(32768 + 8);
  }

  @Test
  void everyRotationIsNoticedWhateverTheDurability() throws IOException {
    Random random = new Random(8);
    try (Engine engine = openWithEmptyLog(1 << 20)) {
      CurrentLog log = new CurrentLog(store);
      boolean marked = false; // a batch that is written while an earlier one waits for a force
      for (int i = 0; i < 1000; i++) {
        Batch batch = batch(random.nextInt(2000), 1 + random.nextInt(3));
        long markBytes = marked ? Batch.deleteBytes(ForcedMark.key(0).length) : 0;
        engine.write(batch, i % 7 == 0 ? Durability.SYNC : Durability.BUFFERED);
        marked = i % 7 != 0;
        log.wrote(HEADER_BYTES + markBytes + batch.sizeBytes() - Batch.HEADER_BYTES);
        assertThat(log.number())
            .isEqualTo(NumberedFiles.in(store, NumberedFiles.LOG).lastKey().longValue());
        if (i % 300 == 0) {
          engine.compact(KeyRange.closedOpen(new byte[0], new byte[] {-1}));
          marked = false;
        }
      }
    }
  }

  /** As when the writing thread is held up between its write and the note of it. */
  @Test
  void aWriteIsNotCountedInTheLogThatACompactionBeganAfterIt() throws IOException {
    Batch large = batch(60_000, 1);
    Batch small = batch(500, 1);
    try (Engine engine = openWithEmptyLog(64 << 20)) {
      CurrentLog log = new CurrentLog(store);
      engine.write(large, Durability.BUFFERED);
      engine.compact(KeyRange.closedOpen(new byte[0], new byte[] {-1}));
      log.wrote(HEADER_BYTES + large.sizeBytes() - Batch.HEADER_BYTES);
      for (int i = 0; i < 30; i++) {
        engine.write(small, Durability.SYNC);
        log.wrote(HEADER_BYTES + small.sizeBytes() - Batch.HEADER_BYTES);
        assertThat(log.endOffset()).isEqualTo(endOfRecords(newestLog()));
      }
    }
  }

  /** As when the compaction is noticed before the write that came before it. */
  @Test
  void aWriteIsNotMissedInALogThatWasFollowedBefore() throws IOException {
    Batch batch = batch(500, 1);
    try (Engine engine = openWithEmptyLog(64 << 20)) {
      CurrentLog log = new CurrentLog(store);
      engine.write(batch, Durability.BUFFERED);
      engine.compact(KeyRange.closedOpen(new byte[0], new byte[] {-1}));
      assertThat(log.follow()).isTrue();
      log.wrote(HEADER_BYTES + batch.sizeBytes() - Batch.HEADER_BYTES);
      assertThat(log.endOffset()).isZero();

      engine.write(batch, Durability.BUFFERED);
      log.wrote(HEADER_BYTES + batch.sizeBytes() - Batch.HEADER_BYTES);
      assertThat(log.endOffset()).isEqualTo(endOfRecords(newestLog()));
    }
  }

  @Test
  void aStoreThatWasMovedAwayStopsAtTheNextWrite() throws IOException {
    Path elsewhere = temporary.resolve("elsewhere");
    try (Engine engine = open(1 << 20)) {
      TestStore.put(engine, 1, 10);
      Files.move(store, elsewhere);
      assertRefused(Code.FAILED, "outcome is unknown", () -> TestStore.put(engine, 11, 11));
      assertRefused(Code.FAILED, "earlier write", () -> engine.get(new byte[1]));
      Files.move(elsewhere, store);
      assertRefused(Code.FAILED, "earlier write", () -> TestStore.put(engine, 12, 12));
    }

    try (Engine engine = open(1 << 20)) {
      assertThat(TestStore.has(engine, 10)).isTrue();
      assertThat(TestStore.has(engine, 12)).isFalse();
    }
  }

  private Path newestLog() throws IOException {
    SortedMap<Long, Path> logs = NumberedFiles.in(store, NumberedFiles.LOG);
    return logs.get(logs.lastKey());
  }

  /** The first write of an engine adds a record of its own, which these tests do not count. */
  private Engine openWithEmptyLog(long writeBufferBytes) {
    Engine engine = open(writeBufferBytes);
    TestStore.put(engine, 0, 0);
    engine.compact(KeyRange.closedOpen(new byte[0], new byte[] {-1}));
    return engine;
  }

  private Engine open(long writeBufferBytes) {
    return LevelDbEngine.open(store, TestStore.options().withWriteBufferBytes(writeBufferBytes))
        .engine();
  }

  /** Empty, or too large to be deferred: LevelDB writes it as it is. */
  private static Batch batch(int valueBytes, int puts) {
    Batch batch = new Batch();
    for (int i = 0; i < puts; i++) {
      batch.put(
          EngineProcess.key(valueBytes + i),
          new byte[valueBytes + (i == 0 ? DurableLog.MAX_DEFERRED_BYTES : 0)]);
    }
    return batch;
  }
}
