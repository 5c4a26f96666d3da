package io.levee.leveldb.engine.index;

import static io.levee.leveldb.engine.index.TestDatabase.ALL;
import static io.levee.leveldb.engine.index.TestDatabase.key;
import static io.levee.leveldb.engine.index.TestDatabase.puts;
import static io.levee.leveldb.engine.index.TestDatabase.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.engine.Batch;
import io.levee.engine.EngineException;
import io.levee.engine.IndexType;
import io.levee.leveldb.engine.StoreFiles;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.index.IndexReader.Cursor;
import io.levee.leveldb.engine.index.format.Block;
import io.levee.leveldb.engine.index.format.TableFile;
import io.levee.leveldb.engine.index.format.TableRun.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What the store relies on in RocksDB's behaviour and files. */
final class RocksDbIndexTest {

  @TempDir private Path directory;

  private TestDatabase database() {
    return new TestDatabase(directory, false, IndexType.ROCKSDB);
  }

  @Test
  void aNewDatabaseIsRecognisedByItsManifestAndHasAnEmptyLog() throws IOException {
    database().open().close();

    assertThat(IndexFiles.validateWithOptionalLog(directory).type()).isEqualTo(IndexType.ROCKSDB);
    assertThat(database().logs()).allMatch(log -> log.end() == 0);
    assertThat(directory.resolve("IDENTITY")).doesNotExist();
  }

  @Test
  void aCursorReadsItsSnapshotAndRefusesUseAfterItsClose() throws IOException {
    try (Index index = database().open()) {
      index.write(puts(1, 2));
      Cursor cursor = index.cursor(ALL);
      index.write(puts(0, 3));
      cursor.seek(key(0));
      assertThat(cursor.key()).isEqualTo(key(1));
      cursor.next();
      assertThatIllegalStateException().isThrownBy(cursor::next);
      cursor.close();
      cursor.close();
      assertThatIllegalStateException().isThrownBy(() -> cursor.seek(key(0)));
    }
  }

  @Test
  void aDamagedBlockFailsItsReadsAndAfterACompactionAllWrites() throws IOException {
    Table table = database().createTable(1000);
    TestDatabase.flipBit(table.path(), 20);

    try (Index index = database().open();
        Cursor cursor = index.cursor(ALL)) {
      String unreadable = "CORRUPT: " + table.path() + " cannot be read";
      assertThatThrownBy(() -> index.get(key(0))).hasMessageStartingWith(unreadable);
      assertThatThrownBy(() -> cursor.seek(key(0))).hasMessageStartingWith(unreadable);
      index.write(puts(500, 501));

      String stopped = "CORRUPT: " + table.path() + " cannot be compacted";
      assertThatThrownBy(() -> index.compact(ALL)).hasMessageStartingWith(stopped);
      assertThatThrownBy(() -> index.write(puts(2000, 2001))).hasMessageStartingWith(stopped);
      assertThat(index.get(key(2000))).isNull();
      assertThat(index.get(key(999))).isEqualTo(value(999));
    }
  }

  /** Otherwise RocksDB would refuse the store after the opening has changed files. */
  @Test
  void damageAfterTheDataBlocksIsFoundByValidationOrIsHarmless() throws IOException {
    Table table = database().createTable(3);
    long start;
    try (TableFile file = new TableFile(table.path(), table.bytes())) {
      Block.Entries entries = file.index().entries();
      assertThat(entries.next()).isTrue();
      start = entries.handle().end();
    }

    for (long at = start; at < table.bytes(); at++) {
      StoreFiles.flip(table.path(), at);
      if (!isRefused()) {
        assertThat(table.bytes() - at).as("only the footer's padding").isBetween(13L, 50L);
      } else {
        StoreFiles.flip(table.path(), at);
      }
    }
    try (Index index = database().open()) {
      assertThat(index.get(key(2))).isEqualTo(value(2));
    }
    StoreFiles.truncate(table.path(), table.bytes() + 1);
    assertThat(isRefused()).isTrue();
  }

  private boolean isRefused() throws IOException {
    try {
      IndexFiles.validateWithOptionalLog(directory);
      return false;
    } catch (EngineException e) {
      assertThat(e.code()).isEqualTo(EngineException.Code.CORRUPT);
      return true;
    }
  }

  @Test
  void compactionDropsDeletedEntries() throws IOException {
    database().createTable(2000);
    try (Index index = database().open()) {
      long idle = index.progress();
      Batch deletes = new Batch();
      for (int i = 0; i < 2000; i++) {
        deletes.delete(key(i));
      }
      index.write(deletes);
      assertThat(index.approximateSizeBytes(ALL)).isGreaterThan(100_000);
      index.compact(ALL);

      assertThat(index.approximateSizeBytes(ALL)).isZero();
      assertThat(index.progress()).isNotEqualTo(idle);
    }
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void aFormerOwnerConfirmsNothingAndLeavesTheNewOwnersFilesAlone() throws IOException {
    Index former = database().open();
    former.write(puts(0, 100));
    Files.delete(directory.resolve("LOCK"));
    Epoch epoch = Epoch.raise(directory);
    IndexFiles.validateWithOptionalLog(directory).prepare(epoch);
    Files.delete(directory.resolve("LOG")); // diagnostics, which the former owner has open
    var before = IndexFixture.contents(directory);

    assertThatThrownBy(() -> former.write(puts(100, 200))).hasMessageStartingWith("TAKEN_OVER");
    assertThatThrownBy(() -> former.compact(ALL)).hasMessageStartingWith("TAKEN_OVER");
    former.close();
    assertThat(IndexFixture.contents(directory)).isEqualTo(before);
    try (Index next = database().open()) {
      assertThat(next.get(key(99))).isEqualTo(value(99));
      assertThat(next.get(key(100))).isNull();
    }
  }
}
