package io.levee.activemq.schema;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UTFDataFormatException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.activemq.command.Message;
import org.apache.activemq.util.ByteArrayOutputStream;
import org.apache.activemq.util.ByteSequence;
import org.apache.activemq.util.MarshallingSupport;

/**
 * Reads and writes properties without ActiveMQ's own methods, which damage text outside the Basic
 * Multilingual Plane. The methods for one property work even if another is malformed.
 */
public final class RawProperties {

  static final int MAX_DEPTH = 100;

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
    ByteBuffer value = buffer(marshalled).position(entry.value()).limit(entry.end());
    byte type = value.get(entry.value());
    return type == MarshallingSupport.STRING_TYPE || type == MarshallingSupport.BIG_STRING_TYPE
        ? (String) read(value)
        : null;
  }

  /**
   * Lets {@code edit} change all properties. Those that it leaves keep their bytes.
   *
   * @throws IllegalArgumentException if they are malformed
   */
  public static void edit(Message message, Consumer<Map<String, Object>> edit) throws IOException {
    message.beforeMarshall(null);
    Map<String, Object> before = new LinkedHashMap<>();
    Map<String, byte[]> entries = new HashMap<>();
    if (message.getMarshalledProperties() != null) {
      ByteBuffer in = buffer(message.getMarshalledProperties());
      try {
        for (int left = in.getInt(); left > 0; left--) {
          int start = in.position();
          String name = text(in, Short.toUnsignedInt(in.getShort()));
          before.put(name, read(in));
          entries.put(name, since(start, in));
        }
      } catch (BufferUnderflowException | IllegalArgumentException | IOException e) {
        throw new IllegalArgumentException(
            "The properties cannot be decoded. In an export, remove \"rawProperties\" or the whole line.",
            e);
      }
    }
    Map<String, Object> after = new LinkedHashMap<>(before);
    edit.accept(after);
    if (!after.equals(before)) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      DataOutputStream out = new DataOutputStream(bytes);
      out.writeInt(after.size());
      for (Map.Entry<String, Object> property : after.entrySet()) {
        byte[] old = entries.get(property.getKey());
        if (old != null && Objects.equals(before.get(property.getKey()), property.getValue())) {
          out.write(old);
        } else {
          out.writeUTF(property.getKey());
          MarshallingSupport.marshalPrimitive(out, property.getValue());
        }
      }
      message.clearProperties();
      message.setMarshalledProperties(new ByteSequence(bytes.toByteArray()));
    }
  }

  private static Object read(ByteBuffer in) throws IOException {
    int start = in.position();
    return switch (in.get()) {
      case MarshallingSupport.STRING_TYPE -> text(in, Short.toUnsignedInt(in.getShort()));
      case MarshallingSupport.BIG_STRING_TYPE -> text(in, in.getInt());
      default -> {
        skipValue(in.position(start), 0);
        yield MarshallingSupport.unmarshalPrimitive(
            new DataInputStream(new ByteArrayInputStream(since(start, in))));
      }
    };
  }

  private static String text(ByteBuffer in, int length) {
    skip(in, length);
    return text(since(in.position() - length, in));
  }

  /** Clients write Java's modified UTF-8 or standard UTF-8. A malformed sequence becomes U+FFFD. */
  public static String text(byte[] bytes) {
    try {
      return MarshallingSupport.convertUTF8WithBuf(bytes, new char[bytes.length], 0, bytes.length);
    } catch (UTFDataFormatException notModified) {
      return new String(bytes, StandardCharsets.UTF_8);
    }
  }

  public static boolean has(Message message, String name) throws IOException {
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

  /** Whether {@link #edit} can read them. */
  static boolean isWhole(ByteSequence marshalled) {
    ByteBuffer map = ByteBuffer.allocate(1 + marshalled.length);
    try {
      skipValue(map.put(MarshallingSupport.MAP_TYPE).put(buffer(marshalled)).flip(), -1);
      return true;
    } catch (BufferUnderflowException | IllegalArgumentException malformed) {
      return false;
    }
  }

  /** Whether ActiveMQ's consumers read {@code text} back from a property as it was written. */
  static boolean canHold(String text) {
    return text.chars().noneMatch(it -> it == 0 || Character.isSurrogate((char) it));
  }

  private static byte[] since(int start, ByteBuffer in) {
    byte[] bytes = new byte[in.position() - start];
    in.get(start, bytes);
    return bytes;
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
