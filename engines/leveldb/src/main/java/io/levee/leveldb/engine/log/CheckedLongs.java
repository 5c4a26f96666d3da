package io.levee.leveldb.engine.log;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/** A fixed number of u64 fields followed by their CRC-32C. */
final class CheckedLongs {

  private CheckedLongs() {}

  static int bytes(int fields) {
    return fields * Long.BYTES + Integer.BYTES;
  }

  static ByteBuffer encode(long... fields) {
    ByteBuffer out = ByteBuffer.allocate(bytes(fields.length));
    for (long field : fields) {
      out.putLong(field);
    }
    return out.putInt(checksum(out.duplicate().flip())).flip();
  }

  /** Empty if {@code in} is too short or the checksum is wrong. */
  static Optional<long[]> decode(ByteBuffer in, int count) {
    if (in.remaining() < bytes(count)) {
      return Optional.empty();
    }
    int expected = checksum(in.slice(in.position(), count * Long.BYTES));
    long[] fields = new long[count];
    for (int i = 0; i < count; i++) {
      fields[i] = in.getLong();
    }
    return in.getInt() == expected ? Optional.of(fields) : Optional.empty();
  }

  private static int checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
