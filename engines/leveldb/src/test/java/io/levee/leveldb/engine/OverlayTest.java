package io.levee.leveldb.engine;

import static io.levee.leveldb.engine.EngineProcess.key;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Readers see whole published batches, whichever thread inserts them into the skip list. */
@Timeout(120)
final class OverlayTest {

  private static final int INTERVAL = Overlay.INSERT_INTERVAL;

  private final Overlay overlay = new Overlay();

  @ParameterizedTest
  @ValueSource(ints = {1, INTERVAL - 1, INTERVAL, INTERVAL + 1, 3 * INTERVAL + 7})
  void aBatchIsVisibleOnceItIsPublished(int keys) {
    putAll(keys, 1);
    assertThat(overlay.get(key(0))).isNull();
    assertThat(values(overlay.cursor())).isEmpty();
    overlay.publish();

    Overlay.Cursor earlier = overlay.cursor();
    putAll(keys, 2);
    assertThat(value(overlay.get(key(keys - 1)).stored())).isEqualTo(1);
    overlay.publish();

    assertThat(value(overlay.get(key(keys - 1)).stored())).isEqualTo(2);
    assertThat(values(overlay.cursor())).isEqualTo(Collections.nCopies(keys, 2));
    assertThat(values(earlier)).isEqualTo(Collections.nCopies(keys, 1));
  }

  @Test
  @Tag("slow")
  void concurrentReadersNeverMissAPublishedBatchOrSeePartOfOne() throws Exception {
    int keys = 7;
    int batches = 20_000;
    AtomicInteger confirmed = new AtomicInteger(1);
    putAll(keys, 1);
    overlay.publish();
    List<FutureTask<Void>> readers = new ArrayList<>();
    CountDownLatch reading = new CountDownLatch(3);
    for (int i = 0; i < 3; i++) {
      Runnable read =
          () -> {
            reading.countDown();
            for (int least = 0; least < batches; ) {
              least = confirmed.get();
              assertThat(value(overlay.get(key(keys - 1)).stored())).isGreaterThanOrEqualTo(least);
              List<Integer> seen = values(overlay.cursor());
              assertThat(seen).isEqualTo(Collections.nCopies(keys, seen.get(0)));
              assertThat(seen.get(0)).isGreaterThanOrEqualTo(least);
            }
          };
      readers.add(new FutureTask<>(read, null));
      new Thread(readers.get(i)).start();
    }

    reading.await();
    for (int batch = 2; batch <= batches; batch++) {
      putAll(keys, batch);
      overlay.publish();
      confirmed.set(batch);
    }

    for (FutureTask<Void> reader : readers) {
      reader.get();
    }
  }

  @Test
  void theHeapEstimateCountsQueuedOperationsAndARepeatedKeyOnce() {
    putAll(1, 1);
    overlay.publish();
    long one = overlay.heapBytes();
    putAll(1, 2);
    overlay.publish();

    assertThat(one).isPositive();
    assertThat(overlay.heapBytes()).isEqualTo(2 * one);
    assertThat(values(overlay.cursor())).containsExactly(2);
    assertThat(overlay.heapBytes()).isStrictlyBetween(one, 2 * one);
  }

  private void putAll(int keys, int value) {
    for (int number = 0; number < keys; number++) {
      overlay.put(key(number), ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
    }
  }

  private static List<Integer> values(Overlay.Cursor cursor) {
    List<Integer> values = new ArrayList<>();
    for (; cursor.key() != null; cursor.next()) {
      values.add(value(cursor.stored()));
    }
    return values;
  }

  private static int value(byte[] stored) {
    return ByteBuffer.wrap(StoredValues.value(stored)).getInt();
  }
}
