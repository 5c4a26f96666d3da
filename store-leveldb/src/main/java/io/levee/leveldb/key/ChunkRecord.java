package io.levee.leveldb.key;

import io.levee.store.Bytes;
import java.io.ByteArrayInputStream;
import java.io.InputStream;

/**
 * A piece of a large body: the bytes as they are, and the seal.
 *
 * @param bytes the piece
 */
public record ChunkRecord(Bytes bytes) {

  /** The stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    return new FieldWriter(bytes.size() + Seal.SEAL_BYTES).raw(bytes).sealed(key);
  }

  /** Reads the stored form without a copy. */
  public static InputStream open(byte[] key, byte[] stored) {
    return Seal.read(key, stored, in -> new ByteArrayInputStream(stored, 0, in.remaining()));
  }

  /** Reads the stored form. */
  public static ChunkRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(key, stored, in -> new ChunkRecord(in.rest()));
  }
}
