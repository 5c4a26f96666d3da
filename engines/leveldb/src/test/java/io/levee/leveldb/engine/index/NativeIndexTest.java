package io.levee.leveldb.engine.index;

import static io.levee.leveldb.engine.index.TestDatabase.ALL;
import static io.levee.leveldb.engine.index.TestDatabase.key;
import static io.levee.leveldb.engine.index.TestDatabase.puts;
import static io.levee.leveldb.engine.index.TestDatabase.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.engine.IndexType;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.index.IndexReader.Cursor;
import io.levee.leveldb.engine.index.format.Manifest;
import io.levee.leveldb.engine.index.format.TableRun.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class NativeIndexTest {

  private static final String OUTSIDE_BMP = "data-" + Character.toString(0x20BB7);

  @TempDir private Path directory;

  @Test
  void aCursorReadsTheSnapshotOfItsCreation() throws IOException {
    try (NativeIndex index = new TestDatabase(directory, true).open()) {
      index.write(puts(1, 2));
      try (Cursor cursor = index.cursor(ALL)) {
        index.write(puts(0, 3));
        cursor.seek(key(0));
        assertThat(cursor.key()).isEqualTo(key(1));
        cursor.next();
        assertThat(cursor.key()).isNull();
        assertThatIllegalStateException().isThrownBy(cursor::next);
        assertThatIllegalStateException().isThrownBy(cursor::value);
      }
    }
  }

  @Test
  void aDamagedTableFailsItsReadsAndAfterACompactionAllWrites() throws IOException {
    TestDatabase database = new TestDatabase(directory, false);
    Table table = database.createTable(1000);
    TestDatabase.flipBit(table.path(), 20);

    try (NativeIndex index = database.open()) {
      assertThatThrownBy(() -> index.get(key(0)))
          .hasMessage(
              "CORRUPT: %s cannot be read: Corruption: block checksum mismatch; run 'levee repair' or restore a backup",
              table.path());
      index.write(puts(500, 501));
      index.compact(ALL);

      assertThatThrownBy(() -> index.write(puts(2000, 2001)))
          .hasMessageStartingWith("CORRUPT: " + table.path() + " cannot be compacted");
      assertThat(index.get(key(2000))).isNull();
      assertThat(index.get(key(999))).isEqualTo(value(999));
    }
  }

  @Test
  void aTableThatCannotBeOpenedNowIsNotReportedAsDamage() throws IOException {
    Path table = Files.createFile(directory.resolve("000005.sst"));
    String error = "IO error: " + table + ": ";

    assertThat(NativeIndex.isForNow(error + "Too many open files", directory)).isTrue();
    assertThat(NativeIndex.isForNow(error + "Zu viele offene Dateien", directory)).isTrue();
    assertThat(NativeIndex.isForNow(error + "Invalid argument", directory)).isFalse();
    assertThat(NativeIndex.isForNow("Corruption: block checksum mismatch", directory)).isFalse();
    Files.delete(table);
    assertThat(NativeIndex.isForNow(error + "No such file or directory", directory)).isFalse();
  }

  @Test
  void progressCountsNewTablesButNotCopiesOfOne(@TempDir Path other) throws IOException {
    Path output = new TestDatabase(other, true).createTable(20).path();
    try (NativeIndex index = new TestDatabase(directory, true).open()) {
      long idle = index.progress();
      index.write(puts(0, 10));
      assertThat(index.progress()).isEqualTo(idle);
      index.compact(ALL);
      long flushed = index.progress();
      assertThat(flushed).isNotEqualTo(idle);

      Files.write(directory.resolve("000100.sst"), new byte[1000]);
      assertThat(index.progress()).isEqualTo(flushed);
      Files.copy(output, directory.resolve("000101.sst"));
      long advanced = index.progress();
      assertThat(advanced).isNotEqualTo(flushed);
      Files.copy(output, directory.resolve("000102.sst"));
      assertThat(index.progress()).isEqualTo(advanced);
    }
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void abandonDeletesTheLockFileButNotThatOfALaterEpoch() throws IOException {
    TestDatabase database = new TestDatabase(directory, true);
    try (NativeIndex stuck = database.open()) {
      stuck.abandon();
      assertThat(directory.resolve("LOCK")).doesNotExist();
      try (NativeIndex next = database.open()) {
        stuck.abandon();
        assertThat(directory.resolve("LOCK")).exists();
        assertThatThrownBy(() -> stuck.write(puts(0, 1))).hasMessageStartingWith("TAKEN_OVER");
        next.write(puts(0, 1));
      }
    }
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void worksInADirectoryOutsideTheBmp() throws IOException {
    TestDatabase database = new TestDatabase(directoryOutsideBmp(), true);
    database.createTable(10);
    try (NativeIndex index = database.open()) {
      assertThat(index.get(key(3))).isEqualTo(value(3));
    }

    Files.delete(Manifest.read(database.directory()).file());
    assertThatThrownBy(database::open).hasMessageContaining(OUTSIDE_BMP + "/MANIFEST-");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void anAliasIsADescriptorAndIsFencedByTheNextEpoch() throws IOException {
    Path store = directoryOutsideBmp();
    EpochSymlink names = EpochSymlink.of(Epoch.raise(store));
    Path fencedPath = names.file(IndexType.LEVELDB).toPath();
    assertThat(fencedPath.toString()).startsWith("/proc/self/fd/");
    assertThat(Files.isSameFile(fencedPath, store)).isTrue();

    Epoch.raise(store);
    assertThat(Files.exists(fencedPath)).isFalse();
    EpochSymlink.redirectFormerLinks(store);
    assertThat(Files.isSameFile(fencedPath, store.resolve("levee.former.1"))).isTrue();
    names.release();
  }

  private Path directoryOutsideBmp() throws IOException {
    assumeTrue("UTF-8".equals(System.getProperty("sun.jnu.encoding")), "needs a UTF-8 locale");
    return Files.createDirectory(directory.resolve(OUTSIDE_BMP));
  }
}
