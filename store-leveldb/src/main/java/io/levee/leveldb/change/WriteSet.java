package io.levee.leveldb.change;

import java.nio.ByteBuffer;

/** Takes the keys that a change writes; they are applied together or not at all. */
public interface WriteSet {

  /** Puts a sealed value. */
  void put(byte[] key, byte[] sealed);

  /** Puts a value that is kept apart from its seal, and is not copied. */
  void put(byte[] key, ByteBuffer value, byte[] seal);

  /** Deletes a key. An absent key is not an error. */
  void delete(byte[] key);
}
