package io.levee.leveldb.engine.index.format;

import io.levee.engine.EngineException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.DataFormatException;

/**
 * An uncompressed data or index block of a table. Immutable.
 *
 * <pre>
 *   block = entry*, restart offset u32*, restart count u32
 *   entry = shared varint, unshared varint, value length varint, key suffix, value
 *   key   = user key, type u8 (0 tombstone, 1 value), sequence u56
 * </pre>
 *
 * <p>Entries are sorted by user key, newest first. An entry at a restart offset shares no prefix.
 */
public final class Block {

  /** The largest array that every JVM allocates. */
  public static final int MAX_BYTES = Integer.MAX_VALUE - 16;

  /** The compression type and checksum that follow a block in its file. */
  public static final int TRAILER_BYTES = 5;

  /** The entry type and sequence number that follow a user key. */
  public static final int KEY_TRAILER_BYTES = 8;

  private static final int UNCOMPRESSED = 0;
  private static final int SNAPPY = 1;

  private final Path table;
  private final long offset;
  private final byte[] bytes;
  private final int restarts;
  private final int entriesEnd;

  /** {@code table} and {@code offset} locate the block in error messages. */
  Block(Path table, long offset, byte[] bytes, int length) {
    this.table = table;
    this.offset = offset;
    this.bytes = bytes;
    long count = length < 4 ? 0 : ByteReader.littleEndian(bytes, length - 4, 4);
    if (count < 1 || count > (length - 4) / 4) {
      throw corrupt("bad block contents");
    }
    this.restarts = (int) count;
    this.entriesEnd = length - 4 - 4 * restarts;
  }

  /**
   * Whether the {@code length} stored bytes at {@code start} match the checksum in their trailer.
   */
  public static boolean checksumMatches(byte[] stored, int start, int length) {
    return MaskedCrc.matches(stored, start, length + 1, start + length + 1);
  }

  public static boolean isCompressionType(int type) {
    return type == UNCOMPRESSED || type == SNAPPY;
  }

  /**
   * Decodes a block as it is stored, with its trailer. Does not verify the trailer.
   *
   * @throws EngineException {@code CORRUPT} if the contents are malformed
   */
  public static Block decode(Path table, long offset, byte[] stored) {
    int length = stored.length - TRAILER_BYTES;
    if (stored[length] == UNCOMPRESSED) {
      return new Block(table, offset, stored, length);
    }
    try {
      byte[] contents = Snappy.decompress(stored, length);
      return new Block(table, offset, contents, contents.length);
    } catch (DataFormatException e) {
      throw ReadErrors.corrupt(table, e.getMessage(), offset);
    }
  }

  int heapBytes() {
    return bytes.length;
  }

  /** An iterator that is positioned before the first entry. */
  public Entries entries() {
    return new Entries();
  }

  private EngineException corrupt(String what) {
    return ReadErrors.corrupt(table, what, offset);
  }

  /** Iterates over the block. The accessors require that the last move returned true. */
  public final class Entries {
    private final ByteReader in = new ByteReader(bytes, 0, entriesEnd);
    private byte[] key = new byte[64];
    private int keyLength;
    private int valueStart;

    /** Moves to the newest entry of the first user key at or after {@code target}. */
    boolean seek(byte[] target) {
      int low = 0;
      int high = restarts - 1;
      while (low < high) {
        int middle = (low + high + 1) >>> 1;
        restartAt(middle);
        if (next() && compareKey(target) < 0) {
          low = middle;
        } else {
          high = middle - 1;
        }
      }
      restartAt(low);
      while (next()) {
        if (compareKey(target) >= 0) {
          return true;
        }
      }
      return false;
    }

    public boolean next() {
      if (in.remaining() == 0) {
        return false;
      }
      long shared = in.varint();
      long unshared = in.varint();
      long valueLength = in.varint();
      if ((shared | unshared | valueLength) < 0
          || shared > keyLength
          || unshared > in.remaining()
          || valueLength > in.remaining() - unshared
          || shared + unshared < KEY_TRAILER_BYTES) {
        throw corrupt("bad entry in block");
      }
      keyLength = (int) (shared + unshared);
      if (keyLength > key.length) {
        key = Arrays.copyOf(key, keyLength);
      }
      System.arraycopy(bytes, in.position(), key, (int) shared, (int) unshared);
      valueStart = in.position() + (int) unshared;
      in.position(valueStart + (int) valueLength);
      if ((key[keyLength - KEY_TRAILER_BYTES] & 0xFF) > 1) {
        throw corrupt("bad entry type in block");
      }
      return true;
    }

    int compareKey(byte[] other) {
      return Arrays.compareUnsigned(key, 0, keyLength - KEY_TRAILER_BYTES, other, 0, other.length);
    }

    public byte[] key() {
      return Arrays.copyOf(key, keyLength - KEY_TRAILER_BYTES);
    }

    public long sequence() {
      return ByteReader.littleEndian(key, keyLength - 7, 7);
    }

    public boolean isTombstone() {
      return key[keyLength - KEY_TRAILER_BYTES] == 0;
    }

    public byte[] value() {
      return Arrays.copyOfRange(bytes, valueStart, in.position());
    }

    /** The data block that this entry of an index block points to. */
    public TableFile.Handle handle() {
      TableFile.Handle handle =
          TableFile.Handle.read(new ByteReader(bytes, valueStart, in.position()));
      if (!handle.endsBy(offset)) {
        throw corrupt("bad block handle");
      }
      return handle;
    }

    private void restartAt(int restart) {
      long position = ByteReader.littleEndian(bytes, entriesEnd + 4 * restart, 4);
      if (position > entriesEnd) {
        throw corrupt("bad restart offset in block");
      }
      in.position((int) position);
      keyLength = 0;
    }
  }
}
