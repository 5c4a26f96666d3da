package io.levee.leveldb.engine.index.format;

import static io.levee.leveldb.engine.StoreFiles.truncate;
import static io.levee.leveldb.engine.index.IndexFixture.assertCorrupt;
import static io.levee.leveldb.engine.index.IndexFixture.key;
import static io.levee.leveldb.engine.index.IndexFixture.keys;
import static io.levee.leveldb.engine.index.IndexFixture.open;
import static io.levee.leveldb.engine.index.IndexFixture.put;
import static io.levee.leveldb.engine.index.IndexFixture.upTo;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.engine.Batch;
import io.levee.engine.EngineException;
import io.levee.leveldb.engine.StoreFiles;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.CrashPoints;
import io.levee.leveldb.engine.index.Index;
import io.levee.leveldb.engine.index.IndexFiles;
import io.levee.leveldb.engine.index.IndexFixture;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Damage of every kind to files as a kill leaves them, without a {@code CloseMarker}: it is named,
 * or it is a torn tail that is reported; it is never silent.
 */
final class WalScanTest {

  private static final int RECORDS = 20;

  @TempDir private Path store;
  private Path log;

  @BeforeEach
  void writeAStore() throws IOException {
    try (Index index = IndexFixture.create(store)) {
      put(index, 1, 30);
    }
    try (Index index = open(store)) {
      put(index, 31, 30 + RECORDS);
    }
    log = newest(NumberedFiles.LOG);
  }

  @Test
  void aStoreThatWasClosedIsWhole() throws IOException {
    assertThat(IndexFiles.markClosed(store)).isTrue();

    assertThat(scan().wasClosed()).isTrue();
    assertThat(scan().droppedTailBytes()).isZero();
    assertThat(scan().missingOperations()).isZero();
  }

  /** Too few for the head of a record, just enough, and more. */
  @ParameterizedTest
  @ValueSource(ints = {1, 6, 7, 8, 5_000})
  void aLogMayEndInAnyNumberOfZeros(int zeros) throws IOException {
    WalReader.End end = WalReader.read(log, 1, (offset, head, gap) -> {});
    byte[] bytes = Files.readAllBytes(log);
    int records = end.gap() == WalReader.NONE ? bytes.length : (int) end.gap();
    Files.write(log, Arrays.copyOf(Arrays.copyOf(bytes, records), records + zeros));

    assertThat(reopenExpecting(30 + RECORDS).droppedTailBytes()).isZero();
  }

  @Test
  void zerosThatAreReservedForTheNextRecordsAreNoDamage() throws IOException {
    truncate(log, 1 << 20);

    assertThat(reopenExpecting(30 + RECORDS).droppedTailBytes()).isZero();
  }

  @Test
  void aTornTailIsLeftOutAndItsBytesAreReported() throws IOException {
    truncate(log, Files.size(log) - 10);

    assertThat(reopenExpecting(30 + RECORDS - 1).droppedTailBytes()).isBetween(100L, 200L);
  }

  @Test
  void aRecordThatWasHalfWrittenIntoReservedZerosIsATornTail() throws IOException {
    byte[] bytes = Files.readAllBytes(log);
    Files.write(log, Arrays.copyOf(Arrays.copyOf(bytes, bytes.length - 10), 1 << 20));

    assertThat(reopenExpecting(30 + RECORDS - 1).droppedTailBytes()).isPositive();
  }

  @Test
  @Tag("slow")
  void everyBitThatFlipsInALogIsSeen() throws IOException {
    byte[] bytes = Files.readAllBytes(log);
    int lastRecord = bytes.length - bytes.length / RECORDS;
    for (int at = 0; at < bytes.length; at++) {
      StoreFiles.flip(log, at);
      if (at < lastRecord) {
        assertThatThrownBy(this::scan).hasMessageContaining("CORRUPT: " + log + " is damaged at ");
      } else {
        assertThat(scan().droppedTailBytes()).isPositive();
      }
      StoreFiles.flip(log, at);
    }
  }

  @Test
  @Tag("slow")
  void whereverALogIsCutItsTailIsTornAndNothingElse() throws IOException {
    byte[] bytes = Files.readAllBytes(log);
    int record = bytes.length / RECORDS;
    for (int length = bytes.length - 1; length >= 0; length--) {
      truncate(log, length);
      boolean between = length % record == 0;
      assertThat(scan().droppedTailBytes()).isBetween(between ? 0L : 1L, (long) length % record);
    }
  }

