package io.levee.leveldb.engine;

import io.levee.leveldb.engine.log.ValuePointer;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * How the overlay and the index store a value.
 *
 * <pre>
 *   stored = F7, 02, segment u64, offset u32, length u32   a value that stays in the commit log
 *          | F7, 01, ...                                   a value in a format 1 value file
 *          | F7, 00, value                                 a value that begins with F7
 *          | value                                         any other
 * </pre>
 */
public final class StoredValues {

  private static final byte MARK = (byte) 0xF7;
  private static final byte ESCAPED = 0;
  private static final byte POINTER = 2;
  private static final int POINTER_BYTES = 2 + Long.BYTES + 2 * Integer.BYTES;

  private StoredValues() {}

  /** Returns the stored form of {@code value}; possibly the same array. */
  public static byte[] inline(byte[] value) {
    return value.length > 0 && value[0] == MARK
        ? ByteBuffer.allocate(2 + value.length).put(MARK).put(ESCAPED).put(value).array()
        : value;
  }

  /** Returns the stored form of a pointer into the log. */
  public static byte[] of(ValuePointer pointer) {
    return ByteBuffer.allocate(POINTER_BYTES)
        .put(MARK)
        .put(POINTER)
        .putLong(pointer.segment())
        .putInt((int) pointer.offset())
        .putInt(pointer.length())
        .array();
  }

  /** Whether {@code stored}, which may be null, is a pointer into the log. */
  public static boolean isPointer(byte[] stored) {
    return stored != null
        && stored.length == POINTER_BYTES
        && stored[0] == MARK
        && stored[1] == POINTER;
  }

  /** Decodes {@code stored}, for which {@link #isPointer} must be true. */
  public static ValuePointer pointer(byte[] stored) {
    ByteBuffer in = ByteBuffer.wrap(stored, 2, POINTER_BYTES - 2);
    return new ValuePointer(in.getLong(), Integer.toUnsignedLong(in.getInt()), in.getInt());
  }

  /** The value of an inline {@code stored}; possibly the same array. */
  public static byte[] value(byte[] stored) {
    return stored.length > 1 && stored[0] == MARK && stored[1] == ESCAPED
        ? Arrays.copyOfRange(stored, 2, stored.length)
        : stored;
  }
}
