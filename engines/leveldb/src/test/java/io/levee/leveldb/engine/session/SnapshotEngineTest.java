package io.levee.leveldb.engine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.backup.BlockSource;
import io.levee.leveldb.engine.backup.PieceCutter;
import io.levee.leveldb.engine.backup.SnapshotBlock;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The engine over a temporary copy, against a sorted map. */
final class SnapshotEngineTest {

  private final Random random = new Random(48);
  private final NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);

  @TempDir private Path directory;
  private TemporaryCopy copy;
  @AutoClose private SnapshotEngine engine;

  @BeforeEach
  void open() throws IOException {
    copy = new TemporaryCopy(directory, directory, false, ProgressListener.NONE);
    engine = new SnapshotEngine(copy.index(), copy);
  }

  private void fill(int entries) {
    while (model.size() < entries) {
      byte[] value = new byte[random.nextInt(4) == 0 ? 0 : random.nextInt(30_000)];
      random.nextBytes(value);
      model.put(key(), value);
    }
    PieceCutter cutter = new PieceCutter(copy::changed);
    model.forEach(cutter::add);
    cutter.cut();
  }

  /** Few distinct bytes, so that keys are prefixes of each other and lookups hit and miss. */
  private byte[] key() {
    byte[] key = new byte[1 + random.nextInt(5)];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) (36 * random.nextInt(8));
    }
    return key;
  }

  @Test
  @Tag("slow")
  void readsMatchTheModelWhenThePiecesExceedTheCache() {
    fill(3_000);
    assertThat(engine.diskBytes()).isGreaterThan(30 << 20);

    model.forEach((key, value) -> assertThat(engine.get(key).orElseThrow()).isEqualTo(value));
    for (int round = 0; round < 100; round++) {
      byte[] one = round == 0 ? new byte[0] : key();
      byte[] other = round == 0 ? new byte[] {-1} : key();
      assertThat(engine.get(one).isPresent()).isEqualTo(model.containsKey(one));
      boolean ordered = Arrays.compareUnsigned(one, other) <= 0;
      assertScan(ordered ? KeyRange.closedOpen(one, other) : KeyRange.closedOpen(other, one));
    }
  }

  @Test
  @Tag("slow")
  void scatteredLookupsReadLittleMoreThanTheirEntries() {
    fill(4_000);
    AtomicLong read = new AtomicLong();
    BlockSource counting =
        new BlockSource() {
          @Override
          public byte[] read(SnapshotBlock block) {
            read.addAndGet(block.length());
            return copy.read(block);
          }

          @Override
          public void close() {}
        };
    SnapshotEngine counted = new SnapshotEngine(copy.index(), counting);
    List<byte[]> keys = new ArrayList<>(model.keySet());
    Collections.shuffle(keys, random);

    keys.forEach(key -> assertThat(counted.get(key)).isPresent());

    assertThat(read.get()).isBetween(engine.diskBytes(), 2 * engine.diskBytes());
  }

  private void assertScan(KeyRange range) {
    var expected = model.subMap(range.first(), range.end());
    List<byte[]> keys = new ArrayList<>();
    assertThat(
            engine.scan(
                range, (key, value) -> Arrays.equals(value, model.get(key)) && keys.add(key)))
        .isTrue();
    assertThat(Arrays.deepEquals(keys.toArray(), expected.keySet().toArray()))
        .as("%s", range)
        .isTrue();
    assertThat(engine.scan(range, (key, value) -> false)).isEqualTo(expected.isEmpty());
    assertThat(engine.approximateSizeBytes(range))
        .isEqualTo(
            expected.entrySet().stream()
                .mapToLong(each -> 8L + each.getKey().length + each.getValue().length)
                .sum());
  }

  @Test
  void anEmptySnapshotHasNoKeysAndRefusesWrites() {
    assertThat(engine.get(key())).isEmpty();
    assertScan(KeyRange.closedOpen(new byte[0], new byte[] {-1}));
    Batch batch = new Batch();
    batch.put(key(), key());
    assertThatThrownBy(() -> engine.write(batch, Durability.SYNC))
        .hasMessageContaining("READ_ONLY");
  }

  @Test
  void copyingAndReadingStopAtTheStoresReserve() {
    fill(10);
    copy.reserve(Long.MAX_VALUE);

    KeyRange all = KeyRange.closedOpen(new byte[0], new byte[] {-1});
    assertThatThrownBy(() -> fill(20)).hasMessageContaining("reserves");
    assertThatThrownBy(() -> engine.get(key())).hasMessageContaining("reserves");
    assertThatThrownBy(() -> assertScan(all)).hasMessageContaining("reserves");
  }
}
