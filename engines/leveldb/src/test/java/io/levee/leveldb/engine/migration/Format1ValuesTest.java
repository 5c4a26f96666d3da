package io.levee.leveldb.engine.migration;

import static io.levee.leveldb.engine.StoreFiles.flip;
import static io.levee.leveldb.engine.StoreFiles.truncate;
import static io.levee.leveldb.engine.index.IndexFixture.key;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.engine.Batch;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.Index;
import io.levee.leveldb.engine.index.IndexFixture;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every live value leaves its file, and a file goes only when nothing in it is needed. */
final class Format1ValuesTest {

  private static final int VALUE_BYTES = 1000;
  private static final int HEADER_BYTES = 12 + 8;
  private static final int RECORD_BYTES = HEADER_BYTES + VALUE_BYTES;

  @TempDir private Path store;
  @AutoClose private Index index;
  private final Map<Integer, Integer> lengths = new TreeMap<>();

  /** Loses what was written since the last checkpoint when it fails, as a crash would. */
  private final class Target implements Format1Values.Target {
    private final List<Batch> pending = new ArrayList<>();
    private final int failAtStep;
    private int steps;
    private int checkpoints;

    Target(int failAtStep) {
      this.failAtStep = failAtStep;
    }

    @Override
    public void write(Batch batch) {
      step();
      assertThat(batch.sizeBytes()).isLessThan(4 << 20);
      pending.add(batch);
    }

    @Override
    public void checkpoint() {
      step();
      pending.forEach(index::write);
      pending.clear();
      checkpoints++;
      step();
    }

    private void step() {
      if (++steps == failAtStep) {
        throw new EngineException(Code.CORRUPT, "target failed");
      }
    }
  }

  @BeforeEach
  void createAnIndex() throws IOException {
    index = IndexFixture.createDefault(store);
  }

  @Test
  void aValueIsReadFromItsPlace() throws IOException {
    append(1, 1, 3, VALUE_BYTES);
    byte[] place = index.get(key(2));

    assertThat(Format1Values.isPlace(place)).isTrue();
    assertThat(Format1Values.isPlace(value(2))).isFalse();
    assertThat(Format1Values.length(place)).isEqualTo(VALUE_BYTES);
    assertThat(Format1Values.read(store, place)).isEqualTo(value(2));
  }

  @Test
  void aValueThatIsChangedTruncatedOrMissingIsDamaged() throws IOException {
    Path file = append(1, 1, 1, VALUE_BYTES);

    flip(file, 100);
    assertDamaged(1, file + " is damaged");
    truncate(file, 50);
    assertDamaged(1, file + " is damaged");
    Files.delete(file);
    assertDamaged(1, file + " is missing");
  }

  @Test
  void withoutValueFilesNothingIsCalled() throws IOException {
    assertThat(Format1Values.moveAll(store, index, new Target(1))).isEmpty();
  }

  @Test
  void onlyLiveValuesMove() throws IOException {
    append(1, 1, 5, VALUE_BYTES);
    append(2, 4, 8, 2 * VALUE_BYTES);
    append(2, 8, 8, 3 * VALUE_BYTES);
    Batch delete = new Batch();
    delete.delete(key(2));
    index.write(delete);
    lengths.remove(2);

    assertThat(moveAll()).isEmpty();
    assertThat(index.get(key(2))).isNull();
    assertAllMoved();
  }

