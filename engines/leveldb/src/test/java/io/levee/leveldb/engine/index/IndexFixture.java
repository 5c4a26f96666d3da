package io.levee.leveldb.engine.index;

import static io.levee.testkit.contract.ErrorCodes.assertCode;
import static io.levee.testkit.contract.StoreContractCase.eventually;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.EngineException.Code;
import io.levee.engine.IndexType;
import io.levee.engine.KeyRange;
import io.levee.engine.spi.DatabaseSettings;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.format.Manifest;
import io.levee.leveldb.engine.index.jni.IndexLibraries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Creates, opens, copies and damages a small index whose keys are numbers. */
public final class IndexFixture {

  /** Covers every key that {@link #key} returns. */
  public static final KeyRange ALL = KeyRange.closedOpen(new byte[0], new byte[] {-1});

  private static final byte[] VALUE = "x".repeat(100).getBytes(US_ASCII);

  private static final int LEVEL_0_COMPACTION_TRIGGER = 4;

  private IndexFixture() {}

  /** Opens the index in {@code args[0]} and writes to it until the process is killed. */
  public static void main(String[] args) throws IOException {
    try (Index index = open(Path.of(args[0]))) {
      for (int number = 0; number < Integer.MAX_VALUE; number++) {
        put(index, number, number);
        System.out.println("wrote " + number);
      }
    }
  }

  /** Creates an empty index. Closing it leaves no marker, as a kill does. */
  public static Index create(Path directory) throws IOException {
    return create(directory, IndexAssumptions.levelDb());
  }

  /** Creates an empty index of the type that a new store would get. */
  public static Index createDefault(Path directory) throws IOException {
    return create(
        directory, IndexLibraries.choose(Optional.empty(), directory, IndexAssumptions.LIBRARIES));
  }

  private static Index create(Path directory, IndexType type) throws IOException {
    Files.createDirectories(directory);
    return NativeIndex.open(
        type, directory, Epoch.raise(directory), settings(directory, 4 << 20), true);
  }

  /** Validates, prepares and opens an index. */
  public static Index open(Path directory) throws IOException {
    return open(directory, 4 << 20);
  }

  public static Index open(Path directory, long writeBufferBytes) throws IOException {
    IndexFiles files = IndexFiles.validateWithOptionalLog(directory);
    Epoch epoch = Epoch.raise(directory);
    files.prepare(epoch);
    return NativeIndex.open(
        files.type(), directory, epoch, settings(directory, writeBufferBytes), false);
  }

  /** Opens an index that was prepared in {@code epoch}. */
  public static Index openPrepared(Path directory, Epoch epoch) throws IOException {
    return NativeIndex.open(
        IndexAssumptions.levelDb(), directory, epoch, settings(directory, 4 << 20), false);
  }

  private static DatabaseSettings settings(Path directory, long writeBufferBytes) {
    return new DatabaseSettings(
        writeBufferBytes, 1 << 20, 100, 4096, true, directory.resolve("levee.native"));
  }

  /** Waits until {@link #isIdle}. The library's own threads cannot be stepped. */
  public static void awaitIdle(Path directory) {
    if (!isIdle(directory)) {
      eventually().alias("the index is idle").until(() -> isIdle(directory));
    }
  }

  /**
   * Returns whether the files of a small, open index show no flush or compaction, running or due.
   */
  public static boolean isIdle(Path directory) {
    try {
      // The logs first: a flush may make a compaction due before it deletes its log.
      SortedMap<Long, Path> logs = NumberedFiles.in(directory, NumberedFiles.LOG);
      if (logs.headMap(logs.lastKey()).values().stream()
          .anyMatch(log -> log.toFile().length() > 0)) {
        return false;
      }
      Manifest manifest = Manifest.read(directory);
      long newest = manifest.tables().isEmpty() ? 0 : manifest.tables().lastKey();
      long inLevel0 =
          manifest.tables().keySet().stream().filter(table -> manifest.level(table) == 0).count();
      return !manifest.isTorn()
          && inLevel0 < LEVEL_0_COMPACTION_TRIGGER
          && NumberedFiles.in(directory, NumberedFiles.TABLE).tailMap(newest + 1).isEmpty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The key with that number. */
  public static byte[] key(int number) {
    return String.format(Locale.ROOT, "%08d", number).getBytes(US_ASCII);
  }

  /** Writes each key from {@code first} to {@code last} in a batch of its own. */
  public static void put(Index index, int first, int last) {
    for (int number = first; number <= last; number++) {
      Batch batch = new Batch();
      batch.put(key(number), VALUE);
      index.write(batch);
    }
  }

  /** The numbers from 1 to {@code last}. */
  public static List<Integer> upTo(int last) {
    return IntStream.rangeClosed(1, last).boxed().toList();
  }

  /** The numbers of all keys in {@code index}. */
  public static List<Integer> keys(IndexReader index) {
    List<Integer> numbers = new ArrayList<>();
    try (IndexReader.Cursor cursor = index.cursor(ALL)) {
      for (cursor.seek(ALL.first()); cursor.key() != null; cursor.next()) {
        numbers.add(Integer.valueOf(new String(cursor.key(), US_ASCII)));
      }
    }
    return numbers;
  }

  /** The numbers of all keys that validation has found. */
  public static List<Integer> keys(IndexFiles files) throws IOException {
    try (IndexReader reader = files.openReader()) {
      return keys(reader);
    }
  }

  /** The file with the highest number among those that match {@code name}. */
  public static Path newest(Path directory, Pattern name) throws IOException {
    SortedMap<Long, Path> files = NumberedFiles.in(directory, name);
    return files.get(files.lastKey());
  }

  /** Copies the regular files of {@code directory} to the new directory {@code target}. */
  public static Path copy(Path directory, Path target) throws IOException {
    Files.createDirectory(target);
    for (Path file : regularFiles(directory)) {
      Files.copy(file, target.resolve(file.getFileName()));
    }
    return target;
  }

  /** The bytes of each regular file, by name. */
  public static Map<Path, ByteBuffer> contents(Path directory) throws IOException {
    Map<Path, ByteBuffer> contents = new TreeMap<>();
    for (Path file : regularFiles(directory)) {
      contents.put(file.getFileName(), ByteBuffer.wrap(Files.readAllBytes(file)));
    }
    return contents;
  }

  static List<Path> regularFiles(Path directory) throws IOException {
    return DurableFiles.list(directory).stream().filter(file -> Files.isRegularFile(file)).toList();
  }

  /** Asserts that {@code call} reports damage with {@code part} and changes no file. */
  public static void assertCorrupt(Path directory, String part, ThrowingCallable call)
      throws IOException {
    Map<Path, ByteBuffer> before = contents(directory);
    assertCode(Code.CORRUPT, call).hasMessageContaining(part);
    assertThat(contents(directory)).isEqualTo(before);
  }
}
