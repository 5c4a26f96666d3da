package io.levee.cli.message;

import io.levee.activemq.schema.RawProperties;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StreamCorruptedException;
import java.io.UTFDataFormatException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.activemq.util.ByteSequence;
import org.apache.activemq.util.MarshallingSupport;

/**
 * Decodes the typed values of properties, map bodies and stream bodies. ActiveMQ's own decoder
 * loads each value whole, loses the order of a map and misreads surrogates.
 *
 * <p>This class returns the exact values. A subclass can shorten or search them as they are read.
 * Malformed content throws {@link EOFException}, {@link UTFDataFormatException} or {@link
 * StreamCorruptedException}.
 */
public class OpenWireValues {

  public static final int MAX_DEPTH = 100;

  protected final DataInputStream in;

  public OpenWireValues(InputStream content) {
    in = new DataInputStream(content);
  }

  /** Returns a message's marshalled properties as a stream. */
  public static InputStream open(ByteSequence bytes) {
    return new ByteArrayInputStream(bytes.getData(), bytes.getOffset(), bytes.getLength());
  }

  /** Reads the content of a text message. */
  public final String text() throws IOException {
    return text(in.readInt());
  }

  /** Reads properties, or the content of a map message. */
  public final Map<String, Object> map() throws IOException {
    return map(1);
  }

  /** Reads the content of a stream message. */
  public final List<Object> stream() throws IOException {
    List<Object> values = new ArrayList<>();
    for (int type = in.read(); type >= 0 && wantsNext(); type = in.read()) {
      add(values, value(type, 1));
    }
    return values;
  }

  private Map<String, Object> map(int depth) throws IOException {
    Map<String, Object> map = new LinkedHashMap<>();
    for (int left = in.readInt(); left > 0 && wantsNext(); left--) {
      map.put(name(in.readUnsignedShort()), value(in.readUnsignedByte(), depth));
    }
    return map;
  }

  private List<Object> list(int depth) throws IOException {
    List<Object> list = new ArrayList<>();
    for (int left = in.readInt(); left > 0 && wantsNext(); left--) {
      add(list, value(in.readUnsignedByte(), depth));
    }
    return list;
  }

  private Object value(int type, int depth) throws IOException {
    requireShallow(depth);
    return switch (type) {
      case MarshallingSupport.NULL -> scalar(null);
      case MarshallingSupport.BOOLEAN_TYPE -> scalar(in.readBoolean());
      case MarshallingSupport.BYTE_TYPE -> scalar(in.readByte());
      case MarshallingSupport.CHAR_TYPE -> scalar(in.readChar());
      case MarshallingSupport.SHORT_TYPE -> scalar(in.readShort());
      case MarshallingSupport.INTEGER_TYPE -> scalar(in.readInt());
      case MarshallingSupport.LONG_TYPE -> scalar(in.readLong());
      case MarshallingSupport.FLOAT_TYPE -> scalar(in.readFloat());
      case MarshallingSupport.DOUBLE_TYPE -> scalar(in.readDouble());
      case MarshallingSupport.STRING_TYPE -> text(in.readUnsignedShort());
      case MarshallingSupport.BIG_STRING_TYPE -> text(readUnsignedInt());
      case MarshallingSupport.BYTE_ARRAY_TYPE -> bytes(readUnsignedInt());
      case MarshallingSupport.MAP_TYPE -> map(depth + 1);
      case MarshallingSupport.LIST_TYPE -> list(depth + 1);
      default -> throw unknown(type);
    };
  }

  /** Is asked before each entry or element. False ends the reading. */
  protected boolean wantsNext() {
    return true;
  }

  /** Receives a number, a boolean, a character or null. */
  protected Object scalar(Object value) {
    return value;
  }

  /** Reads the name of an entry, which has {@code length} bytes. */
  protected String name(int length) throws IOException {
    return text(length);
  }

  /** Reads a string. Like {@link #bytes}, it may stop early if no more values are wanted. */
  protected String text(long length) throws IOException {
    return modifiedUtf8(take(length));
  }

  /** Reads a byte array. */
  protected Object bytes(long length) throws IOException {
    return take(length);
  }

  /** Keeps an element of a list or a stream. */
  protected void add(List<Object> list, Object value) {
    list.add(value);
  }

  /** Reads exactly {@code length} bytes, and allocates no more than there are. */
  protected final byte[] take(long length) throws IOException {
    byte[] bytes = in.readNBytes(Math.clamp(length, 0, Integer.MAX_VALUE));
    if (bytes.length != length) {
      throw cutShort(length);
    }
    return bytes;
  }

  private long readUnsignedInt() throws IOException {
    return Integer.toUnsignedLong(in.readInt());
  }

  private static String modifiedUtf8(byte[] bytes) throws UTFDataFormatException {
    return MarshallingSupport.convertUTF8WithBuf(bytes, new char[bytes.length], 0, bytes.length);
  }

  /**
   * Reads {@code count} bytes and the rest of their last character as {@link RawProperties#text}.
   * It is empty at the end of {@code in}, which must support a mark.
   */
  public static String readText(InputStream in, int count) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.writeBytes(in.readNBytes(count));
    for (int continuations = 0; continuations < 3; continuations++) {
      in.mark(1);
      int next = in.read();
      if ((next & 0xC0) != 0x80) {
        in.reset();
        break;
      }
      bytes.write(next);
    }
    return RawProperties.text(bytes.toByteArray());
  }

  static void requireShallow(int depth) throws IOException {
    if (depth > MAX_DEPTH) {
      throw new StreamCorruptedException("its values are nested more than " + MAX_DEPTH + " deep");
    }
  }

  static IOException unknown(int type) {
    return new StreamCorruptedException("a value has the unknown type " + type);
  }

  static IOException cutShort(long length) {
    return new EOFException("a value does not have the " + length + " bytes that it declares");
  }
}
