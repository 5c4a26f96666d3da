package io.levee.cli.browse;

import io.levee.cli.message.FoundMessage;
import io.levee.cli.message.JmsEnvelope;
import io.levee.cli.message.Payload;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.InflaterInputStream;
import org.apache.activemq.command.CommandTypes;

/** Opens the body of a message as a stream, decompressed and without OpenWire's framing. */
final class BodyStream {

  /** The kinds of body. A raw one was not stored by the broker. */
  enum Type {
    TEXT,
    BYTES,
    MAP,
    STREAM,
    OBJECT,
    BLOB,
    MESSAGE,
    RAW;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private BodyStream() {}

  static Type type(FoundMessage message) {
    if (message.jms().isEmpty()) {
      return Type.RAW;
    }
    return switch (message.jms().get().message().getDataStructureType()) {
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
  static Optional<Payload> stored(FoundMessage message) {
    return message.jms().map(JmsEnvelope::content).orElse(Optional.of(message.body()));
  }

  /** The caller closes the stream. A message without a body has an empty one. */
  static InputStream open(FoundMessage message) throws IOException {
    Optional<Payload> stored = stored(message).filter(body -> body.size() > 0);
    if (stored.isEmpty()) {
      return InputStream.nullInputStream();
    }
    InputStream in = stored.get().open();
    if (message.jms().filter(jms -> jms.message().isCompressed()).isPresent()) {
      if (type(message) == Type.BYTES) {
        skipLength(in);
      }
      in = new InflaterInputStream(in);
    }
    if (type(message) == Type.TEXT) {
      skipLength(in);
    }
    return in;
  }

  private static void skipLength(InputStream in) throws IOException {
    new DataInputStream(in).readInt();
  }
}
