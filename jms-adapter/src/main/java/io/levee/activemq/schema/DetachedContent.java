package io.levee.activemq.schema;

import io.levee.store.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.apache.activemq.command.CommandTypes;
import org.apache.activemq.command.Message;
import org.apache.activemq.util.ByteSequence;

/** Reads and writes the stored header of a message whose content is streamed separately. */
public final class DetachedContent {

  /** How a message is split between the stored header and the stored body. */
  public enum Layout {
    /** The body is the message's content. */
    CONTENT_IN_BODY,
    /** The header is the whole message, and the body is unused. */
    ALL_IN_HEADER,
    /** The body is the whole message. */
    ALL_IN_BODY,
    /** The adapter did not write this header. */
    FOREIGN
  }

  private final JmsMessages messages;

  public DetachedContent(JmsMessages messages) {
    this.messages = messages;
  }

  /** Inspects only the prefix of {@code header}; unmarshalling the rest can still fail. */
  public static Layout layout(Bytes header, long bodySize) {
    ByteBuffer fields = header.asBuffer();
    if (header.size() <= JmsMessages.PREFIX_BYTES
        || fields.get(0) != JmsMessages.FORMAT
        || fields.get(1) < 1
        || fields.get(1) > CommandTypes.PROTOCOL_VERSION) {
      return Layout.FOREIGN;
    }
    int contentAt = fields.getInt(JmsMessages.CONTENT_AT);
    if (contentAt == HeaderOutput.NO_CONTENT) {
      return Layout.ALL_IN_HEADER;
    }
    if (contentAt == JmsMessages.ALL_IN_BODY) {
      return Layout.ALL_IN_BODY;
    }
    boolean inside =
        contentAt >= Integer.BYTES && contentAt <= header.size() - JmsMessages.PREFIX_BYTES;
    return inside && fields.getInt(lengthAt(fields)) == bodySize
        ? Layout.CONTENT_IN_BODY
        : Layout.FOREIGN;
  }

  /** The message of a {@link Layout#CONTENT_IN_BODY} header, with an empty content. */
  public Message unmarshal(Bytes header) throws IOException {
    return messages.unmarshal(withLength(header, 0), InputStream.nullInputStream());
  }

  /** The header of {@code message} for a body of {@code size} bytes. Replaces its content. */
  public Bytes header(Message message, int size) throws IOException {
    message.setContent(new ByteSequence(new byte[1]));
    return withLength(messages.header(message), size);
  }

  private static Bytes withLength(Bytes header, int length) {
    ByteBuffer fields = ByteBuffer.wrap(header.toArray());
    return Bytes.wrap(fields.putInt(lengthAt(fields), length).array());
  }

  private static int lengthAt(ByteBuffer header) {
    return JmsMessages.PREFIX_BYTES + header.getInt(JmsMessages.CONTENT_AT) - Integer.BYTES;
  }
}
