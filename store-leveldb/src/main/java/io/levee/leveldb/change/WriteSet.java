package io.levee.leveldb.change;

import io.levee.leveldb.key.PendingValue;

/** Takes the keys that a change writes; they are applied together or not at all. */
public interface WriteSet {

  /** Puts a sealed value. */
  default void put(byte[] key, byte[] sealed) {
    put(key, PendingValue.of(sealed));
  }

  /** Puts a value that may share its bytes. */
  void put(byte[] key, PendingValue value);

  /** Deletes a key. An absent key is not an error. */
  void delete(byte[] key);
}
