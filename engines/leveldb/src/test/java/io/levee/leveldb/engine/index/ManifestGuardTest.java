package io.levee.leveldb.engine.index;

import static io.levee.leveldb.engine.index.TestDatabase.ALL;
import static io.levee.leveldb.engine.index.TestDatabase.key;
import static io.levee.leveldb.engine.index.TestDatabase.puts;
import static io.levee.leveldb.engine.index.TestDatabase.value;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.engine.IndexType;
import io.levee.engine.spi.DatabaseSettings;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.format.Manifest;
import io.levee.leveldb.engine.index.jni.IndexLibraries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The {@code io-error} campaign injects the real error; here its log line stands in for it. */
final class ManifestGuardTest {

  private static final String STOPPED =
      "manifest could not be synced: IO error: Input/output error";

  @TempDir private Path directory;
  private TestDatabase database;
  private Path retained;

  @BeforeEach
  void createTable() throws IOException {
    database = new TestDatabase(directory, true);
    database.createTable(100);
    retained = directory.resolve(RetainedFiles.DIRECTORY);
  }

  @Test
  @Tag("slow")
  void replacedFilesAreReleasedWithoutAnotherWrite() throws IOException {
    try (NativeIndex index = database.open()) {
      for (int i = 0; i < 20; i++) {
        index.write(puts(0, 1_000)); // LevelDB flushes and compacts in the background
      }
      await()
          .during(Duration.ofMillis(500))
          .untilAsserted(() -> assertThat(indexFiles(retained)).isEqualTo(indexFiles(directory)));
    }
    assertThat(retained).doesNotExist();
    assertThat(IndexFiles.markClosed(directory)).isTrue();
  }

  @Test
  @Tag("slow")
  void replacedFilesAreReleasedEvenIfNewOnesCannotBeLinked() throws IOException {
    try (NativeIndex index = database.open()) {
      index.write(puts(100, 200));
      String replaced = logs(retained).get(0);
      for (int number = 1; number < 100; number++) {
        Path taken = retained.resolve(NumberedFiles.logName(number));
        if (!Files.exists(taken)) {
          Files.createFile(taken);
        }
      }
      index.compact(ALL);

      assertThat(directory.resolve(replaced)).doesNotExist();
      await().untilAsserted(() -> assertThat(retained.resolve(replaced)).doesNotExist());
    }
  }

  @Test
  void afterAFailedSyncWritesFailAndEveryShorterManifestOpensWhole(@TempDir Path copies)
      throws IOException {
    long syncedBytes;
    try (NativeIndex index = database.open()) {
      index.write(puts(100, 200));
      syncedBytes = Manifest.read(directory).bytes();
      logFailedSync();

      assertThatThrownBy(() -> index.write(puts(200, 300))).hasMessageContaining(STOPPED);
      assertThatThrownBy(() -> index.compact(ALL)).hasMessageContaining(STOPPED);
    }
    assertThat(IndexFiles.markClosed(directory)).isFalse();
    assertThat(indexFiles(directory)).doesNotContainAnyElementsOf(logs(retained).subList(0, 1));

    Manifest manifest = Manifest.read(directory);
    assertThat(manifest.bytes()).isGreaterThan(syncedBytes);
    byte[] written = Files.readAllBytes(manifest.file());
    for (int length = (int) syncedBytes; length <= manifest.bytes(); length += 20) {
      Path copy = copy(copies.resolve("cut-" + length));
      byte[] afterPowerCut = Arrays.copyOf(written, length);
      Files.write(copy.resolve(manifest.file().getFileName()), afterPowerCut);
      Files.write(
          copy.resolve(RetainedFiles.DIRECTORY).resolve(manifest.file().getFileName()),
          afterPowerCut);
      assertOpensWith(copy, 300);
    }
  }

  @Test
  void aManifestThatAnOpenFailedToSyncIsReplacedByThePreviousOne() throws IOException {
    try (NativeIndex index = database.open()) {
      index.write(puts(100, 200));
    }
    ManifestGuard guard = new ManifestGuard(Epoch.raise(directory));
    DatabaseSettings settings =
        new DatabaseSettings(64 << 10, 1 << 20, 100, 1024, true, IndexAssumptions.LIBRARIES);
    IndexLibraries.load(IndexType.LEVELDB, IndexAssumptions.LIBRARIES)
        .open(directory.toFile(), settings, false)
        .close();
    logFailedSync();

    assertThatThrownBy(guard::start).hasMessageContaining(STOPPED);
    guard.close();
    Files.write(Manifest.read(directory).file(), new byte[4096]);

    assertThat(IndexFiles.validateWithOptionalLog(directory).usesRetainedFiles()).isTrue();
    assertOpensWith(directory, 200);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void filesThatAnotherProgramDeletesArePutBack(boolean writesAgain) throws IOException {
    try (NativeIndex index = database.open()) {
      index.write(puts(100, 200));
      for (String name : indexFiles(directory)) {
        Files.delete(directory.resolve(name));
      }
      if (writesAgain) {
        index.write(puts(0, 1));
      }
    }

    assertThat(retained).doesNotExist();
    assertOpensWith(directory, 200);
  }

  private void logFailedSync() throws IOException {
    String line = "2026/01/01-00:00:00.000000 7f MANIFEST write: IO error: Input/output error\n";
    Files.writeString(directory.resolve("LOG"), "\n".repeat(10_000) + line, APPEND);
  }

  private static void assertOpensWith(Path store, int keys) throws IOException {
    IndexFiles files = IndexFiles.validateWithOptionalLog(store);
    try (IndexReader reader = files.openReader()) {
      assertHas(reader, keys);
    }
    files.prepare(Epoch.raise(store));
    try (NativeIndex index = new TestDatabase(store, true).open()) {
      assertHas(index, keys);
    }
  }

  private static void assertHas(IndexReader index, int keys) {
    for (int number = 0; number < keys; number++) {
      assertThat(index.get(key(number))).as("key %d", number).isEqualTo(value(number));
    }
  }

  private Path copy(Path target) throws IOException {
    Files.createDirectories(target.resolve(RetainedFiles.DIRECTORY));
    Files.copy(directory.resolve("CURRENT"), target.resolve("CURRENT"));
    for (Path from : List.of(directory, retained)) {
      for (String name : indexFiles(from)) {
        Files.copy(from.resolve(name), target.resolve(directory.relativize(from)).resolve(name));
      }
    }
    return target;
  }

  private static List<String> logs(Path directory) throws IOException {
    return NumberedFiles.in(directory, NumberedFiles.LOG).values().stream()
        .map(file -> file.getFileName().toString())
        .toList();
  }

  private static List<String> indexFiles(Path directory) throws IOException {
    return DurableFiles.list(directory).stream()
        .map(file -> file.getFileName().toString())
        .filter(name -> name.matches(".*\\.(log|sst)|MANIFEST-.*"))
        .toList();
  }
}
