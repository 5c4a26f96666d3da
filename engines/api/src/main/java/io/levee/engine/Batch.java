package io.levee.engine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * A list of puts and deletes that are applied atomically. A batch is one byte sequence, so it can
 * be stored, sent or replayed as it is:
 *
 * <pre>
 *   batch  = version u8 (1), operation*
 *   put    = 'P', key length varint, key, value length varint, value
 *   delete = 'D', key length varint, key
 * </pre>
 *
 * <p>Operations apply in the order in which they were added, so the last one on a key wins. A batch
 * can be written more than once, and reused after {@link #clear}. Not thread-safe.
 */
public final class Batch {

  /** Receives the operations of a batch in order. */
  public interface Visitor {
    /** Receives a put. The visitor owns the arrays. */
    void put(byte[] key, byte[] value);

    /** Receives a delete. The visitor owns the array. */
    void delete(byte[] key);
  }

  /** The size of an empty batch in bytes. */
  public static final int HEADER_BYTES = 1;

  private static final byte VERSION = 1;
  private static final byte PUT = 'P';
  private static final byte DELETE = 'D';

  /**
   * In memory only: a put whose value is the next of {@link #shared}, and then the rest of its
   * length from the buffer.
   */
  private static final byte PUT_SHARED = 'S';

  /** Copying a smaller value costs less than keeping it apart. */
  private static final int MIN_SHARED_BYTES = 4 << 10;

  private static final byte[] NO_BYTES = {};

  private final List<ByteBuffer> shared = new ArrayList<>();
  private int sharedBytes;
  private byte[] bytes;
  private int length;
  private int operations;

  /** Creates an empty batch. */
  public Batch() {
    bytes = new byte[4096];
    clear();
  }

  private Batch(byte[] bytes, int length) {
    this.bytes = bytes;
    this.length = length;
  }

  /**
   * Decodes the bytes that {@link #toBytes} returned.
   *
   * @throws IllegalArgumentException if they are not a valid batch
   */
  public static Batch fromBytes(byte[] bytes) {
    return fromParts(List.of(ByteBuffer.wrap(bytes)), 0);
  }

  /**
   * Like {@link #fromBytes}, but decodes the remaining bytes of {@code parts}, concatenated. They
   * are copied once, into a batch with room for {@code spareBytes} more.
   */
  public static Batch fromParts(List<ByteBuffer> parts, int spareBytes) {
    int length = Math.toIntExact(parts.stream().mapToLong(ByteBuffer::remaining).sum());
    ByteBuffer joined = ByteBuffer.allocate(Math.addExact(length, spareBytes));
    parts.forEach(part -> joined.put(part.duplicate()));
    if (length == 0 || joined.get(0) != VERSION) {
      throw new IllegalArgumentException(
          "Invalid batch of " + length + " bytes: expected version " + VERSION);
    }
    Batch batch = new Batch(joined.array(), length);
    for (Cursor cursor = batch.cursor(); cursor.next(); ) {
      batch.operations++;
    }
    return batch;
  }

  /** Adds a put of {@code value} under {@code key}; both are copied. */
  public void put(byte[] key, byte[] value) {
    put(key, value, value.length);
  }

  /** Adds a put of the first {@code valueLength} bytes of {@code value}; both are copied. */
  public void put(byte[] key, byte[] value, int valueLength) {
    Objects.checkFromIndexSize(0, valueLength, value.length);
    reserve(putBytes(key.length, valueLength));
    bytes[length++] = PUT;
    append(key, key.length);
    append(value, valueLength);
    operations++;
  }

  /**
   * Adds a put that may keep {@code value} instead of copying it. The caller must not change the
   * array afterwards.
   */
  public void putShared(byte[] key, byte[] value) {
    if (value.length < MIN_SHARED_BYTES) {
      put(key, value);
    } else {
      putShared(key, ByteBuffer.wrap(value), NO_BYTES);
    }
  }

  /**
   * Adds a put whose value is the remaining bytes of {@code start}, followed by {@code end}. It may
   * keep {@code start} instead of copying it, so the caller must not change that afterwards.
   */
  public void putShared(byte[] key, ByteBuffer start, byte[] end) {
    int valueLength = Math.addExact(start.remaining(), end.length);
    boolean shares = valueLength >= MIN_SHARED_BYTES;
    reserve(putBytes(key.length, valueLength) - (shares ? start.remaining() : 0));
    bytes[length++] = shares ? PUT_SHARED : PUT;
    append(key, key.length);
    appendLength(valueLength);
    if (shares) {
      shared.add(start);
      sharedBytes = Math.addExact(sharedBytes, start.remaining());
    } else {
      start.get(start.position(), bytes, length, start.remaining());
      length += start.remaining();
    }
    System.arraycopy(end, 0, bytes, length, end.length);
    length += end.length;
    operations++;
  }

  /**
   * Returns the number of bytes to {@link #reserve} for a {@link #putShared} with these lengths.
   */
  public static int bufferBytes(int keyLength, int valueLength) {
    return putBytes(keyLength, valueLength) - (valueLength < MIN_SHARED_BYTES ? 0 : valueLength);
  }

  /** Adds a delete of {@code key}. Deleting a key that does not exist is not an error. */
  public void delete(byte[] key) {
    reserve(deleteBytes(key.length));
    bytes[length++] = DELETE;
    append(key, key.length);
    operations++;
  }

  /** Returns how much a put with these lengths adds to {@link #sizeBytes}. */
  public static int putBytes(int keyLength, int valueLength) {
    return deleteBytes(keyLength) + partBytes(valueLength);
  }

  /** Returns how much a delete with this key length adds to {@link #sizeBytes}. */
  public static int deleteBytes(int keyLength) {
    return 1 + partBytes(keyLength);
  }

  private static int partBytes(int length) {
    int lengthBits = Integer.SIZE - Integer.numberOfLeadingZeros(length | 1);
    return (lengthBits + 6) / 7 + length;
  }

  /** Returns the number of puts and deletes. */
  public int operations() {
    return operations;
  }

  /**
   * Returns the encoded size in bytes, which is close to what the batch adds to a write-ahead log.
   */
  public int sizeBytes() {
    return Math.addExact(length, sharedBytes);
  }

  /** Returns whether the batch has no operations. */
  public boolean isEmpty() {
    return operations == 0;
  }

  /** Removes all operations, and releases the buffer if it has grown unusually large. */
  public void clear() {
    if (bytes.length > 4 << 20) {
      bytes = new byte[4096];
    }
    bytes[0] = VERSION;
    length = HEADER_BYTES;
    operations = 0;
    shared.clear();
    sharedBytes = 0;
  }

  /** Returns the encoded batch in a new array. */
  public byte[] toBytes() {
    inlineShared();
    return Arrays.copyOf(bytes, length);
  }

  /**
   * Returns a read-only view of the encoded batch, valid until the batch changes. Only values from
   * {@link #putShared} are copied.
   */
  public ByteBuffer view() {
    inlineShared();
    return ByteBuffer.wrap(bytes, 0, length).asReadOnlyBuffer();
  }

  private void inlineShared() {
    if (shared.isEmpty()) {
      return;
    }
    ByteBuffer whole = ByteBuffer.allocate(sizeBytes());
    int copied = 0;
    for (Cursor cursor = cursor(); cursor.next(); ) {
      if (cursor.sharedValue != null) {
        int kindAt = whole.position() + cursor.start - copied;
        int restAt = cursor.at - cursor.bufferedLength;
        whole
            .put(bytes, copied, restAt - copied)
            .put(kindAt, PUT)
            .put(cursor.sharedValue.duplicate());
        copied = restAt;
      }
    }
    bytes = whole.put(bytes, copied, length - copied).array();
    length = bytes.length;
    shared.clear();
    sharedBytes = 0;
  }

  /** Passes every operation to {@code visitor}, in order. */
  public void forEach(Visitor visitor) {
    for (Cursor cursor = cursor(); cursor.next(); ) {
      if (cursor.isPut()) {
        visitor.put(cursor.key(), cursor.value());
      } else {
        visitor.delete(cursor.key());
      }
    }
  }

  /**
   * Returns a cursor before the first operation. The batch must not change while the cursor is in
   * use.
   */
  public Cursor cursor() {
    return new Cursor();
  }

  private void append(byte[] part, int partLength) {
    appendLength(partLength);
    System.arraycopy(part, 0, bytes, length, partLength);
    length += partLength;
  }

  private void appendLength(int partLength) {
    int rest = partLength;
    while (rest > 0x7F) {
      bytes[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[length++] = (byte) rest;
  }

  /** Makes room for {@code more} bytes, so that a large batch is allocated once. */
  public void reserve(int more) {
    if (bytes.length - length < more) {
      bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(length, more), bytes.length * 2));
    }
  }

  /**
   * Iterates over the operations in order, and copies only the keys and values that are requested.
   */
  public final class Cursor {
    private int at = HEADER_BYTES;
    private int start;
    private int nextShared;
    private ByteBuffer sharedValue; // null if the whole value is in the buffer
    private int bufferedLength;
    private boolean put;
    private int keyOffset;
    private int keyLength;
    private int valueLength;

    private Cursor() {}

    /** Moves to the next operation. Returns false if there is none. */
    public boolean next() {
      if (at >= length) {
        return false;
      }
      start = at;
      byte kind = bytes[at++];
      boolean isShared = kind == PUT_SHARED && nextShared < shared.size();
      if (kind != PUT && kind != DELETE && !isShared) {
        throw new IllegalArgumentException(
            "Invalid batch: unknown operation " + kind + " at byte " + (at - 1));
      }
      put = kind != DELETE;
      keyLength = skipPart();
      keyOffset = at - keyLength;
      sharedValue = isShared ? shared.get(nextShared++) : null;
      valueLength = isShared ? readLength() : put ? skipPart() : 0;
      bufferedLength = valueLength;
      if (isShared) {
        bufferedLength -= sharedValue.remaining();
        at += bufferedLength;
      }
      return true;
    }

    /** Returns {@code true} for a put and {@code false} for a delete. */
    public boolean isPut() {
      return put;
    }

    /** Returns a copy of the key. */
    public byte[] key() {
      return Arrays.copyOfRange(bytes, keyOffset, keyOffset + keyLength);
    }

    /** Returns the length of the value, or 0 for a delete. */
    public int valueLength() {
      return valueLength;
    }

    /** Returns a copy of the value. */
    public byte[] value() {
      return sharedValue != null
          ? ByteBuffer.allocate(valueLength).put(sharedValue.duplicate()).put(buffered()).array()
          : Arrays.copyOfRange(bytes, at - valueLength, at);
    }

    /**
     * Returns the value, and copies it only if it has several {@link #valueParts}. The caller must
     * not change its bytes.
     */
    public ByteBuffer valueView() {
      ByteBuffer[] parts = valueParts();
      return parts.length == 1 ? parts[0] : ByteBuffer.wrap(value());
    }

    /**
     * Returns the value's parts in order, without copying. The caller must not change their bytes.
     */
    public ByteBuffer[] valueParts() {
      if (sharedValue == null) {
        return new ByteBuffer[] {buffered()};
      }
      return bufferedLength == 0
          ? new ByteBuffer[] {sharedValue.duplicate()}
          : new ByteBuffer[] {sharedValue.duplicate(), buffered()};
    }

    private ByteBuffer buffered() {
      return ByteBuffer.wrap(bytes, at - bufferedLength, bufferedLength);
    }

    private int readLength() {
      int size = 0;
      int shift = 0;
      byte part;
      do {
        if (at >= length || shift > 28) {
          throw new IllegalArgumentException("Invalid batch: truncated at byte " + at);
        }
        part = bytes[at++];
        size |= (part & 0x7F) << shift;
        shift += 7;
      } while (part < 0);
      return size;
    }

    private int skipPart() {
      int size = readLength();
      if (size < 0 || size > length - at) {
        throw new IllegalArgumentException(
            "Invalid batch: a field of %d bytes at byte %d does not fit its length of %d"
                .formatted(size, at, length));
      }
      at += size;
      return size;
    }
  }
}
