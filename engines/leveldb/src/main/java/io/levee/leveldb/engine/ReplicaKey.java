package io.levee.leveldb.engine;

import java.util.Arrays;

/**
 * The key under which a replica records the last Raft log entry that it has applied. It is written
 * with each batch and can be read, but scans skip it. A backup or repair of a replica therefore
 * yields a single store.
 */
public final class ReplicaKey {

  private static final byte[] KEY = {0, 0, 0, 0, 0, 0, 0, 0, 'r', 'e', 'p', 'l', 'i', 'c', 'a'};

  private ReplicaKey() {}

  /** Returns a copy of the key. */
  public static byte[] bytes() {
    return KEY.clone();
  }

  /** Returns whether {@code key} is this key. */
  public static boolean is(byte[] key) {
    return key.length == KEY.length && Arrays.equals(key, KEY);
  }
}