  @Test
  void zerosInTheMiddleOfALogAreDamage() throws IOException {
    byte[] bytes = Files.readAllBytes(log);
    Arrays.fill(bytes, 1000, 1400, (byte) 0);
    Files.write(log, bytes);

    assertRefused("holds a later batch at byte");
    assertThat(log).hasBinaryContent(bytes);
  }

  @Test
  void aBatchOverManyBlocksThatWasHalfWrittenIsATornTail() throws IOException {
    try (Index index = open(store)) {
      put(index, 100, 101);
      Batch batch = new Batch();
      batch.put(key(102), new byte[200_000]);
      batch.put(key(103), new byte[100_000]);
      index.write(batch);
    }
    Path newest = newest(NumberedFiles.LOG);
    byte[] bytes = Files.readAllBytes(newest);
    Arrays.fill(bytes, 40_000, 44_096, (byte) 1); // a page of its middle never reached the disk
    Files.write(newest, bytes);

    assertThat(reopenExpecting(101).droppedTailBytes()).isGreaterThan(250_000);
  }

  @Test
  void aLogThatIsStoredAsAValueIsNotTakenForOne() throws IOException {
    assertIsAValue(Files.readAllBytes(log));
  }

  @Test
  void norIsTheLogOfAnotherStoreThatHasGoneThroughMore() throws IOException {
    Path other = store.resolve("other");
    ByteBuffer batch = ByteBuffer.allocate(100).order(ByteOrder.LITTLE_ENDIAN);
    Arrays.fill(batch.array(), (byte) 1); // zeros at the end would count as space that is reserved
    batch.putLong(1_000_000).putInt(1);
    WalWriter.write(other, List.of(batch.array()));
    byte[] later = Files.readAllBytes(other);
    Files.delete(other);
    assertIsAValue(later);
  }

  private void assertIsAValue(byte[] older) throws IOException {
    try (Index index = open(store)) {
      put(index, 100, 101);
      Batch batch = new Batch();
      batch.put(key(102), older);
      index.write(batch);
    }
    Path newest = newest(NumberedFiles.LOG);
    truncate(newest, Files.size(newest) - 10);

    assertThat(reopenExpecting(101).droppedTailBytes()).isGreaterThan(older.length - 10L);
  }

  @Test
  void aBatchThatIsMissingBetweenTwoOthersIsDamage() throws IOException {
    byte[] bytes = Files.readAllBytes(log);
    int record = bytes.length / RECORDS;
    byte[] shortened = Arrays.copyOf(bytes, bytes.length - record);
    System.arraycopy(bytes, 11 * record, shortened, 10 * record, shortened.length - 10 * record);
    Files.write(log, shortened);

    assertRefused("the one before was 40");
  }

  @Test
  void aDeletedLogIsDamage() throws IOException {
    Files.delete(log);

    assertRefused(log + " belongs to the store and is missing");
    assertRefused(log.toString());
  }

  @Test
  void anOpenNeedsRoomForTheLogAndForTheTablesThatAreMergedFirst() throws IOException {
    long tables = Files.size(newest(NumberedFiles.TABLE));

    assertThat(scan().openBytes())
        .isGreaterThanOrEqualTo(
            Files.size(log) + Files.size(newest(NumberedFiles.MANIFEST)) + tables);
  }

