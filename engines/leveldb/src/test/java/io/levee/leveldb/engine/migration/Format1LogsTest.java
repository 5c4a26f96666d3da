package io.levee.leveldb.engine.migration;

import static io.levee.leveldb.engine.StoreFiles.flip;
import static io.levee.leveldb.engine.StoreFiles.truncate;
import static io.levee.leveldb.engine.index.IndexFixture.assertCorrupt;
import static io.levee.leveldb.engine.index.IndexFixture.contents;
import static io.levee.leveldb.engine.index.IndexFixture.keys;
import static io.levee.leveldb.engine.index.IndexFixture.upTo;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.CrashPoints;
import io.levee.leveldb.engine.index.Index;
import io.levee.leveldb.engine.index.IndexFiles;
import io.levee.leveldb.engine.index.IndexFixture;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A crash is migrated without a warning; a damaged mirror is never silent and costs no log. */
final class Format1LogsTest {

  private static final boolean SYNC = true;
  private static final boolean BUFFERED = false;

  @TempDir private Path store;
  @TempDir private Path scratch;
  private Format1Writer writer;

  @BeforeEach
  void createAStore() throws IOException {
    writer = new Format1Writer(store);
  }

  @Test
  void deferredWritesComeFromTheMirror() throws IOException {
    writer.direct(5, SYNC).rotate().deferred(20, SYNC).save();

    assertThat(migrate(25)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10})
  void aKillBetweenLogAndMirrorIsNoDamage(int writes) throws IOException {
    writer.direct(writes, SYNC).save(writes - 1);

    assertThat(migrate(writes)).isEmpty();
  }

  @Test
  void aKillAfterAReaderHandedOverTheWriteInProgressIsNoDamage() throws IOException {
    writer.deferred(10, SYNC).handOver().save(9);

    assertThat(migrate(10)).isEmpty();
  }

  @Test
  void aKillBeforeTheNextMirrorWasCreatedIsNoDamage() throws IOException {
    writer.direct(5, SYNC).rotate().direct(1, SYNC).save();
    Files.delete(writer.mirror());

    assertThat(migrate(6)).isEmpty();
  }

  @Test
  void aWriteToANewLogIsDroppedIfAPowerCutTookEarlierOnes() throws IOException {
    Path log = writer.log();
    Path mirror = writer.mirror();
    writer.direct(1, SYNC).direct(4, BUFFERED).rotate().direct(1, SYNC).save();
    Files.delete(writer.mirror());
    truncate(log, 0);
    truncate(mirror, 1500);

    assertThat(migrate(1)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 10})
  void aPowerCutThatTookUnsyncedWritesFromTheMirrorIsNoDamage(int synced) throws IOException {
    writer.deferred(synced, SYNC).deferred(100, BUFFERED).handOver();
    for (int kept = synced; kept < synced + 100; kept += 7) {
      writer.save(kept);
      assertThat(Format1Logs.validate(store).warnings()).as("%d kept", kept).isEmpty();
    }
    writer.direct(5, BUFFERED).save(synced);

    assertThat(migrate(synced + 105)).isEmpty();
  }

  @Test
  void aPowerCutMayLeaveHolesInBothFiles() throws IOException {
    writer.direct(10, SYNC).direct(10, BUFFERED).save();
    flip(writer.log(), 3000);
    flip(writer.mirror(), 13_000);

    assertThat(Format1Logs.validate(store).files().droppedTailBytes()).isPositive();
    assertThat(migrate(12)).isEmpty();
  }

  @Test
  void aMissingLogIsRestoredFromItsMirror() throws IOException {
    writer.direct(5, SYNC).save();
    Files.delete(writer.log());

    assertThat(migrate(5)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 500, 50_000, 150_000})
  void aTruncatedMirrorIsReplacedByItsLog(int bytes) throws IOException {
    writer.deferred(100, SYNC).handOver().deferred(100, SYNC).handOver().deferred(5, SYNC).save();
    truncate(writer.mirror(), bytes);

    assertWarnsOf(writer.mirror(), migrate(200));
  }

  @Test
  void anEmptiedMirrorIsNoticedBesideASingleBatch() throws IOException {
    writer.direct(1, SYNC).deferred(5, SYNC).save(0);

    assertWarnsOf(writer.mirror(), migrate(1));
  }

  @Test
  void aMirrorWithAZeroedTailIsReplacedByItsLog() throws IOException {
    writer.deferred(200, SYNC).handOver().save(50);

    assertWarnsOf(writer.mirror(), migrate(200));
  }

  @Test
  void marksInAMergedBatchShowThatTheMirrorHadMore() throws IOException {
    writer.deferred(3, BUFFERED).deferred(3, SYNC).deferred(3, BUFFERED).handOver().save(2);

    assertWarnsOf(writer.mirror(), migrate(9));
  }

  @Test
  void aDamagedMirrorIsReplacedByALogThatHasEverything() throws IOException {
    Path mirror = writer.mirror();
    writer.deferred(20, SYNC).rotate().deferred(5, SYNC).save();
    flip(mirror, 5000);

    assertWarnsOf(mirror, migrate(25));
  }

