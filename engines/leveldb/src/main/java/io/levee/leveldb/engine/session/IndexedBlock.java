package io.levee.leveldb.engine.session;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Entries in the format of a {@link io.levee.leveldb.engine.backup.ContentAddressedPiece} with
 * their offsets, for binary search. Immutable.
 */
final class IndexedBlock {

  private final byte[] bytes;
  private final ByteBuffer lengths;

  /** Ends with the length of all entries. */
  private final int[] offsets;

  IndexedBlock(byte[] bytes) {
    this.bytes = bytes;
    lengths = ByteBuffer.wrap(bytes);
    IntStream.Builder found = IntStream.builder();
    for (int at = 0; at < bytes.length; at = endOfField(endOfField(at))) {
      found.add(at);
    }
    offsets = found.add(bytes.length).build().toArray();
  }

  int count() {
    return offsets.length - 1;
  }

  long heapBytes() {
    return bytes.length + (long) Integer.BYTES * offsets.length;
  }

  /** The first entry whose key is not less than {@code key}, or {@link #count}. */
  int ceiling(byte[] key) {
    int low = 0;
    for (int high = count(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (compare(middle, key) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Compares the key of {@code entry} with {@code key}. */
  int compare(int entry, byte[] key) {
    int at = offsets[entry];
    return Arrays.compareUnsigned(bytes, at + Integer.BYTES, endOfField(at), key, 0, key.length);
  }

  /** The bytes of the entries before {@code entry}. */
  int offset(int entry) {
    return offsets[entry];
  }

  byte[] key(int entry) {
    return field(offsets[entry]);
  }

  byte[] value(int entry) {
    return field(endOfField(offsets[entry]));
  }

  private byte[] field(int at) {
    return Arrays.copyOfRange(bytes, at + Integer.BYTES, endOfField(at));
  }

  private int endOfField(int at) {
    return at + Integer.BYTES + lengths.getInt(at);
  }
}
