package io.levee.cli.message;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.apache.activemq.command.ActiveMQBlobMessage;
import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQMapMessage;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQObjectMessage;
import org.apache.activemq.command.ActiveMQStreamMessage;
import org.apache.activemq.command.ActiveMQTextMessage;

/** The JMS message types, and how each frames and compresses its content. */
public enum BodyType {
  TEXT(ActiveMQTextMessage.DATA_STRUCTURE_TYPE),
  BYTES(ActiveMQBytesMessage.DATA_STRUCTURE_TYPE),
  MAP(ActiveMQMapMessage.DATA_STRUCTURE_TYPE),
  STREAM(ActiveMQStreamMessage.DATA_STRUCTURE_TYPE),
  OBJECT(ActiveMQObjectMessage.DATA_STRUCTURE_TYPE),
  BLOB(ActiveMQBlobMessage.DATA_STRUCTURE_TYPE),
  NONE(ActiveMQMessage.DATA_STRUCTURE_TYPE);

  private final byte code;

  BodyType(byte code) {
    this.code = code;
  }

  public static BodyType of(ActiveMQMessage message) {
    for (BodyType type : values()) {
      if (type.code == message.getDataStructureType()) {
        return type;
      }
    }
    throw new IllegalStateException("Unknown message type " + message.getDataStructureType());
  }

  public ActiveMQMessage newMessage() {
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

  /** Opens the body in {@code content}: decompressed, and without the length before a text. */
  InputStream open(RawBody content, boolean compressed) throws IOException {
    InputStream in = content.open();
    try {
      if (compressed && this == BYTES) {
        int length = readLength(in); // the client also compresses the unused end of its buffer
        return new Prefix(new InflaterInputStream(in), length);
      }
      in = compressed ? new InflaterInputStream(in) : in;
      return this == TEXT ? new Prefix(in, readLength(in)) : in;
    } catch (IOException e) {
      in.close(); // an inflater holds native memory
      throw e;
    }
  }

  /**
   * Reverses {@link #deflate}, and stops after {@code limit} bytes.
   *
   * @throws IOException also if a bytes message holds more than its body, which would be lost
   */
  public byte[] inflate(byte[] stored, int limit) throws IOException {
    InputStream in = new ByteArrayInputStream(stored);
    int length = this == BYTES ? new DataInputStream(in).readInt() : 0;
    try (InputStream inflated = new InflaterInputStream(in)) {
      byte[] content = inflated.readNBytes(limit);
      if (this == BYTES && content.length != length) {
        throw new IOException("The inflated length differs from the recorded one");
      }
      return content;
    }
  }

  /** Compresses content as a client does. */
  public byte[] deflate(byte[] content) throws IOException {
    ByteArrayOutputStream stored = new ByteArrayOutputStream();
    if (this == BYTES) {
      new DataOutputStream(stored).writeInt(content.length);
    }
    try (OutputStream out = new DeflaterOutputStream(stored)) {
      out.write(content);
    }
    return stored.toByteArray();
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
