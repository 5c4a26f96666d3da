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

  /** How much of a batch's buffer it needs at most. Too little would double that buffer. */
  int bufferBytes(int keyLength) {
    if (isDeleted()) {
      return Batch.deleteBytes(keyLength);
    }
    return shared == null
        ? Batch.bufferBytes(keyLength, own.length)
        : Batch.bufferBytes(keyLength, shared.remaining() + own.length) + own.length;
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
