package io.levee.leveldb.key;

/**
 * A collection and what it holds; written with every change to it.
 *
 * <pre>
 *   version u8 (1), removed u8 (0, 1), name text, created-at u64, count u64, bytes u64
 * </pre>
 *
 * @param removed whether it was removed and its items are still to be erased
 * @param name its name
 * @param createdAtMillis when it was declared
 * @param count how many items it holds
 * @param bytes the bytes of their keys and values
 */
public record CollectionRecord(
    boolean removed, String name, long createdAtMillis, long count, long bytes) {

  private static final int VERSION = 1;

  /** An empty collection. */
  public static CollectionRecord empty(String name, long createdAtMillis) {
    return new CollectionRecord(false, name, createdAtMillis, 0, 0);
  }

  /** Returns a copy with these amounts added to the counters. */
  public CollectionRecord with(long moreCount, long moreBytes) {
    return new CollectionRecord(
        removed, name, createdAtMillis, count + moreCount, bytes + moreBytes);
  }

  /** Returns a copy that is marked as removed. */
  public CollectionRecord asRemoved() {
    return new CollectionRecord(true, name, createdAtMillis, 0, 0);
  }

  /** The stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    FieldWriter out = new FieldWriter(64).u8(VERSION).u8(removed ? 1 : 0).text(name);
    return Seal.close(key, out.u64(createdAtMillis).u64(count).u64(bytes).toArray());
  }

  /** Reads the stored form. */
  public static CollectionRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(key, stored, CollectionRecord::read);
  }

  private static CollectionRecord read(FieldReader in) {
    Versions.require(in.u8(), VERSION);
    return new CollectionRecord(in.u8() == 1, in.text(), in.u64(), in.u64(), in.u64());
  }
}
