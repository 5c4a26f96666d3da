package io.levee.leveldb.engine.index;

import static io.levee.leveldb.engine.index.TestDatabase.ALL;
import static io.levee.leveldb.engine.index.TestDatabase.key;
import static io.levee.leveldb.engine.index.TestDatabase.puts;
import static io.levee.leveldb.engine.index.TestDatabase.value;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.engine.Batch;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.IndexType;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.index.IndexReader.Cursor;
import io.levee.leveldb.engine.index.format.Block;
import io.levee.leveldb.engine.index.format.ByteReader;
import io.levee.leveldb.engine.index.format.MaskedCrc;
import io.levee.leveldb.engine.index.format.TableCache;
import io.levee.leveldb.engine.index.format.TableFile;
import io.levee.leveldb.engine.index.format.TableRun.Table;
import io.levee.leveldb.engine.index.format.WalRun.Wal;
import io.levee.testkit.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReadOnlyIndexTest {

  private final long seed = Seeds.next();
  private final Random random = new Random(seed);
  private final NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void agreesWithLevelDbAndASortedMap(boolean snappy) {
    TestDatabase database = new TestDatabase(directory, snappy);
    assertThatCode(() -> compareHistories(database)).as("seed %d", seed).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void agreesWithRocksDbAndASortedMap(boolean snappy) {
    assertThatCode(() -> compareHistories(new TestDatabase(directory, snappy, IndexType.ROCKSDB)))
        .as("seed %d", seed)
        .doesNotThrowAnyException();
  }

  @Test
  void readsMoreTablesThanItKeepsOpen() throws IOException {
    TestDatabase database = new TestDatabase(directory, true);
    int tables = TableCache.MAX_OPEN_FILES + 3;
    try (NativeIndex index = database.open()) {
      for (int i = 0; i < tables; i++) {
        index.write(puts(50 * i, 50 * i + 50));
        index.compact(KeyRange.prefix(new byte[] {1})); // only flushes
      }
    }
    assertThat(database.tables()).hasSize(tables);

    try (ReadOnlyIndex index = database.openReadOnly()) {
      for (int i = 0; i < 50 * tables; i++) {
        int number = i % tables * 50 + i / tables;
        assertThat(index.get(key(number))).isEqualTo(value(number));
      }
      assertThat(count(index, ALL)).isEqualTo(50 * tables);
      long bytes = database.tables().stream().mapToLong(Table::bytes).sum();
      assertThat(index.approximateSizeBytes(ALL)).isEqualTo(bytes);
      assertThat(index.approximateSizeBytes(KeyRange.closedOpen(key(0), key(25 * tables))))
          .isBetween(bytes / 3, 2 * bytes / 3);
    }
  }

  @Test
  void aDamagedBlockFailsOnlyTheReadsThatNeedIt() throws IOException {
    TestDatabase database = new TestDatabase(directory, false);
    Table table = database.createTable(1000);
    TestDatabase.flipBit(table.path(), (int) table.bytes() / 2);

    try (ReadOnlyIndex index = database.openReadOnly();
        Cursor cursor = index.cursor(ALL)) {
      int first = 0;
      while (isReadable(index, first)) {
        first++;
      }
      int end = first;
      while (!isReadable(index, end)) {
        end++;
      }
      assertThat(end - first).isBetween(1, 20);
      assertThat(count(index, KeyRange.closed(key(0), key(first - 2)))).isEqualTo(first - 1);

      cursor.seek(key(first - 1));
      assertThat(cursor.value()).isEqualTo(value(first - 1));
      assertThatThrownBy(cursor::next)
          .hasMessageStartingWith("CORRUPT: " + table.path() + " cannot be read: Corruption: ")
          .hasMessageMatching(
              ".*block checksum mismatch at byte \\d+; run 'levee repair' or restore a backup");
      cursor.seek(key(end));
      assertThat(cursor.value()).isEqualTo(value(end));
    }
  }

  @Test
  void aMissingTableFailsOnlyTheReadsThatNeedIt() throws IOException {
    TestDatabase database = new TestDatabase(directory, true);
    Table table = database.createTable(10);
    Files.delete(table.path());

    try (ReadOnlyIndex index = ReadOnlyIndex.open(List.of(table), List.of())) {
      assertThat(index.get(key(10))).isNull();
      assertThat(count(index, KeyRange.closedOpen(new byte[0], key(0)))).isZero();
      assertThatThrownBy(() -> index.get(key(9)))
          .hasMessageStartingWith("CORRUPT: " + table.path());
    }
  }

  @Test
  void ignoresBatchesThatDoNotPrecedeTheEndOfTheLog() throws IOException {
    TestDatabase database = new TestDatabase(directory, true);
    try (NativeIndex index = database.open()) {
      index.write(puts(0, 10));
      index.write(puts(10, 500));
    }
    Wal log = database.logs().get(0);
    long firstEnd = 7 + ByteReader.littleEndian(Files.readAllBytes(log.path()), 4, 2);

    for (long end : new long[] {0, firstEnd - 1, firstEnd, firstEnd + 3, 32768, log.end() - 1}) {
      try (ReadOnlyIndex index = ReadOnlyIndex.open(List.of(), List.of(new Wal(log.path(), end)))) {
        assertThat(count(index, ALL)).as("end %d", end).isEqualTo(end < firstEnd ? 0 : 10);
      }
    }
  }

  @Test
  void readsValuesAtEveryAlignmentToALogBlock() throws IOException {
    TestDatabase database = new TestDatabase(directory, true);
    for (int slack = 0; slack < 45; slack++) {
      byte[] filler = new byte[32768 - 33 - slack];
      random.nextBytes(filler);
      Batch batch = new Batch();
      batch.put(key(slack), filler);
      try (NativeIndex index = database.open()) {
        index.write(batch);
        index.write(puts(100, 101));
      }
      try (ReadOnlyIndex index = ReadOnlyIndex.open(List.of(), database.logs())) {
        assertThat(index.get(key(slack))).isEqualTo(filler);
        assertThat(index.get(key(100))).isEqualTo(value(100));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void malformedBlocksWithValidChecksumsCauseOnlyCorrupt(boolean snappy) throws IOException {
    Table table = new TestDatabase(directory, snappy).createTable(40);
    byte[] original = Files.readAllBytes(table.path());
    ByteReader footer = new ByteReader(original, original.length - 48, original.length);
    TableFile.Handle.read(footer); // the metaindex
    TableFile.Handle indexBlock = TableFile.Handle.read(footer);
    TableFile.Handle dataBlock;
    try (TableFile file = new TableFile(table.path(), table.bytes())) {
      Block.Entries entries = file.index().entries();
      assertThat(entries.next()).isTrue();
      dataBlock = entries.handle();
    }

    for (int round = 0; round < Seeds.operations(1000); round++) {
      TableFile.Handle block = random.nextBoolean() ? indexBlock : dataBlock;
      int start = (int) block.offset();
      int length = (int) block.length() + 1;
      byte[] bytes = mutate(original, start, length);
      ByteBuffer.wrap(bytes)
          .order(ByteOrder.LITTLE_ENDIAN)
          .putInt(start + length, MaskedCrc.of(bytes, start, length));
      overwrite(table.path(), bytes);
      assertReadableOrCorrupt(List.of(table), List.of());
    }
  }

  @Test
  void malformedLogsCauseOnlyCorrupt() throws IOException {
    TestDatabase database = new TestDatabase(directory, true);
    try (NativeIndex index = database.open()) {
      index.write(puts(0, 2));
      index.write(puts(1, 4));
    }
    List<Wal> logs = database.logs();
    byte[] original = Files.readAllBytes(logs.get(0).path());

    for (int round = 0; round < Seeds.operations(1000); round++) {
      overwrite(logs.get(0).path(), mutate(original, 0, original.length));
      assertReadableOrCorrupt(List.of(), logs);
    }
  }

  private void compareHistories(TestDatabase database) throws IOException {
    for (int session = 0; session < 6; session++) {
      try (NativeIndex index = database.open()) {
        for (int i = 0; i < Seeds.operations(30); i++) {
          index.write(randomBatch());
          if (random.nextInt(25) == 0) {
            index.compact(randomRange());
          }
        }
        assertAgreesWithModel(index);
      }
      try (ReadOnlyIndex index = database.openReadOnly()) {
        assertAgreesWithModel(index);
      }
    }
  }

  private Batch randomBatch() {
    Batch batch = new Batch();
    for (int i = random.nextInt(100); i >= 0; i--) {
      byte[] key = randomKey();
      if (random.nextInt(3) == 0) {
        batch.delete(key);
        model.remove(key);
      } else {
        byte[] value = new byte[random.nextInt(random.nextInt(300) == 0 ? 200_000 : 150)];
        int period = 1 + random.nextInt(random.nextBoolean() ? 10 : 5000);
        for (int at = 0; at < value.length; at++) {
          value[at] = at < period ? (byte) random.nextInt() : value[at - period];
        }
        batch.put(key, value);
        model.put(key, value);
      }
    }
    return batch;
  }

  /** A small alphabet makes keys repeat and be prefixes of each other. */
  private byte[] randomKey() {
    byte[] alphabet = {0, 1, 'a', 'z', -128, -2};
    byte[] key = new byte[random.nextInt(random.nextInt(200) == 0 ? 300 : 6)];
    for (int i = 0; i < key.length; i++) {
      key[i] = alphabet[random.nextInt(alphabet.length)];
    }
    return key;
  }

  private KeyRange randomRange() {
    byte[] a = randomKey();
    byte[] b = randomKey();
    return Arrays.compareUnsigned(a, b) < 0 ? KeyRange.closed(a, b) : KeyRange.closed(b, a);
  }

  private void assertAgreesWithModel(IndexReader index) {
    for (int i = 0; i < 300; i++) {
      byte[] key = randomKey();
      assertThat(index.get(key)).isEqualTo(model.get(key));
    }
    for (int i = 0; i < 5; i++) {
      KeyRange range = i == 0 ? ALL : randomRange();
      try (Cursor cursor = index.cursor(range)) {
        for (byte[] from : List.of(randomKey(), range.first(), randomKey())) {
          if (range.contains(from)) {
            assertScan(cursor, from, range.end());
          }
        }
      }
    }
  }

  private void assertScan(Cursor cursor, byte[] from, byte[] end) {
    cursor.seek(from);
    for (Map.Entry<byte[], byte[]> entry : model.subMap(from, end).entrySet()) {
      assertThat(cursor.key()).isEqualTo(entry.getKey());
      assertThat(cursor.value()).isEqualTo(entry.getValue());
      cursor.next();
    }
    assertThat(cursor.key()).isNull();
  }

  private byte[] mutate(byte[] original, int start, int length) {
    byte[] bytes = original.clone();
    for (int i = random.nextInt(3); i >= 0; i--) {
      int at = start + random.nextInt(length);
      int run = Math.min(1 + random.nextInt(10), start + length - at);
      Arrays.fill(bytes, at, at + run, (byte) (random.nextBoolean() ? -1 : random.nextInt()));
    }
    return bytes;
  }

  private void assertReadableOrCorrupt(List<Table> tables, List<Wal> logs) {
    assertThatCode(
            () -> {
              try (ReadOnlyIndex index = ReadOnlyIndex.open(tables, logs)) {
                index.get(key(random.nextInt(40)));
                count(index, ALL);
              } catch (EngineException e) {
                assertThat(e.code()).isEqualTo(Code.CORRUPT);
              }
            })
        .as("seed %d", seed)
        .doesNotThrowAnyException();
  }

  /** Truncating first would make ext4 flush the file. */
  private static void overwrite(Path file, byte[] bytes) throws IOException {
    Files.write(file, bytes, WRITE);
  }

  private static boolean isReadable(IndexReader index, int number) {
    try {
      assertThat(index.get(key(number))).isEqualTo(value(number));
      return true;
    } catch (EngineException e) {
      assertThat(e.code()).isEqualTo(Code.CORRUPT);
      return false;
    }
  }

  private static int count(IndexReader index, KeyRange range) {
    int count = 0;
    try (Cursor cursor = index.cursor(range)) {
      for (cursor.seek(range.first()); cursor.key() != null; cursor.next()) {
        assertThat(cursor.value()).isNotNull();
        count++;
      }
    }
    return count;
  }
}
