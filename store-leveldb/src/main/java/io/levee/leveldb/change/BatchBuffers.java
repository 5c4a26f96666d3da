package io.levee.leveldb.change;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Empties per-batch collections for reuse. One that has grown large is replaced, because clearing
 * it would stay slow.
 */
final class BatchBuffers {

  private static final int LARGE = 1_000;

  private BatchBuffers() {}

  static <K, V> Map<K, V> of(Map<K, V> collected) {
    if (collected.size() > LARGE) {
      return new HashMap<>();
    }
    collected.clear();
    return collected;
  }

  static <T> Set<T> of(Set<T> collected) {
    if (collected.size() > LARGE) {
      return new HashSet<>();
    }
    collected.clear();
    return collected;
  }
}