  @Test
  @Tag("slow")
  void aLargeBacklogMovesInSeveralCheckpoints() throws IOException {
    for (int file = 0; file < 5; file++) {
      append(file, 8 * file, 8 * file + 7, 1 << 20);
    }
    Target target = new Target(0);

    assertThat(Format1Values.moveAll(store, index, target)).isEmpty();
    assertThat(target.checkpoints).isEqualTo(2);
    assertAllMoved();
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 15, 500})
  void aTornRecordThatNothingNamesIsNoDamage(int bytes) throws IOException {
    Path file = append(1, 1, 3, VALUE_BYTES);
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), bytes), APPEND);
    Path padded = append(2, 4, 5, VALUE_BYTES);
    truncate(padded, Files.size(padded) + bytes);

    assertThat(moveAll()).isEmpty();
    assertAllMoved();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, RECORD_BYTES + 4, RECORD_BYTES + 15, 2 * RECORD_BYTES + 11})
  void valuesWithADamagedHeaderAreFoundThroughTheIndex(int offset) throws IOException {
    Path file = append(1, 1, 3, VALUE_BYTES);
    flip(file, offset);

    assertThat(moveAll()).isEmpty();
    assertAllMoved();
  }

  @Test
  void aFileWithADamagedValueIsKept() throws IOException {
    Path file = append(1, 1, 3, VALUE_BYTES);
    Path intact = append(2, 4, 4, VALUE_BYTES);
    flip(file, RECORD_BYTES + 100);

    assertKept(file, moveAll());
    assertKept(file, moveAll());
    assertThat(intact).doesNotExist();
    assertMoved(1, 3, 4);
    assertDamaged(2, file + " is damaged");
  }

  @Test
  void aTruncatedFileIsKept() throws IOException {
    Path file = append(1, 1, 3, VALUE_BYTES);
    truncate(file, RECORD_BYTES + 10);

    assertKept(file, moveAll());
    assertMoved(1);
  }

  /** A write and both sides of a checkpoint, for the records and again for the index scan. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void anInterruptedMoveCanBeRepeated(int step) throws IOException {
    append(1, 1, 3, VALUE_BYTES);
    Path damaged = append(2, 4, 6, VALUE_BYTES);
    flip(damaged, RECORD_BYTES);

    assertThatThrownBy(() -> Format1Values.moveAll(store, index, new Target(step)))
        .hasMessageContaining("target failed");
    for (int number : lengths.keySet()) {
      byte[] stored = index.get(key(number));
      assertThat(Format1Values.isPlace(stored) ? Format1Values.read(store, stored) : stored)
          .isEqualTo(value(number));
    }
    assertThat(moveAll()).isEmpty();
    assertAllMoved();
  }

  /** Appends a record for each key to a value file, and stores its place in the index. */
  private Path append(long file, int first, int last, int length) throws IOException {
    Path path = store.resolve(file + ".values");
    Batch places = new Batch();
    for (int number = first; number <= last; number++) {
      lengths.put(number, length);
      byte[] value = value(number);
      ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
      header.putInt(0).putInt(8).putInt(length).put(key(number));
      header.putInt(0, ValueFile.checksum(header.array(), 4));
      Files.write(path, header.array(), CREATE, APPEND);
      ByteBuffer place = ByteBuffer.allocate(22).putShort((short) 0xF701).putLong(file);
      place.putInt((int) Files.size(path)).putInt(length).putInt(ValueFile.checksum(value, 0));
      places.put(key(number), place.array());
      Files.write(path, value, APPEND);
    }
    index.write(places);
    return path;
  }

  private byte[] value(int number) {
    byte[] value = new byte[lengths.get(number)];
    Arrays.fill(value, (byte) (number + 1));
    return value;
  }

  private List<String> moveAll() throws IOException {
    return Format1Values.moveAll(store, index, new Target(0));
  }

  private void assertMoved(int... numbers) {
    for (int number : numbers) {
      assertThat(Arrays.equals(index.get(key(number)), value(number))).as("%d", number).isTrue();
    }
  }

  private void assertAllMoved() throws IOException {
    lengths.keySet().forEach(this::assertMoved);
    assertThat(NumberedFiles.in(store, NumberedFiles.VALUES)).isEmpty();
  }

  private void assertDamaged(int number, String message) {
    assertThatThrownBy(() -> Format1Values.read(store, index.get(key(number))))
        .isInstanceOf(Format1Values.Damaged.class)
        .hasMessageContaining(message);
  }

  private static void assertKept(Path file, List<String> warnings) {
    assertThat(file).exists();
    assertThat(warnings).hasSize(1);
    assertThat(warnings.get(0)).contains(file + " is kept");
  }
}
