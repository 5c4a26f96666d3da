package io.levee.cli.message;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.InflaterInputStream;
import org.apache.activemq.command.CommandTypes;

/** Opens the body of a message as a stream, decompressed and without OpenWire's framing. */
public final class BodyStream {

  /** The kinds of body. A raw one was not stored by the broker. */
  public enum Type {
    TEXT,
    BYTES,
    MAP,
    STREAM,
    OBJECT,
    BLOB,
    MESSAGE,
    RAW;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private BodyStream() {}

  public static Type type(FoundMessage message) {
    if (message.jms().isEmpty()) {
      return Type.RAW;
    }
    return switch (message.jms().get().headers().getDataStructureType()) {
      case CommandTypes.ACTIVEMQ_TEXT_MESSAGE -> Type.TEXT;
      case CommandTypes.ACTIVEMQ_BYTES_MESSAGE -> Type.BYTES;
      case CommandTypes.ACTIVEMQ_MAP_MESSAGE -> Type.MAP;
      case CommandTypes.ACTIVEMQ_STREAM_MESSAGE -> Type.STREAM;
      case CommandTypes.ACTIVEMQ_OBJECT_MESSAGE -> Type.OBJECT;
      case CommandTypes.ACTIVEMQ_BLOB_MESSAGE -> Type.BLOB;
      default -> Type.MESSAGE;
    };
  }

  /** The body as it is stored; empty if a JMS message has none. */
  public static Optional<RawBody> stored(FoundMessage message) {
    return message.jms().map(JmsMessage::content).orElse(Optional.of(message.body()));
  }

  /** The caller closes the stream. A message without a body has an empty one. */
  public static InputStream open(FoundMessage message) throws IOException {
    Optional<RawBody> stored = stored(message).filter(body -> body.size() > 0);
    if (stored.isEmpty()) {
      return InputStream.nullInputStream();
    }
    InputStream in = stored.get().open();
    try {
      if (message.jms().filter(jms -> jms.headers().isCompressed()).isPresent()) {
        if (type(message) == Type.BYTES) {
          // The client also compresses the unused end of its buffer.
          int length = readLength(in);
          return new Prefix(new InflaterInputStream(in), length);
        }
        in = new InflaterInputStream(in);
      }
      return type(message) == Type.TEXT ? new Prefix(in, readLength(in)) : in;
    } catch (IOException e) {
      in.close(); // an inflater holds native memory
      throw e;
    }
  }

  /**
   * The first {@code limit} bytes of the text or binary in a message that holds a whole AMQP
   * message. Empty for any other, and for one that is malformed, which is then shown as stored.
   */
  public static Optional<byte[]> amqpPayload(FoundMessage message, int limit) {
    try {
      if (!BodyValues.isAmqp(message)) {
        return Optional.empty();
      }
      try (InputStream in = open(message)) {
        return new BodyValues(in, null).amqpPayload(limit);
      }
    } catch (IOException malformed) {
      return Optional.empty();
    }
  }

  private static int readLength(InputStream in) throws IOException {
    return Math.max(0, new DataInputStream(in).readInt());
  }

  /** Exactly the first bytes of a stream. */
  private static final class Prefix extends InputStream {
    private final InputStream in;
    private int remaining;

    Prefix(InputStream in, int length) {
      this.in = in;
      this.remaining = length;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (remaining == 0) {
        return length == 0 ? 0 : -1;
      }
      int count = in.read(target, offset, Math.min(length, remaining));
      if (count < 0) {
        throw new EOFException("the body is " + remaining + " bytes shorter than it declares");
      }
      remaining -= count;
      return count;
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
