package io.levee.leveldb.plan.draft;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** Values that are kept apart from their seals. */
class PendingViewTest {

  private final PendingView view = new PendingView(null); // no test reads a stored key

  @Test
  void aSharedValueIsReadWithItsSeal() {
    view.put(new byte[] {1}, ByteBuffer.wrap(new byte[] {1, 2, 3}, 1, 2), new byte[] {9});

    assertThat(view.get(new byte[] {1})).contains(new byte[] {2, 3, 9});
    assertThat(view.get(new byte[] {1})).contains(new byte[] {2, 3, 9});
  }

  @Test
  void aLargeBatchWithASharedValueIsAllocatedOnce() {
    view.put(new byte[] {1}, ByteBuffer.allocate(64 << 10), new byte[4]);
    for (int key = 0; key < 1_000; key++) {
      view.put(ByteBuffer.allocate(4).putInt(key).array(), new byte[1_000]);
    }
    Batch batch = new Batch();

    view.drainTo(batch, (key, deleted) -> {});

    Batch.Cursor cursor = batch.cursor();
    assertThat(cursor.next() && cursor.next()).isTrue();
    assertThat(cursor.valueView().array().length).isLessThan(batch.sizeBytes());
  }
}