  @Test
  void aDamagedMirrorWithTheOnlyCopyOfLaterCommitsIsRefused() throws IOException {
    writer.direct(20, SYNC).deferred(5, SYNC).save();
    flip(writer.mirror(), 5000);

    assertCorrupt(store, writer.mirror() + " is damaged", () -> Format1Logs.validate(store));
    assertCorrupt(
        store, "does not hold all of the later commits", () -> Format1Logs.validate(store));
    Files.delete(writer.mirror());
    assertThat(Format1Logs.validate(store).mirrorMissing()).isTrue();
    migrate(20);
  }

  @Test
  void aTruncatedMirrorBesideADamagedLogIsRefused() throws IOException {
    writer.direct(20, SYNC).save(10);
    flip(writer.log(), 5000);

    assertCorrupt(store, writer.mirror() + " is damaged", () -> Format1Logs.validate(store));
  }

  @Test
  void anUnreadableMirrorIsRefused() throws IOException {
    writer.direct(5, SYNC).save();
    Files.delete(writer.mirror());
    Files.createDirectory(writer.mirror());

    assertThatThrownBy(() -> Format1Logs.validate(store))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(writer.mirror() + " cannot be read");
  }

  @Test
  void aLogWhoseMirrorWasLostIsKept() throws IOException {
    writer.direct(5, SYNC).rotate().deferred(20, SYNC).handOver().deferred(5, SYNC).save();
    Files.delete(writer.mirror());

    assertWarnsOf(writer.log(), migrate(25));
  }

  @Test
  void aClosedStoreIgnoresALeftoverMirror() throws IOException {
    writer.direct(5, SYNC).save(2);
    IndexFiles.markClosed(store);

    assertThat(Format1Logs.validate(store).mirrorMissing()).isFalse();
    assertEveryCrashPointHas(5);
  }

  @Test
  void anInterruptedMigrationLosesNothing() throws IOException {
    writer.deferred(5, SYNC).rotate();
    Path powerCutLog = writer.log();
    writer.direct(5, SYNC).rotate().deferred(5, SYNC).save();
    truncate(powerCutLog, 1500);

    assertEveryCrashPointHas(15);
  }

  @Test
  void anInterruptedMigrationKeepsALogThatIsBetterThanItsMirror() throws IOException {
    writer.direct(5, SYNC).rotate().direct(10, SYNC).save(2);
    Format1Logs logs = Format1Logs.validate(store);

    for (Path point : CrashPoints.of(store, scratch, path -> logs.prepare(Epoch.raise(path)))) {
      Format1Logs again = Format1Logs.validate(point);
      assertThat(keys(again.files())).isEqualTo(upTo(15));
      assertThat(again.mirrorMissing() || !again.warnings().isEmpty()).isTrue();
    }
  }

  private void assertEveryCrashPointHas(int last) throws IOException {
    Format1Logs logs = Format1Logs.validate(store);
    List<Path> points = CrashPoints.of(store, scratch, path -> logs.prepare(Epoch.raise(path)));

    assertThat(points).hasSizeGreaterThan(2);
    for (Path point : points) {
      Format1Logs again = Format1Logs.validate(point);
      assertThat(again.warnings()).isEmpty();
      assertThat(keys(again.files())).as("%s", point).isEqualTo(upTo(last));
      if (!again.files().wasClosed()) {
        recoverAsFormat1Did(point);
      }
      assertThat(keys(IndexFiles.validate(point))).as("%s", point).isEqualTo(upTo(last));
    }
  }

  private static void recoverAsFormat1Did(Path directory) throws IOException {
    SortedMap<Long, Path> mirrors = NumberedFiles.in(directory, NumberedFiles.MIRROR);
    for (Map.Entry<Long, Path> log : NumberedFiles.in(directory, NumberedFiles.LOG).entrySet()) {
      if (mirrors.containsKey(log.getKey())) {
        Files.move(mirrors.get(log.getKey()), log.getValue(), REPLACE_EXISTING);
      } else if (!mirrors.isEmpty() && log.getKey() > mirrors.lastKey()) {
        truncate(log.getValue(), 0);
      }
    }
  }

  /** Checks that the reader and LevelDB both find the keys up to {@code last}; returns warnings. */
  private List<String> migrate(int last) throws IOException {
    Map<Path, ByteBuffer> before = contents(store);
    Format1Logs logs = Format1Logs.validate(store);
    assertThat(keys(logs.files())).isEqualTo(upTo(last));
    assertThat(contents(store)).isEqualTo(before);

    Epoch epoch = Epoch.raise(store);
    logs.prepare(epoch);
    assertThat(NumberedFiles.in(store, NumberedFiles.MIRROR)).isEmpty();
    try (Index index = IndexFixture.openPrepared(store, epoch)) {
      assertThat(keys(index)).isEqualTo(upTo(last));
    }
    return logs.warnings();
  }

  private static void assertWarnsOf(Path file, List<String> warnings) {
    assertThat(warnings).hasSize(1);
    assertThat(warnings.get(0)).contains(file.toString(), "confirmed commits may be missing");
  }
}
