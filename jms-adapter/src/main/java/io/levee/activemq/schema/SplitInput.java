package io.levee.activemq.schema;

import io.levee.store.Bytes;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * Joins the header and the body of a stored message to the marshalled form that they came from.
 * OpenWire reads most fields a byte at a time, so this stream takes no lock and copies nothing.
 */
final class SplitInput extends InputStream {

  private final ByteBuffer header;
  private final int bodyAt;
  private InputStream body; // null after its end

  private SplitInput(ByteBuffer header, int bodyAt, InputStream body) {
    this.header = header;
    this.bodyAt = bodyAt;
    this.body = body;
  }

  /**
   * The bytes of {@code header} after its first {@code prefixBytes}, with {@code body} put in
   * before the one at {@code contentAt}.
   */
  static DataInputStream joined(Bytes header, int prefixBytes, int contentAt, InputStream body) {
    int bodyAt = contentAt == HeaderOutput.NO_CONTENT ? header.size() : prefixBytes + contentAt;
    return new DataInputStream(
        new SplitInput(header.asBuffer().position(prefixBytes), bodyAt, body));
  }

  /** A stream of {@code bytes} alone. */
  static InputStream of(Bytes bytes) {
    return new SplitInput(bytes.asBuffer(), 0, null);
  }

  @Override
  public int read() throws IOException {
    if (isInBody()) {
      int next = body.read();
      if (next >= 0) {
        return next;
      }
      body = null;
    }
    return header.hasRemaining() ? Byte.toUnsignedInt(header.get()) : -1;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (isInBody()) {
      int count = body.read(target, offset, length);
      if (count >= 0) {
        return count;
      }
      body = null;
    }
    int count = Math.min(length, (body == null ? header.limit() : bodyAt) - header.position());
    header.get(target, offset, count);
    return count == 0 ? -1 : count;
  }

  private boolean isInBody() {
    return body != null && header.position() == bodyAt;
  }
}
