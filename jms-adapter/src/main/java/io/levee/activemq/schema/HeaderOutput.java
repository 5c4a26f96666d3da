package io.levee.activemq.schema;

import io.levee.store.Bytes;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.activemq.util.ByteSequence;

/**
 * Takes the marshalled form of a message without its content. The marshaller writes the content's
 * own array; it is recognised by that, left out, and its place is remembered. So the broker's live
 * message needs neither a copy nor a change.
 */
final class HeaderOutput extends OutputStream {

  /** The place of the content in a message that has none. */
  static final int NO_CONTENT = -1;

  private final ByteSequence content;
  // A marshaller writes byte by byte, and a ByteArrayOutputStream would lock for each.
  private byte[] bytes = new byte[512];
  private int size = JmsMessages.PREFIX_BYTES;
  private int contentAt = NO_CONTENT;

  HeaderOutput(ByteSequence content) {
    this.content = content;
  }

  @Override
  public void write(int value) {
    reserve(1);
    bytes[size++] = (byte) value;
  }

  @Override
  public void write(byte[] data, int offset, int length) {
    if (contentAt == NO_CONTENT && isContent(data, offset, length)) {
      contentAt = size - JmsMessages.PREFIX_BYTES;
    } else {
      reserve(length);
      System.arraycopy(data, offset, bytes, size, length);
      size += length;
    }
  }

  private void reserve(int length) {
    if (length > bytes.length - size) {
      bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(size, length), 2 * bytes.length));
    }
  }

  /** Returns the stored header: the prefix, and what was written. */
  Bytes toHeader(byte priority) {
    ByteBuffer.wrap(bytes)
        .put(JmsMessages.FORMAT)
        .put((byte) OpenWire.VERSION)
        .put(priority)
        .putInt(contentAt);
    return Bytes.copyOf(bytes, 0, size);
  }

  @SuppressWarnings("ReferenceEquality") // the same array, not an equal one
  private boolean isContent(byte[] data, int offset, int length) {
    return content != null
        && data == content.getData()
        && offset == content.getOffset()
        && length == content.getLength();
  }
}
