package io.levee.activemq.schema;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.activemq.command.Message;
import org.apache.activemq.util.ByteArrayOutputStream;
import org.apache.activemq.util.ByteSequence;
import org.apache.activemq.util.MarshallingSupport;

/**
 * Reads or writes one property, and leaves the bytes of the others as they are. ActiveMQ's own
 * methods decode and encode them all, which damages text outside the Basic Multilingual Plane, and
 * fails if one is malformed.
 */
public final class RawProperties {

  private static final int MAX_DEPTH = 100;

  private record Entry(int start, int value, int end) {}

  private RawProperties() {}

  /** Returns null if the message has no such text, or if a malformed property precedes it. */
  public static String get(Message message, String name) throws IOException {
    ByteSequence marshalled = message.getMarshalledProperties();
    if (marshalled == null) {
      return message.getProperty(name) instanceof String text ? text : null;
    }
    Entry entry = find(marshalled, name);
    if (entry == null) {
      return null;
    }
    DataInputStream in =
        new DataInputStream(
            new ByteArrayInputStream(
                marshalled.getData(), entry.value(), entry.end() - entry.value()));
    return switch (in.readByte()) {
      case MarshallingSupport.STRING_TYPE -> in.readUTF();
      case MarshallingSupport.BIG_STRING_TYPE -> {
        in.reset(); // the method that reads only the text differs between ActiveMQ's versions
        yield MarshallingSupport.unmarshalPrimitive(in).toString();
      }
      default -> null;
    };
  }

  static boolean has(Message message, String name) throws IOException {
    ByteSequence marshalled = message.getMarshalledProperties();
    return marshalled == null ? message.getProperty(name) != null : find(marshalled, name) != null;
  }

  /** Removes the property if {@code value} is null. It comes first, where it can always be read. */
  public static void set(Message message, String name, Object value) throws IOException {
    if (value == null && !has(message, name)) {
      return;
    }
    message.beforeMarshall(null);
    ByteSequence old = message.getMarshalledProperties();
    if (old == null || old.getLength() < Integer.BYTES) {
      old = new ByteSequence(new byte[Integer.BYTES]);
    }
    Entry entry = find(old, name);
    int first = old.getOffset() + Integer.BYTES;
    int end = old.getOffset() + old.getLength();
    int count = Math.max(0, buffer(old).getInt());

    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeInt(count - (entry == null ? 0 : 1) + (value == null ? 0 : 1));
    if (value != null) {
      out.writeUTF(name);
      MarshallingSupport.marshalPrimitive(out, value);
    }
    out.write(old.getData(), first, (entry == null ? end : entry.start()) - first);
    if (entry != null) {
      out.write(old.getData(), entry.end(), end - entry.end());
    }
    message.clearProperties();
    message.setMarshalledProperties(new ByteSequence(bytes.toByteArray()));
  }

  private static ByteBuffer buffer(ByteSequence bytes) {
    return ByteBuffer.wrap(bytes.getData(), bytes.getOffset(), bytes.getLength());
  }

  private static Entry find(ByteSequence marshalled, String name) {
    ByteBuffer wanted = ByteBuffer.wrap(name.getBytes(StandardCharsets.UTF_8));
    ByteBuffer in = buffer(marshalled);
    try {
      for (int left = in.getInt(); left > 0; left--) {
        int start = in.position();
        int length = Short.toUnsignedInt(in.getShort());
        skip(in, length);
        int value = in.position();
        skipValue(in, 0);
        if (in.slice(value - length, length).equals(wanted)) {
          return new Entry(start, value, in.position());
        }
      }
      return null;
    } catch (BufferUnderflowException | IllegalArgumentException malformed) {
      return null; // such a message must still be movable
    }
  }

  private static void skipValue(ByteBuffer in, int depth) {
    byte type = in.get();
    switch (type) {
      case MarshallingSupport.NULL -> {}
      case MarshallingSupport.BOOLEAN_TYPE, MarshallingSupport.BYTE_TYPE -> skip(in, 1);
      case MarshallingSupport.CHAR_TYPE, MarshallingSupport.SHORT_TYPE -> skip(in, 2);
      case MarshallingSupport.INTEGER_TYPE, MarshallingSupport.FLOAT_TYPE -> skip(in, 4);
      case MarshallingSupport.LONG_TYPE, MarshallingSupport.DOUBLE_TYPE -> skip(in, 8);
      case MarshallingSupport.STRING_TYPE -> skip(in, Short.toUnsignedInt(in.getShort()));
      case MarshallingSupport.BYTE_ARRAY_TYPE, MarshallingSupport.BIG_STRING_TYPE ->
          skip(in, in.getInt());
      case MarshallingSupport.MAP_TYPE, MarshallingSupport.LIST_TYPE -> {
        if (depth == MAX_DEPTH) {
          throw new IllegalArgumentException("Nested too deeply");
        }
        for (int left = in.getInt(); left > 0; left--) {
          if (type == MarshallingSupport.MAP_TYPE) {
            skip(in, Short.toUnsignedInt(in.getShort()));
          }
          skipValue(in, depth + 1);
        }
      }
      default -> throw new IllegalArgumentException("Unknown type " + type);
    }
  }

  private static void skip(ByteBuffer in, int length) {
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    in.position(in.position() + length);
  }
}
