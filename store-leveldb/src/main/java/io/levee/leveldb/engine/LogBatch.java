package io.levee.leveldb.engine;

import io.levee.engine.Batch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Operations that LevelDB does together, and the record that its log has of them:
 *
 * <pre>
 *   record = sequence u64, operations u32, (put | delete)*      little-endian
 *   put    = 1 u8, key length varint, key, value length varint, value
 *   delete = 0 u8, key length varint, key
 * </pre>
 *
 * <p>The sequence is that of the first operation; each of the others has the next. Keys and values
 * are not copied. Used by one thread at a time.
 */
final class LogBatch implements Batch.Visitor {

  /** What a record has before its first operation. */
  static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;

  private static final byte DELETE = 0;
  private static final byte PUT = 1;

  private final List<byte[]> keys = new ArrayList<>();
  private final List<byte[]> values = new ArrayList<>(); // null where the key is deleted
  private int sizeBytes = HEADER_BYTES;

  @Override
  public void put(byte[] key, byte[] value) {
    add(key, value, Batch.putBytes(key.length, value.length));
  }

  @Override
  public void delete(byte[] key) {
    add(key, null, Batch.deleteBytes(key.length));
  }

  private void add(byte[] key, byte[] value, int bytes) {
    keys.add(key);
    values.add(value);
    sizeBytes = Math.addExact(sizeBytes, bytes);
  }

  int operations() {
    return keys.size();
  }

  /** The length of its record. */
  int sizeBytes() {
    return sizeBytes;
  }

  /** Hands on every operation, in order; nobody may change the arrays. */
  void forEach(BiConsumer<byte[], byte[]> put, Consumer<byte[]> delete) {
    for (int i = 0; i < keys.size(); i++) {
      if (values.get(i) == null) {
        delete.accept(keys.get(i));
      } else {
        put.accept(keys.get(i), values.get(i));
      }
    }
  }

  /** Writes its record, in which the first operation has the number {@code sequence}. */
  void writeTo(LogWriter out, long sequence) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    out.put(header.putLong(sequence).putInt(keys.size()).array());
    for (int i = 0; i < keys.size(); i++) {
      byte[] value = values.get(i);
      out.put(value == null ? DELETE : PUT);
      putWithLength(keys.get(i), out);
      if (value != null) {
        putWithLength(value, out);
      }
    }
  }

  private static void putWithLength(byte[] part, LogWriter out) throws IOException {
    int rest = part.length;
    for (; rest > 0x7F; rest >>>= 7) {
      out.put((byte) (rest | 0x80));
    }
    out.put((byte) rest);
    out.put(part);
  }
}
