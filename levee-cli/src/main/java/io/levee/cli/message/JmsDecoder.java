package io.levee.cli.message;

import static io.levee.activemq.schema.JmsMessages.ALL_IN_BODY;
import static io.levee.activemq.schema.JmsMessages.CONTENT_AT;
import static io.levee.activemq.schema.JmsMessages.PREFIX_BYTES;

import io.levee.activemq.StoredHeader;
import io.levee.activemq.schema.DetachedContent;
import io.levee.activemq.schema.JmsMessages;
import io.levee.activemq.schema.OpenWire;
import io.levee.store.Bytes;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.CommandTypes;
import org.apache.activemq.openwire.OpenWireFormat;

/**
 * Recognises the broker's messages among stored bytes of any origin, and decodes their headers. The
 * stored form is described in {@link JmsMessages}. Not thread-safe.
 */
public final class JmsDecoder {

  /** The header of a log message that holds the broker's message without its content. */
  public static final String LOG_HEADER = "jms";

  private static final int VERSION_AT = 1;

  private final Map<Integer, OpenWireFormat> formats = new HashMap<>();
  private final boolean strict;

  private JmsDecoder(boolean strict) {
    this.strict = strict;
  }

  /**
   * Accepts only the exact form that the adapter writes, and shows a raw AMQP message's headers.
   */
  public static JmsDecoder strict() {
    return new JmsDecoder(true);
  }

  /** Accepts what a broker would deliver: it ignores the bytes that follow a message. */
  public static JmsDecoder lenient() {
    return new JmsDecoder(false);
  }

  /**
   * Returns the message, or empty if the adapter did not write {@code header}.
   *
   * @throws UncheckedIOException if the headers are stored in the body and it cannot be read
   */
  public Optional<JmsMessage> decode(Bytes header, RawBody body) {
    Optional<JmsMessage> message = decodeStored(header, body);
    try {
      return strict && message.isPresent() && body.size() <= RawBody.INLINE_BYTES
          ? Optional.of(message.get().withAmqpHeaders())
          : message;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Optional<JmsMessage> decodeStored(Bytes header, RawBody body) {
    return switch (DetachedContent.layout(header, body.size())) {
      case FOREIGN -> Optional.empty();
      case ALL_IN_HEADER ->
          unmarshal(version(header), header.toArray(), PREFIX_BYTES).map(JmsMessage::split);
      case ALL_IN_BODY ->
          strict && StoredHeader.messageId(header).isEmpty()
              ? Optional.empty()
              : unmarshal(version(header), readAll(body), 0).map(JmsMessage::split);
      case CONTENT_IN_BODY ->
          unmarshal(version(header), withEmptyContent(header), PREFIX_BYTES)
              .map(message -> new JmsMessage(message, Optional.of(body)));
    };
  }

  /**
   * Whether the stored {@code body} is certainly raw bytes, or the intact and uncompressed content
   * of a text or bytes message. It costs a fraction of {@link #decode}.
   */
  static boolean isPlain(Bytes header, Bytes body) {
    DetachedContent.Layout layout = DetachedContent.layout(header, body.size());
    if (layout != DetachedContent.Layout.CONTENT_IN_BODY) {
      return layout == DetachedContent.Layout.FOREIGN;
    }
    ByteBuffer fields = header.asBuffer();
    byte type = fields.get(PREFIX_BYTES);
    boolean text =
        type == CommandTypes.ACTIVEMQ_TEXT_MESSAGE
            && body.size() >= Integer.BYTES
            && body.asBuffer().getInt(0) == body.size() - Integer.BYTES;
    // A whole AMQP message starts with 0, and its numbers are not stored as text.
    boolean bytes =
        type == CommandTypes.ACTIVEMQ_BYTES_MESSAGE
            && !body.isEmpty()
            && body.asBuffer().get(0) != 0;
    // In every OpenWire version, the content is followed by the optional properties, and then by
    // three flags: for a data structure, for a target consumer, and for compression.
    int properties = PREFIX_BYTES + fields.getInt(CONTENT_AT);
    if (!(text || bytes) || properties + 1 + Integer.BYTES > header.size()) {
      return false;
    }
    long length =
        fields.get(properties) == 0
            ? 0
            : Integer.BYTES + Integer.toUnsignedLong(fields.getInt(properties + 1));
    long flags = properties + 1 + length;
    return flags + 2 < header.size()
        && fields.getShort((int) flags) == 0
        && fields.get((int) flags + 2) == 0;
  }

  private static int version(Bytes header) {
    return header.asBuffer().get(VERSION_AT);
  }

  /** With the length of its content set to 0, a header is a complete message. */
  private static byte[] withEmptyContent(Bytes header) {
    ByteBuffer bytes = ByteBuffer.wrap(header.toArray());
    return bytes.putInt(PREFIX_BYTES + bytes.getInt(CONTENT_AT) - Integer.BYTES, 0).array();
  }

  /** The message of a scheduled job. The store does not record its OpenWire version. */
  Optional<JmsMessage> decodeScheduled(Bytes payload) {
    byte[] bytes = payload.toArray();
    Optional<ActiveMQMessage> message = Optional.empty();
    for (int version = CommandTypes.PROTOCOL_VERSION;
        message.isEmpty() && version >= CommandTypes.PROTOCOL_LEGACY_STORE_VERSION;
        version--) {
      message = unmarshal(version, bytes, Integer.BYTES); // after the size prefix
    }
    return message.map(JmsMessage::split);
  }

  /**
   * The newest OpenWire version, up to a broker's default, in which {@code payload} is exactly one
   * message. Returns the default if there is none.
   */
  public static int scheduledVersion(Bytes payload) {
    JmsDecoder decoder = strict();
    byte[] bytes = payload.toArray();
    for (int version = OpenWireFormat.DEFAULT_STORE_VERSION; version > 0; version--) {
      if (decoder.unmarshal(version, bytes, Integer.BYTES).isPresent()) {
        return version;
      }
    }
    return OpenWireFormat.DEFAULT_STORE_VERSION;
  }

  private static byte[] readAll(RawBody body) {
    try {
      return body.readAll();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Optional<ActiveMQMessage> unmarshal(int version, byte[] bytes, int from) {
    try {
      OpenWireFormat format = formats.computeIfAbsent(version, OpenWire::format);
      // A length in foreign bytes must not allocate more than there is.
      format.setMaxFrameSizeEnabled(true);
      format.setMaxFrameSize(bytes.length);
      InputStream in = new ByteArrayInputStream(bytes, from, bytes.length - from);
      return format.unmarshal(new DataInputStream(in)) instanceof ActiveMQMessage message
              && message.getMessageId() != null
              && (!strict || in.available() == 0)
          ? Optional.of(message)
          : Optional.empty();
    } catch (IOException | RuntimeException e) {
      return Optional.empty(); // an application's own bytes that begin like the adapter's
    }
  }
}
