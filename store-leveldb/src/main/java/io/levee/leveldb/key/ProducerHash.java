package io.levee.leveldb.key;

import io.levee.store.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The 128-bit hash that represents a producer's name in keys. It has a fixed width, so no name is a
 * prefix of another. It is SHA-256 truncated, so a collision takes about 2^64 producers.
 *
 * <p>The hashes of active producers are cached, because each of their many messages needs the hash
 * several times.
 */
final class ProducerHash {

  static final int BYTES = 16;

  private static final int KEPT = 4_096;
  private static final int KEPT_NAME_BYTES = 512;
  private static final Map<Bytes, byte[]> known = new ConcurrentHashMap<>();

  private ProducerHash() {}

  /** Returns the hash of a producer's name. The caller must not modify the array. */
  static byte[] of(Bytes producer) {
    byte[] hash = known.get(producer);
    if (hash == null) {
      hash = digest(producer);
      if (producer.size() <= KEPT_NAME_BYTES) {
        keep(producer, hash);
      }
    }
    return hash;
  }

  /**
   * Clears the whole cache when it is full. Active producers return to it with their next message.
   */
  private static void keep(Bytes producer, byte[] hash) {
    if (known.size() >= KEPT) {
      known.clear();
    }
    known.put(producer, hash);
  }

  /** Hashes a name or a message key without caching, because there may be too many to cache. */
  static byte[] digest(Bytes name) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(name.asBuffer());
      return Arrays.copyOf(digest.digest(), BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this JVM", e);
    }
  }
}
