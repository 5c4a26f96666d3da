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
    return toBytes(key, bytes, 0, bytes.size());
  }

  /** The stored form of a part of {@code body}, with one copy. */
  public static byte[] toBytes(byte[] key, Bytes body, int from, int length) {
    return new FieldWriter(length + Seal.SEAL_BYTES).raw(body, from, length).sealed(key);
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
