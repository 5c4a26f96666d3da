package io.levee.leveldb.plan.draft;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.leveldb.key.ChunkRecord;
import io.levee.leveldb.key.PendingValue;
import io.levee.store.Bytes;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** Values that are kept apart from their seals. */
class PendingViewTest {

  private final PendingView view = new PendingView(null); // no test reads a stored key

  @Test
  void aSharedValueIsReadWithItsSeal() {
    byte[] key = {1};
    view.put(key, PendingValue.chunk(key, Bytes.utf8("abcd"), 1, 2));

    byte[] stored = new ChunkRecord(Bytes.utf8("bc")).toBytes(key);
    assertThat(view.get(key)).contains(stored);
    assertThat(view.get(key)).contains(stored);
  }

  @Test
  void aLargeBatchWithASharedValueIsAllocatedOnce() {
    byte[] first = {1};
    view.put(first, PendingValue.chunk(first, Bytes.wrap(new byte[8_000]), 0, 8_000));
    for (int key = 0; key < 1_000; key++) {
      view.put(ByteBuffer.allocate(4).putInt(key).array(), new byte[1_000]);
    }
    Batch batch = new Batch();

    view.drainTo(batch, (key, deleted) -> {});

    Batch.Cursor cursor = batch.cursor();
    assertThat(cursor.next()).isTrue(); // the shared value
    assertThat(cursor.next()).isTrue();
    assertThat(cursor.valueView().array().length).isLessThan(batch.sizeBytes());
  }
}
