package io.levee.cli.message;

import static io.levee.cli.message.OpenWireValues.requireShallow;
import static io.levee.cli.message.OpenWireValues.unknown;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_32BE;

import io.levee.activemq.schema.AmqpEncoding;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Streams the body of a bytes message that holds a whole AMQP message. Proton's reader would load
 * each value whole.
 */
public final class AmqpBody {

  /** Receives the values in their order. */
  interface Sink {
    /** Whether it needs no more values. */
    boolean isDone();

    /** A number, a boolean, a character or a UUID. */
    void scalar(Object value);

    /** A string or byte array, which it must read from {@code in} unless that makes it done. */
    void bytes(InputStream in, long length) throws IOException;
  }

  private static final int BUFFER_BYTES = 512;

  /** The descriptors of AMQP's body sections, by code and by name. */
  private static final Set<Object> AMQP_BODY =
      Set.of(
          0x75L, 0x76L, 0x77L, "amqp:data:binary", "amqp:amqp-sequence:list", "amqp:amqp-value:*");

  /** The format codes of binaries and strings. */
  private static final Set<Integer> AMQP_PAYLOADS = Set.of(0xa0, 0xa1, 0xb0, 0xb1);

  private final DataInputStream in;
  private final Sink sink;

  /** {@link #payload} needs no sink. */
  AmqpBody(InputStream body, Sink sink) {
    this.in = new DataInputStream(new BufferedInputStream(body, BUFFER_BYTES));
    this.sink = sink;
  }

  static boolean isAmqp(FoundMessage found) throws IOException {
    return found.jms().isPresent() && AmqpEncoding.isIn(found.jms().get().headers());
  }

  /**
   * The first {@code limit} bytes of the text or binary in a message that holds a whole AMQP
   * message. Empty for any other, and for one that is malformed, which is then shown as stored.
   */
  public static Optional<byte[]> payload(FoundMessage message, int limit) {
    try {
      if (!isAmqp(message)) {
        return Optional.empty();
      }
      try (InputStream in = message.openBody()) {
        return new AmqpBody(in, null).payload(limit);
      }
    } catch (IOException malformed) {
      return Optional.empty();
    }
  }

  /** Skips the sections around the body, which hold the address, the IDs and the properties. */
  void values() throws IOException {
    int marker;
    while (!sink.isDone() && (marker = in.read()) >= 0) {
      value(startsBody(marker), 0);
    }
  }

  /** Up to {@code limit} bytes of an AMQP body; empty unless it is one string or binary. */
  private Optional<byte[]> payload(int limit) throws IOException {
    byte[] payload = null;
    int marker;
    while ((payload == null || payload.length < limit) && (marker = in.read()) >= 0) {
      if (!startsBody(marker)) {
        value(false, 0);
        continue;
      }
      int code = in.readUnsignedByte();
      if (payload != null || !AMQP_PAYLOADS.contains(code)) {
        return Optional.empty();
      }
      payload = in.readNBytes((int) Math.min(limit, size(code)));
    }
    return Optional.ofNullable(payload);
  }

  /** Reads the descriptor of a section. */
  private boolean startsBody(int marker) throws IOException {
    if (marker != 0) {
      throw unknown(marker);
    }
    int code = in.readUnsignedByte();
    return AMQP_BODY.contains(
        switch (code) {
          case 0x53 -> Long.valueOf(in.readUnsignedByte());
          case 0x80 -> Long.valueOf(in.readLong());
          case 0xa3 -> new String(in.readNBytes(in.readUnsignedByte()), ISO_8859_1);
          default -> throw unknown(code);
        });
  }

  /** The format codes are those of AMQP 1.0, part 1, section 1.6. */
  private void value(boolean wanted, int depth) throws IOException {
    requireShallow(depth);
    int code = in.readUnsignedByte();
    if (code == 0) { // a descriptor and its value
      value(false, depth + 1);
      value(wanted, depth + 1);
      return;
    }
    long size = size(code);
    if (!wanted) {
      in.skipNBytes(size);
      return;
    }
    switch (code) {
      case 0x41, 0x42 -> sink.scalar(code == 0x41);
      case 0x43, 0x44 -> sink.scalar(0);
      case 0x50, 0x52, 0x53 -> sink.scalar(in.readUnsignedByte());
      case 0x51, 0x54, 0x55 -> sink.scalar(in.readByte());
      case 0x56 -> sink.scalar(in.readBoolean());
      case 0x60 -> sink.scalar(in.readUnsignedShort());
      case 0x61 -> sink.scalar(in.readShort());
      case 0x70 -> sink.scalar(readUnsignedInt());
      case 0x71 -> sink.scalar(in.readInt());
      case 0x72 -> sink.scalar(in.readFloat());
      case 0x73 -> sink.scalar(new String(in.readNBytes(Integer.BYTES), UTF_32BE));
      case 0x80 -> sink.scalar(Long.toUnsignedString(in.readLong()));
      case 0x81, 0x83 -> sink.scalar(in.readLong());
      case 0x82 -> sink.scalar(in.readDouble());
      case 0x98 -> sink.scalar(new UUID(in.readLong(), in.readLong()));
      case 0xc0, 0xc1, 0xd0, 0xd1 -> {
        boolean map = (code & 1) == 1;
        long count = code < 0xd0 ? in.readUnsignedByte() : readUnsignedInt();
        for (long at = 0; at < count && !sink.isDone(); at++) {
          value(!map || at % 2 == 1, depth + 1);
        }
      }
      default -> sink.bytes(in, size); // strings and binaries; also arrays and decimals, as stored
    }
  }

  /** How many bytes follow. The code's upper half is their number, or the width of that number. */
  private long size(int code) throws IOException {
    return switch (code >> 4) {
      case 0x4 -> 0;
      case 0x5, 0x6, 0x7, 0x8, 0x9 -> 1L << ((code >> 4) - 0x5);
      case 0xa, 0xc, 0xe -> in.readUnsignedByte();
      case 0xb, 0xd, 0xf -> readUnsignedInt();
      default -> throw unknown(code);
    };
  }

  private long readUnsignedInt() throws IOException {
    return Integer.toUnsignedLong(in.readInt());
  }
}
