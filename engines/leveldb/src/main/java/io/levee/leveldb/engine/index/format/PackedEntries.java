package io.levee.leveldb.engine.index.format;

import java.util.Arrays;

/**
 * A sortable list of keys with the locations of their values. Entries are packed into byte arrays,
 * because an object per key would need several times the size of a log of small operations.
 * Thread-safe once it is no longer modified.
 *
 * <pre>
 *   entry = key length varint, key, sequence varint, value length + 1 varint, location varint
 * </pre>
 */
final class PackedEntries {

  /** The value length of a tombstone. */
  static final int TOMBSTONE = -1;

  /** An unpacked entry without its key. */
  record Entry(long sequence, int valueLength, long location) {}

  /** Small enough not to be a humongous object for G1. */
  private static final int CHUNK_BYTES = 1 << 18;

  private static final int MAX_OVERHEAD_BYTES = 5 + 9 + 5 + 9;

  private byte[][] chunks = new byte[16][];
  private int chunk = -1;
  private int used = CHUNK_BYTES;
  private int[] addresses = new int[1024];
  private int size;

  int size() {
    return size;
  }

  void add(byte[] key, int keyLength, long sequence, int valueLength, long location) {
    int needed = Math.addExact(keyLength, MAX_OVERHEAD_BYTES);
    if (needed > CHUNK_BYTES - used) {
      if (++chunk == chunks.length) {
        chunks = Arrays.copyOf(chunks, 2 * chunk);
      }
      chunks[chunk] = new byte[Math.max(CHUNK_BYTES, needed)];
      used = 0;
    }
    if (size == addresses.length) {
      addresses = Arrays.copyOf(addresses, size + size / 2);
    }
    addresses[size++] = Math.multiplyExact(chunk, CHUNK_BYTES) + used;
    putVarint(keyLength);
    System.arraycopy(key, 0, chunks[chunk], used, keyLength);
    used += keyLength;
    putVarint(sequence);
    putVarint(valueLength + 1L);
    putVarint(location);
  }

  /** Drops the entries that were added after the first {@code newSize}. */
  void truncate(int newSize) {
    size = newSize;
  }

  /** Sorts by key and keeps only the newest entry of each. */
  void sortAndDeduplicate() {
    sort(0, size, new int[size / 2]);
    int kept = 0;
    for (int i = 0; i < size; i++) {
      if (kept == 0 || compare(addresses[kept - 1], addresses[i]) != 0) {
        addresses[kept++] = addresses[i];
      } else if (entry(i).sequence() >= entry(kept - 1).sequence()) {
        addresses[kept - 1] = addresses[i];
      }
    }
    size = kept;
  }

  /** The index of the first key at or after {@code target}. Requires sorted entries. */
  int ceiling(byte[] target) {
    int low = 0;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (compare(addresses[middle], target, 0, target.length) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  byte[] key(int index) {
    int address = addresses[index];
    int length = keyLength(address);
    int start = keyStart(address, length);
    return Arrays.copyOfRange(chunks[address / CHUNK_BYTES], start, start + length);
  }

  Entry entry(int index) {
    int address = addresses[index];
    byte[] bytes = chunks[address / CHUNK_BYTES];
    int length = keyLength(address);
    ByteReader in = new ByteReader(bytes, keyStart(address, length) + length, bytes.length);
    return new Entry(in.varint(), (int) (in.varint() - 1), in.varint());
  }

  /** A stable merge sort that is linear on sorted input, which most batches are. */
  private void sort(int from, int to, int[] scratch) {
    if (to - from < 2) {
      return;
    }
    int middle = (from + to) >>> 1;
    sort(from, middle, scratch);
    sort(middle, to, scratch);
    if (compare(addresses[middle - 1], addresses[middle]) <= 0) {
      return;
    }
    System.arraycopy(addresses, from, scratch, 0, middle - from);
    int left = 0;
    int right = middle;
    for (int out = from; left < middle - from; out++) {
      boolean takeLeft = right == to || compare(scratch[left], addresses[right]) <= 0;
      addresses[out] = takeLeft ? scratch[left++] : addresses[right++];
    }
  }

  private int compare(int address, int other) {
    int length = keyLength(other);
    return compare(address, chunks[other / CHUNK_BYTES], keyStart(other, length), length);
  }

  private int compare(int address, byte[] other, int otherStart, int otherLength) {
    int length = keyLength(address);
    int start = keyStart(address, length);
    byte[] bytes = chunks[address / CHUNK_BYTES];
    return Arrays.compareUnsigned(
        bytes, start, start + length, other, otherStart, otherStart + otherLength);
  }

  private int keyLength(int address) {
    byte[] bytes = chunks[address / CHUNK_BYTES];
    int at = address % CHUNK_BYTES;
    return bytes[at] >= 0 ? bytes[at] : (int) new ByteReader(bytes, at, bytes.length).varint();
  }

  private static int keyStart(int address, int keyLength) {
    int lengthBits = Integer.SIZE - Integer.numberOfLeadingZeros(keyLength | 1);
    return address % CHUNK_BYTES + (lengthBits + 6) / 7;
  }

  private void putVarint(long value) {
    used = Varint.put(chunks[chunk], used, value);
  }
}
