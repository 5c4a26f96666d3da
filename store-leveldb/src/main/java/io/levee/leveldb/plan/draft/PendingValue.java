package io.levee.leveldb.plan.draft;

import io.levee.engine.Batch;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * What a key will hold once its batch is written: the bytes of {@code shared}, and then those of
 * {@code own}. The copies of a large body in several queues share its bytes until they reach the
 * log.
 */
final class PendingValue {

  static final PendingValue DELETED = new PendingValue(null, null);

  private final ByteBuffer shared; // null if there is none
  private final byte[] own;

  PendingValue(ByteBuffer shared, byte[] own) {
    this.shared = shared;
    this.own = own;
  }

  boolean isDeleted() {
    return own == null;
  }

  Optional<byte[]> read() {
    return shared == null
        ? Optional.ofNullable(own)
        : Optional.of(
            ByteBuffer.allocate(shared.remaining() + own.length)
                .put(shared.duplicate())
                .put(own)
                .array());
  }

  /** About how much of a batch's buffer it needs. */
  int bufferBytes(int keyLength) {
    return isDeleted()
        ? Batch.deleteBytes(keyLength)
        : Batch.bufferBytes(keyLength, own.length + (shared == null ? 0 : shared.remaining()));
  }

  void addTo(Batch batch, byte[] key) {
    if (isDeleted()) {
      batch.delete(key);
    } else if (shared == null) {
      batch.putShared(key, own);
    } else {
      batch.putShared(key, shared, own);
    }
  }
}