  private static byte[] edit(int... bytes) {
    byte[] edit = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      edit[i] = (byte) bytes[i];
    }
    return edit;
  }

  private List<byte[]> edits() throws IOException {
    List<byte[]> edits = new ArrayList<>();
    WalReader.read(
        newest(NumberedFiles.MANIFEST),
        Integer.MAX_VALUE,
        (offset, edit, gap) -> edits.add(edit.clone()));
    return edits;
  }

  /** The edit that adds the one table there is, under another number. */
  private byte[] flushOfAnotherTable(byte[] flush, int number) throws IOException {
    long table = NumberedFiles.in(store, NumberedFiles.TABLE).lastKey();
    byte[] other = flush.clone();
    for (int i = 0; i < other.length - 2; i++) {
      if (other[i] == 7 && other[i + 1] == 0 && other[i + 2] == table) {
        other[i + 2] = (byte) number;
        return other;
      }
    }
    throw new AssertionError("the edit adds no table " + table);
  }

  @Test
  void aLogThatIsWrittenAnewIsReadAsItWasWhereverItsRecordsEnd() throws IOException {
    Path file = store.resolve("log");
    for (int left = 0; left < 20; left++) {
      int first = (32 << 10) - 7 - left;
      WalWriter.write(file, List.of(new byte[first], new byte[100], new byte[9]));
      List<Integer> read = new ArrayList<>();
      WalReader.End end =
          WalReader.read(file, Integer.MAX_VALUE, (offset, record, gap) -> read.add(record.length));
      assertThat(end.gap()).as("with %d bytes left in a block", left).isEqualTo(WalReader.NONE);
      assertThat(read).containsExactly(first, 100, 9);
    }
    Files.delete(file);
  }

  /** As when the process had no file left to open at that moment. */
  @Test
  void aTableThatWasWrittenTwiceIsNotMissed() throws IOException {
    List<byte[]> edits = edits();
    int last = edits.size() - 1;
    edits.add(last, flushOfAnotherTable(edits.get(last), 77));
    WalWriter.write(newest(NumberedFiles.MANIFEST), edits);

    reopenExpecting(30 + RECORDS);
  }

  @Test
  void aMergeThatLevelDbTookForUnwrittenIsLeftOut() throws IOException {
    List<byte[]> edits = edits();
    byte[] flush = flushOfAnotherTable(edits.getLast(), 78);
    int table = Math.toIntExact(NumberedFiles.in(store, NumberedFiles.TABLE).lastKey());
    ByteArrayOutputStream merge = new ByteArrayOutputStream();
    merge.write(edit(6, 0, table));
    merge.write(flush);
    edits.add(merge.toByteArray());
    WalWriter.write(newest(NumberedFiles.MANIFEST), edits);

    reopenExpecting(30 + RECORDS);
  }

  @Test
  void aDeletedTableIsDamage() throws IOException {
    Path table = newest(NumberedFiles.TABLE);
    Files.delete(table);

    assertRefused(table + " belongs to the store");
  }

  @Test
  void aTableThatWasCutIsDamage() throws IOException {
    Path table = newest(NumberedFiles.TABLE);
    truncate(table, Files.size(table) - 1);

    assertRefused(table + " has ");
  }

  /** A table is cut to its length after it was forced, and a power cut can undo the cut. */
  @Test
  void zerosBehindATableAreNoDamage() throws IOException {
    Path table = newest(NumberedFiles.TABLE);
    truncate(table, Files.size(table) + (64 << 10));

    assertThat(reopenExpecting(30 + RECORDS).droppedTailBytes()).isZero();
  }

  @Test
  void everyBitThatFlipsInAManifestIsSeen() throws IOException {
    Path manifest = newest(NumberedFiles.MANIFEST);
    byte[] bytes = Files.readAllBytes(manifest);
    for (int at = 0; at < bytes.length; at++) {
      byte[] flipped = bytes.clone();
      flipped[at] ^= (byte) (1 << at % 8);
      Files.write(manifest, flipped);
      assertRefused(manifest + " is damaged at byte ");
    }
  }

  @Test
  void aTornLastManifestEditIsLeftOut() throws IOException {
    Path manifest = newest(NumberedFiles.MANIFEST);
    List<byte[]> edits = edits();
    edits.add(flushOfAnotherTable(edits.getLast(), 77));
    WalWriter.write(manifest, edits);
    truncate(manifest, Files.size(manifest) - 5);

    reopenExpecting(30 + RECORDS);
  }

  @Test
  void aTornManifestEditThatHadTakenEffectIsDamage() throws IOException {
    try (Index index = open(store)) {
      put(index, 100, 101);
      index.compact(IndexFixture.ALL);
    }
    Path manifest = newest(NumberedFiles.MANIFEST);
    truncate(manifest, Files.size(manifest) - 5);

    assertRefused("so it lists files that were replaced since");
  }

  @Test
  void aTableWithADamagedIndexBlockIsRefused() throws IOException {
    Path table = newest(NumberedFiles.TABLE);
    StoreFiles.flip(table, Files.size(table) - 55); // before the footer and the block trailer

    assertRefused(table.toString());
  }

  @Test
  void whatAFormerOwnerWritesAfterValidationIsNotSeen(@TempDir Path former) throws IOException {
    Path manifest = newest(NumberedFiles.MANIFEST);
    byte[] whole = Files.readAllBytes(log);
    truncate(log, whole.length / 2);
    Path formerLog = Files.createLink(former.resolve("log"), log);
    Path formerManifest = Files.createLink(former.resolve("manifest"), manifest);
    IndexFiles files = scan();

    Files.write(formerLog, whole);
    Path newerLog = Files.write(store.resolve("000090.log"), whole);
    Path unnamedTable = Files.write(store.resolve("000091.sst"), new byte[10]);
    assertThat(keys(files)).isEqualTo(upTo(30 + RECORDS / 2));
    Epoch epoch = Epoch.raise(store);
    files.prepare(epoch);
    Files.write(formerLog, whole);
    Files.write(formerManifest, whole);

    assertThat(newerLog).doesNotExist();
    assertThat(unnamedTable).doesNotExist();
    try (Index index = IndexFixture.openPrepared(store, epoch)) {
      assertThat(keys(index)).isEqualTo(upTo(30 + RECORDS / 2));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anInterruptedPrepareLeavesTheSameContents(boolean closed, @TempDir Path scratch)
      throws IOException {
    List<byte[]> edits = edits();
    edits.add(edits.size() - 1, flushOfAnotherTable(edits.getLast(), 77));
    WalWriter.write(newest(NumberedFiles.MANIFEST), edits);
    truncate(log, Files.size(log) + 100);
    assertThat(closed && IndexFiles.markClosed(store)).isEqualTo(closed);
    IndexFiles files = scan();

    List<Path> points = CrashPoints.of(store, scratch, path -> files.prepare(Epoch.raise(path)));

    assertThat(points).hasSizeGreaterThan(5);
    for (Path point : points) {
      try (Index index = open(point)) {
        assertThat(keys(index)).as("%s", point).isEqualTo(upTo(30 + RECORDS));
      }
    }
  }

  @Test
  void aDeletedManifestIsDamage() throws IOException {
    Path manifest = newest(NumberedFiles.MANIFEST);
    Files.delete(manifest);

    assertRefused(manifest + ", named in CURRENT, is missing");
  }

  @Test
  void everyBitThatFlipsInCurrentIsSeen() throws IOException {
    Path current = store.resolve("CURRENT");
    byte[] bytes = Files.readAllBytes(current);
    for (int at = 0; at < bytes.length; at++) {
      byte[] flipped = bytes.clone();
      flipped[at] ^= (byte) (1 << at % 8);
      Files.write(current, flipped);
      assertRefused("CURRENT");
    }
  }

  @Test
  void aDamagedTableIsNamedWhenItIsRead() throws IOException {
    Path table = newest(NumberedFiles.TABLE);
    byte[] bytes = Files.readAllBytes(table);
    bytes[20] ^= 1;
    Files.write(table, bytes);

    try (Index index = open(store)) {
      assertThatThrownBy(() -> index.get(key(1)))
          .isInstanceOf(EngineException.class)
          .hasMessageContaining(table.getFileName().toString());
      assertThatThrownBy(() -> keys(index))
          .isInstanceOf(EngineException.class)
          .hasMessageContaining(table.getFileName().toString());
    }
  }

  @Test
  void logsThatRotateAreDenseTogether(@TempDir Path copy) throws IOException {
    try (Index index = open(store, 64 << 10)) {
      for (int number = 100; number < 300; number++) {
        Batch batch = new Batch();
        batch.put(key(number), new byte[2000]);
        index.write(batch);
        if (number % 10 == 0) {
          copyWhileInUse(copy);
        }
      }
    }
    assertThat(reopenExpecting(299).missingOperations()).isZero();
  }

  /** What a kill leaves: files as they are, logs with their reserved zeros. */
  private void copyWhileInUse(Path copy) throws IOException {
    for (Path file : NumberedFiles.in(store, NumberedFiles.LOG).values()) {
      Path target = copy.resolve(file.getFileName());
      if (copied(file, target)) {
        WalReader.End end = WalReader.read(target, 12, (offset, head, gap) -> assertNoGap(gap));
        assertThat(end.droppedBytes()).isZero();
        Files.delete(target);
      }
    }
  }

  /** A log that was listed may have become a table since. */
  private static boolean copied(Path log, Path target) throws IOException {
    try {
      Files.copy(log, target, StandardCopyOption.REPLACE_EXISTING);
      return true;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  private static void assertNoGap(long gap) {
    assertThat(gap).isEqualTo(WalReader.NONE);
  }

  /** Checks that the reader and LevelDB agree, and that the highest key is {@code last}. */
  private IndexFiles reopenExpecting(int last) throws IOException {
    IndexFiles files = scan();
    List<Integer> validated = keys(files);
    assertThat(validated).startsWith(1).endsWith(last);
    try (Index index = open(store)) {
      assertThat(keys(index)).isEqualTo(validated);
    }
    return files;
  }

  private IndexFiles scan() throws IOException {
    return IndexFiles.validate(store);
  }

  private void assertRefused(String part) throws IOException {
    assertCorrupt(store, part, () -> IndexFiles.validate(store));
  }

  private Path newest(Pattern name) throws IOException {
    return IndexFixture.newest(store, name);
  }
}
