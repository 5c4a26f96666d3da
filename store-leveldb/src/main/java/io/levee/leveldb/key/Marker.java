package io.levee.leveldb.key;

/**
 * The empty value of keys that carry all their information in the key, such as fences and expiries.
 */
public final class Marker {

  private static final byte[] NOTHING = new byte[0];

  private Marker() {}

  /** The stored form under {@code key}: a seal alone. */
  public static byte[] toBytes(byte[] key) {
    return Seal.close(key, NOTHING);
  }
}
