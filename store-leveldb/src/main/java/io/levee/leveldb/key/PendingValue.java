package io.levee.leveldb.key;

import io.levee.engine.Batch;
import io.levee.store.Bytes;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * What a key will hold once its batch is written. A chunk is a view of its body and a seal, so the
 * copies of a large body in several queues share its bytes until they reach the log.
 */
public final class PendingValue {

  public static final PendingValue DELETED = new PendingValue(null, null);

  private final ByteBuffer shared; // null if there is none; comes before the own bytes
  private final byte[] own;

  private PendingValue(ByteBuffer shared, byte[] own) {
    this.shared = shared;
    this.own = own;
  }

  public static PendingValue of(byte[] sealed) {
    return new PendingValue(null, sealed);
  }

  /** The {@link ChunkRecord} for a part of {@code body}, without a copy. */
  public static PendingValue chunk(byte[] key, Bytes body, int from, int length) {
    ByteBuffer piece = body.asBuffer().slice(from, length);
    int seal = Seal.checksum(key, piece.duplicate());
    return new PendingValue(piece, new FieldWriter(Seal.SEAL_BYTES).u32(seal).toArray());
  }

  public boolean isDeleted() {
    return own == null;
  }

  /** The length of the stored form. Not for {@link #DELETED}. */
  public int size() {
    return shared == null ? own.length : shared.remaining() + own.length;
  }

  /** The stored form, if there is one. */
  public Optional<byte[]> read() {
    return shared == null
        ? Optional.ofNullable(own)
        : Optional.of(ByteBuffer.allocate(size()).put(shared.duplicate()).put(own).array());
  }

  /** How much of a batch's buffer it needs at most. Too little would double that buffer. */
  public int bufferBytes(int keyLength) {
    return isDeleted()
        ? Batch.deleteBytes(keyLength)
        : Batch.bufferBytes(keyLength, size()) + (shared == null ? 0 : own.length);
  }

  public void addTo(Batch batch, byte[] key) {
    if (isDeleted()) {
      batch.delete(key);
    } else if (shared == null) {
      batch.putShared(key, own);
    } else {
      batch.putShared(key, shared, own);
    }
  }
}
