package io.levee.leveldb.engine.backup;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The calls of a session and their answers. A session reads a snapshot page by page, and passes
 * edits to the store's owner. Its first part is an empty answer.
 *
 * <pre>
 *   call   = 'P', first key, needed end, end, bytes u32   answered by (1, key, value)*, 0, end
 *          | 'Z', first key, end                          answered by the range's bytes u64
 *          | 'W', edit                                    answered by its result
 *   answer = 'S', content | 'F', error code, message, key?
 * </pre>
 *
 * <p>Keys, values, edits and results start with their length, a u32. Each call and each 'S' answer
 * ends with its CRC-32C. A failure ends the session, unless it has the key of one unreadable value.
 */
final class SessionFrame {

  static final byte PAGE = 'P';
  static final byte SIZE = 'Z';
  static final byte EDIT = 'W';
  static final byte SUCCESS = 'S';

  static final int MAX_CALL_BYTES = 4 << 20;
  static final int MAX_PAGE_BYTES = 1 << 20;

  /** Writes what follows a frame's kind. */
  interface Content {
    void writeTo(DataOutputStream out) throws IOException;
  }

  private SessionFrame() {}

  static byte[] of(byte kind, Content content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeByte(kind);
    content.writeTo(out);
    out.writeInt(checksum(bytes.toByteArray(), bytes.size()));
    return bytes.toByteArray();
  }

  /** Verifies the checksum, and returns the frame from its kind on. */
  static DataInputStream open(byte[] frame) throws IOException {
    int length = frame.length - Integer.BYTES;
    if (length < 1 || checksum(frame, length) != ByteBuffer.wrap(frame).getInt(length)) {
      throw new IOException("it does not match its checksum");
    }
    return new DataInputStream(new ByteArrayInputStream(frame, 0, length));
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }

  static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  static byte[] readBytes(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > in.available()) {
      throw new IOException("a field of " + length + " bytes does not fit into it");
    }
    return in.readNBytes(length);
  }
}
