package io.levee.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A batch with shared values behaves like one with copied values. */
final class SharedValuesTest {

  private static final int[] LENGTHS = {0, 1, 200, 4095, 4096, 20_000, 70_000};

  @Test
  void readsAndSerialisesLikeACopyingBatch() {
    Batch sharing = new Batch();
    for (int seed = 1; seed <= 200; seed++) {
      Random random = new Random(seed);
      Batch copying = new Batch();
      sharing.clear();
      for (int round = 0; round < 2; round++) { // the second adds to a serialised batch
        addToBoth(random, sharing, copying);

        assertThat(sharing.sizeBytes()).as("seed %d", seed).isEqualTo(copying.sizeBytes());
        assertThat(sharing.operations()).isEqualTo(copying.operations());
        assertThat(replayed(sharing).view()).as("seed %d", seed).isEqualTo(copying.view());
        assertThat(seed % 2 == 0 ? sharing.view() : ByteBuffer.wrap(sharing.toBytes()))
            .as("seed %d", seed)
            .isEqualTo(copying.view());
      }
    }
  }

  @Test
  void aLargeValueReachesTheWriterWithoutACopy() {
    byte[] value = new byte[64 << 10];
    Batch batch = new Batch();
    batch.putShared(new byte[] {1}, value);

    Batch.Cursor cursor = batch.cursor();

    assertThat(cursor.next()).isTrue();
    assertThat(cursor.valueView().array()).isSameAs(value);
    assertThat(cursor.value()).isEqualTo(value).isNotSameAs(value);
  }

  @Test
  void twoKeysShareTheStartOfTheirValues() {
    byte[] body = new byte[64 << 10];
    Batch batch = new Batch();
    batch.putShared(new byte[] {1}, ByteBuffer.wrap(body), new byte[] {1});
    batch.putShared(new byte[] {2}, ByteBuffer.wrap(body), new byte[] {2});

    Batch.Cursor cursor = batch.cursor();

    for (byte end = 1; end <= 2; end++) {
      assertThat(cursor.next()).isTrue();
      assertThat(cursor.valueParts()[0].array()).isSameAs(body);
      assertThat(cursor.valueParts()[1]).isEqualTo(ByteBuffer.wrap(new byte[] {end}));
      assertThat(cursor.valueView().get(body.length)).isEqualTo(end);
    }
  }

  @Test
  void theInMemoryMarkerIsNoValidInput() {
    assertThatThrownBy(() -> Batch.fromBytes(new byte[] {1, 'S', 1, 7, 0}))
        .hasMessage("Invalid batch: unknown operation 83 at byte 1");
  }

  private static void addToBoth(Random random, Batch sharing, Batch copying) {
    for (int left = random.nextInt(6); left > 0; left--) {
      byte[] key = bytes(random, 1 + random.nextInt(200));
      if (random.nextInt(4) == 0) {
        sharing.delete(key);
        copying.delete(key);
      } else {
        byte[] value = bytes(random, LENGTHS[random.nextInt(LENGTHS.length)]);
        if (random.nextBoolean()) {
          sharing.putShared(key, value);
        } else {
          int cut = random.nextInt(value.length + 1);
          ByteBuffer start = ByteBuffer.allocate(3 + cut).put(3, value, 0, cut).position(3);
          sharing.putShared(
              key, start.asReadOnlyBuffer(), Arrays.copyOfRange(value, cut, value.length));
        }
        copying.put(key, value);
      }
    }
  }

  private static Batch replayed(Batch batch) {
    Batch copy = new Batch();
    for (Batch.Cursor cursor = batch.cursor(); cursor.next(); ) {
      if (cursor.isPut()) {
        copy.put(cursor.key(), cursor.value());
      } else {
        copy.delete(cursor.key());
      }
    }
    return copy;
  }

  private static byte[] bytes(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }
}
