package io.levee.cli.transfer.format;

import io.levee.cli.message.RawBody;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.apache.activemq.command.ActiveMQBlobMessage;
import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQMapMessage;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQObjectMessage;
import org.apache.activemq.command.ActiveMQStreamMessage;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.util.MarshallingSupport;

/** The JMS message types, and the conversion of their content to and from a readable body. */
enum BodyType {
  TEXT(ActiveMQTextMessage.DATA_STRUCTURE_TYPE),
  BYTES(ActiveMQBytesMessage.DATA_STRUCTURE_TYPE),
  MAP(ActiveMQMapMessage.DATA_STRUCTURE_TYPE),
  STREAM(ActiveMQStreamMessage.DATA_STRUCTURE_TYPE),
  OBJECT(ActiveMQObjectMessage.DATA_STRUCTURE_TYPE),
  BLOB(ActiveMQBlobMessage.DATA_STRUCTURE_TYPE),
  NONE(ActiveMQMessage.DATA_STRUCTURE_TYPE);

  /** Keeps an exported line below the reader's limit on the number of values. */
  private static final int MAX_TYPED_BYTES = 128 << 10;

  private final byte code;

  BodyType(byte code) {
    this.code = code;
  }

  static BodyType of(ActiveMQMessage message) {
    for (BodyType type : values()) {
      if (type.code == message.getDataStructureType()) {
        return type;
      }
    }
    throw new IllegalStateException("Unknown message type " + message.getDataStructureType());
  }

  ActiveMQMessage newMessage() {
    return switch (this) {
      case TEXT -> new ActiveMQTextMessage();
      case BYTES -> new ActiveMQBytesMessage();
      case MAP -> new ActiveMQMapMessage();
      case STREAM -> new ActiveMQStreamMessage();
      case OBJECT -> new ActiveMQObjectMessage();
      case BLOB -> new ActiveMQBlobMessage();
      case NONE -> new ActiveMQMessage();
    };
  }

  /** The readable body, if it encodes to exactly the same uncompressed content again. */
  Optional<Object> toJson(byte[] stored, boolean compressed) {
    if (this == OBJECT || this == BLOB || this == NONE) {
      return Optional.empty();
    }
    try {
      byte[] content = compressed ? inflate(stored) : stored;
      if (content.length
          > (this == MAP || this == STREAM ? MAX_TYPED_BYTES : RawBody.INLINE_BYTES)) {
        return Optional.empty();
      }
      Object body = decode(content);
      if (!Arrays.equals(encode(body), content)) {
        return Optional.empty();
      }
      if (body instanceof Map<?, ?> map) {
        return Optional.of(TypedValues.mapToJson(map));
      }
      return Optional.of(body instanceof List<?> list ? TypedValues.listToJson(list) : body);
    } catch (IOException | RuntimeException e) {
      return Optional.empty(); // the broker stores any bytes; the caller exports them undecoded
    }
  }

  /** The content for a readable body. */
  byte[] fromJson(Value body, boolean compressed) throws IOException {
    byte[] content =
        encode(
            switch (this) {
              case TEXT -> body.text();
              case BYTES -> body.base64();
              case MAP -> TypedValues.mapFromJson(body, 0);
              case STREAM -> TypedValues.listFromJson(body, 0);
              case OBJECT, BLOB, NONE ->
                  throw new IllegalArgumentException(
                      "A message of bodyType "
                          + Text.of(this)
                          + " takes \"rawBody\", not \"body\".");
            });
    return compressed ? deflate(content) : content;
  }

  private Object decode(byte[] content) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(content);
    return switch (this) {
      case TEXT -> TypedValues.decodeText(in, in.getInt());
      case MAP -> TypedValues.decodeMap(in, 0);
      case BYTES -> content;
      default -> {
        List<Object> values = new ArrayList<>();
        while (in.hasRemaining()) {
          values.add(TypedValues.decode(in, 1));
        }
        yield values;
      }
    };
  }

  @SuppressWarnings("unchecked") // TypedValues makes every map
  static byte[] encode(Object body) throws IOException {
    if (body instanceof byte[] bytes) {
      return bytes;
    }
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(content);
    if (body instanceof String text) {
      MarshallingSupport.writeUTF8(out, text);
    } else if (body instanceof List<?> values) {
      for (Object value : values) {
        MarshallingSupport.marshalPrimitive(out, value);
      }
    } else {
      MarshallingSupport.marshalPrimitiveMap((Map<String, Object>) body, out);
    }
    return content.toByteArray();
  }

  /** Stops one byte above the inline limit. A bytes message starts with its inflated length. */
  private byte[] inflate(byte[] stored) throws IOException {
    int skipped = this == BYTES ? Integer.BYTES : 0;
    try (InputStream in =
        new InflaterInputStream(
            new ByteArrayInputStream(stored, skipped, stored.length - skipped))) {
      byte[] content = in.readNBytes(RawBody.INLINE_BYTES + 1);
      if (this == BYTES && ByteBuffer.wrap(stored).getInt() != content.length) {
        throw new IOException("The inflated length differs from the recorded one");
      }
      return content;
    }
  }

  private byte[] deflate(byte[] content) throws IOException {
    ByteArrayOutputStream stored = new ByteArrayOutputStream();
    if (this == BYTES) {
      new DataOutputStream(stored).writeInt(content.length);
    }
    try (OutputStream out = new DeflaterOutputStream(stored)) {
      out.write(content);
    }
    return stored.toByteArray();
  }
}
