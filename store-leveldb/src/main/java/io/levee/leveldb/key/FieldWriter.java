package io.levee.leveldb.key;

import io.levee.store.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Appends fixed-width big-endian fields to a growing array. */
final class FieldWriter {

  private byte[] bytes;
  private int length;

  FieldWriter(int expectedBytes) {
    bytes = new byte[expectedBytes];
  }

  FieldWriter u8(int value) {
    reserve(1);
    bytes[length++] = (byte) value;
    return this;
  }

  FieldWriter u32(int value) {
    reserve(Integer.BYTES);
    u32At(length, value);
    length += Integer.BYTES;
    return this;
  }

  FieldWriter u64(long value) {
    reserve(Long.BYTES);
    u32At(length, (int) (value >>> 32));
    u32At(length + Integer.BYTES, (int) value);
    length += Long.BYTES;
    return this;
  }

  FieldWriter raw(byte[] value) {
    reserve(value.length);
    System.arraycopy(value, 0, bytes, length, value.length);
    length += value.length;
    return this;
  }

  /** Appends the contents of another writer. */
  FieldWriter raw(FieldWriter gathered) {
    reserve(gathered.length);
    System.arraycopy(gathered.bytes, 0, bytes, length, gathered.length);
    length += gathered.length;
    return this;
  }

  FieldWriter raw(Bytes value) {
    reserve(value.size());
    value.copyTo(0, bytes, length, value.size());
    length += value.size();
    return this;
  }

  /** Appends the length as u32, then the bytes. */
  FieldWriter sized(Bytes value) {
    return u32(value.size()).raw(value);
  }

  /** Appends the length as u32, then the text as UTF-8. */
  FieldWriter text(String value) {
    byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
    return u32(utf8.length).raw(utf8);
  }

  /** How many bytes were appended. */
  int size() {
    return length;
  }

  /** Sets a field that was appended before at {@code offset}. */
  void u32At(int offset, int value) {
    // Plain stores: a VarHandle or a ByteBuffer gives the JIT many times the code to compile.
    byte[] out = bytes;
    out[offset] = (byte) (value >>> 24);
    out[offset + 1] = (byte) (value >>> 16);
    out[offset + 2] = (byte) (value >>> 8);
    out[offset + 3] = (byte) value;
  }

  /** Appends the checksum, and returns the stored form under {@code key}. */
  byte[] sealed(byte[] key) {
    int valueBytes = length;
    return u32(Seal.checksum(key, bytes, valueBytes)).toArray();
  }

  byte[] toArray() {
    return bytes.length == length ? bytes : Arrays.copyOf(bytes, length);
  }

  private void reserve(int more) {
    if (bytes.length - length < more) {
      bytes = Arrays.copyOf(bytes, Math.max(length + more, bytes.length * 2));
    }
  }
}
