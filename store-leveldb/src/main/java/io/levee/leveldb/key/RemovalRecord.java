package io.levee.leveldb.key;

import io.levee.store.Bytes;

/**
 * A removal that compaction has deferred: of a tombstone, or of the deduplication key of a removed
 * message, which still rejects duplicates until then.
 *
 * <pre>
 *   deduplication key
 * </pre>
 *
 * @param deduplicationKey the key to remove; empty for a tombstone
 */
public record RemovalRecord(Bytes deduplicationKey) {

  /** The stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    return Seal.close(key, deduplicationKey.toArray());
  }

  /** Reads the stored form. */
  public static RemovalRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(key, stored, in -> new RemovalRecord(in.rest()));
  }
}
