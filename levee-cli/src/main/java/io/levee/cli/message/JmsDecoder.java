package io.levee.cli.message;

import static io.levee.activemq.codec.JmsMessages.ALL_IN_BODY;
import static io.levee.activemq.codec.JmsMessages.CONTENT_AT;
import static io.levee.activemq.codec.JmsMessages.PREFIX_BYTES;

import io.levee.activemq.StoredHeader;
import io.levee.activemq.codec.DetachedContent;
import io.levee.activemq.codec.JmsMessages;
import io.levee.activemq.codec.OpenWire;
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
import org.apache.activemq.command.CommandTypes;
import org.apache.activemq.command.Message;
import org.apache.activemq.openwire.OpenWireFormat;
import org.apache.activemq.util.ByteSequence;

/**
 * Recognises the broker's messages among stored bytes of any origin, and decodes their headers. The
 * stored form is described in {@link JmsMessages}. Not thread-safe.
 */
final class JmsDecoder {

  private static final int VERSION_AT = 1;

  private final Map<Integer, OpenWireFormat> formats = new HashMap<>();

  /** Empty if the adapter did not write {@code header}. */
  Optional<JmsEnvelope> decode(Bytes header, Payload body) {
    return switch (DetachedContent.layout(header, body.size())) {
      case FOREIGN -> Optional.empty();
      case ALL_IN_HEADER ->
          unmarshal(version(header), header.toArray(), PREFIX_BYTES).map(JmsDecoder::whole);
      case ALL_IN_BODY ->
          StoredHeader.messageId(header)
              .flatMap(id -> unmarshal(version(header), readAll(body), 0))
              .map(JmsDecoder::whole);
      case CONTENT_IN_BODY ->
          unmarshal(version(header), withEmptyContent(header), PREFIX_BYTES)
              .map(message -> new JmsEnvelope(message, Optional.of(body)));
    };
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
  Optional<JmsEnvelope> decodeScheduled(Bytes payload) {
    byte[] bytes = payload.toArray();
    Optional<Message> message = Optional.empty();
    for (int version = CommandTypes.PROTOCOL_VERSION;
        message.isEmpty() && version >= CommandTypes.PROTOCOL_LEGACY_STORE_VERSION;
        version--) {
      message = unmarshal(version, bytes, Integer.BYTES); // after the size prefix
    }
    return message.map(JmsDecoder::whole);
  }

  private static JmsEnvelope whole(Message message) {
    ByteSequence content = message.getContent();
    return new JmsEnvelope(
        message,
        Optional.ofNullable(content)
            .map(
                bytes ->
                    new Payload(
                        bytes.length,
                        () -> new ByteArrayInputStream(bytes.data, bytes.offset, bytes.length))));
  }

  private static byte[] readAll(Payload body) {
    try (InputStream in = body.open()) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Optional<Message> unmarshal(int version, byte[] bytes, int from) {
    try {
      OpenWireFormat format = formats.computeIfAbsent(version, OpenWire::format);
      // A length in foreign bytes must not allocate more than there is.
      format.setMaxFrameSizeEnabled(true);
      format.setMaxFrameSize(bytes.length);
      InputStream in = new ByteArrayInputStream(bytes, from, bytes.length - from);
      return format.unmarshal(new DataInputStream(in)) instanceof Message message
              && message.getMessageId() != null
              && in.available() == 0
          ? Optional.of(message)
          : Optional.empty();
    } catch (IOException | RuntimeException e) {
      return Optional.empty(); // an application's own bytes that begin like the adapter's
    }
  }
}
