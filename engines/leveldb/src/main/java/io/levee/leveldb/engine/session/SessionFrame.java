package io.levee.leveldb.engine.session;

import io.levee.engine.KeyRange;
import io.levee.store.Crc32c;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * The calls of a session and their answers. A session reads one snapshot, page by page or as all
 * its pieces, and passes edits to the store's owner.
 *
 * <pre>
 *   call                                         content of its answer
 *   the request                                  the store's disk reserve u64
 *   the request for a catch-up                   why it failed, or an empty text
 *   'P', first key, needed end, end, bytes u32   (1, key, value)*, 0, end
 *   'N', for the next pieces                     (1, name, length u32, piece)*, 0, ended u8
 *   'Z', first key, end                          the range's bytes u64
 *   'W', edit                                    its result
 *
 *   answer = 'S', content | 'F', error code, message, key?
 * </pre>
 *
 * <p>Keys, values, pieces, edits and results start with their length, a u32. A piece that the
 * client has is empty. Each call and answer ends with its CRC-32C. A failure ends the session,
 * unless it has the key of one unreadable value. Clients of every protocol can read a failure.
 */
final class SessionFrame {

  static final byte PAGE = 'P';
  static final byte NEXT_PIECES = 'N';
  static final byte SIZE = 'Z';
  static final byte EDIT = 'W';
  static final byte SUCCESS = 'S';
  static final byte FAILURE = 'F';

  static final KeyRange ALL_KEYS =
      KeyRange.closedOpen(new byte[0], HexFormat.of().parseHex("ff".repeat(256)));

  static final int MAX_CALL_BYTES = 4 << 20;
  static final int MAX_PAGE_BYTES = 1 << 20;

  /** Writes what follows a frame's kind. */
  interface Content {
    void writeTo(DataOutputStream out) throws IOException;
  }

  private SessionFrame() {}

  static byte[] of(byte kind, Content content) throws IOException {
    return of(new ByteArrayOutputStream(), kind, content);
  }

  /** Builds the frame in {@code bytes}, which then need not grow again for each large frame. */
  static byte[] of(ByteArrayOutputStream bytes, byte kind, Content content) throws IOException {
    bytes.reset();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeByte(kind);
    content.writeTo(out);
    int length = bytes.size();
    out.writeInt(0);
    byte[] frame = bytes.toByteArray();
    return ByteBuffer.wrap(frame).putInt(length, Crc32c.of(frame, 0, length)).array();
  }

  /** Verifies the checksum, and returns the frame from its kind on. */
  static DataInputStream open(byte[] frame) throws IOException {
    int length = frame.length - Integer.BYTES;
    if (length < 1 || Crc32c.of(frame, 0, length) != ByteBuffer.wrap(frame).getInt(length)) {
      throw new IOException("it does not match its checksum");
    }
    return new DataInputStream(new ByteArrayInputStream(frame, 0, length));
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
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return bytes;
  }
}
