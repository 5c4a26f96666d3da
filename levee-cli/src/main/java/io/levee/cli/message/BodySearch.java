package io.levee.cli.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.apache.activemq.util.MarshallingSupport;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Finds texts in bodies by comparing bytes, through a window of fixed size. Nothing is decoded or
 * deserialized, except for the framing of a map or stream. Not thread-safe.
 */
final class BodySearch {

  /** Java's modified UTF-8, apart from NUL, which no argument can hold. */
  private static final Charset MODIFIED_UTF_8 = Charset.forName("CESU-8");

  private static final int CHUNK_BYTES = 64 << 10;
  private static final int FRAMING_BUFFER_BYTES = 512;
  private static final int MAX_DEPTH = 100;

  /** Reads a text from the command line. */
  static final class Converter implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      // An unset shell variable must not select every message.
      if (text.isBlank()) {
        throw new TypeConversionException("the text is empty");
      }
      return text;
    }
  }

  /** The encodings of each text, one char per byte, for the JDK's vectorized indexOf. */
  private final List<List<String>> patterns;

  /** How many bytes of a match can precede a chunk. */
  private final int overlap;

  private final byte[] window;
  private final BitSet absent = new BitSet();

  BodySearch(List<String> texts) {
    patterns = texts.stream().map(BodySearch::encodings).toList();
    overlap =
        patterns.stream().flatMap(List::stream).mapToInt(String::length).max().orElseThrow() - 1;
    window = new byte[overlap + CHUNK_BYTES];
  }

  private static List<String> encodings(String text) {
    return Stream.of(UTF_8, MODIFIED_UTF_8)
        .map(charset -> new String(text.getBytes(charset), ISO_8859_1))
        .distinct()
        .toList();
  }

  /**
   * Whether the body has all the texts.
   *
   * @throws IOException if it cannot be read far enough to tell
   */
  boolean matches(FoundMessage message) throws IOException {
    BodyStream.Type type = BodyStream.type(message);
    if (type == BodyStream.Type.BLOB) {
      throw new IOException("its body is a blob outside the store");
    }
    if (BodyStream.stored(message).map(RawBody::size).orElse(0L) == 0) {
      return false;
    }
    absent.set(0, patterns.size());
    try (InputStream in = BodyStream.open(message)) {
      switch (type) {
        case MAP -> entries(framed(in), true, 0);
        case STREAM -> values(framed(in));
        default -> scan(in, Long.MAX_VALUE);
      }
    } catch (IOException e) {
      throw new IOException(
          "its body cannot be read: "
              + (e.getMessage() == null ? "it is cut short" : e.getMessage()),
          e);
    }
    return absent.isEmpty();
  }

  /** Searches up to {@code length} bytes, and returns how many of them it has not read. */
  private long scan(InputStream in, long length) throws IOException {
    long left = length;
    int kept = 0;
    while (left > 0 && !absent.isEmpty()) {
      int read = in.readNBytes(window, kept, (int) Math.min(left, CHUNK_BYTES));
      int end = kept + read;
      search(new String(window, 0, end, ISO_8859_1));
      left -= read;
      if (read < CHUNK_BYTES) {
        break;
      }
      kept = Math.min(overlap, end);
      System.arraycopy(window, end - kept, window, 0, kept);
    }
    return left;
  }

  private void search(String bytes) {
    for (int text = absent.nextSetBit(0); text >= 0; text = absent.nextSetBit(text + 1)) {
      for (String pattern : patterns.get(text)) {
        if (bytes.contains(pattern)) {
          absent.clear(text);
        }
      }
    }
  }

  private static DataInputStream framed(InputStream in) {
    return new DataInputStream(new BufferedInputStream(in, FRAMING_BUFFER_BYTES));
  }

  private void values(DataInputStream in) throws IOException {
    int type;
    while (!absent.isEmpty() && (type = in.read()) >= 0) {
      value(type, in, 0);
    }
  }

  /** Skips the names of a map's entries, which all messages of a kind share. */
  private void entries(DataInputStream in, boolean named, int depth) throws IOException {
    if (depth > MAX_DEPTH) {
      throw new IOException("its values are nested more than " + MAX_DEPTH + " deep");
    }
    for (int left = in.readInt(); left > 0 && !absent.isEmpty(); left--) {
      in.skipNBytes(named ? in.readUnsignedShort() : 0);
      value(in.readUnsignedByte(), in, depth);
    }
  }

  /** ActiveMQ's own reader would load each value whole. */
  private void value(int type, DataInputStream in, int depth) throws IOException {
    switch (type) {
      case MarshallingSupport.NULL -> {}
      case MarshallingSupport.BOOLEAN_TYPE -> printed(in.readBoolean());
      case MarshallingSupport.BYTE_TYPE -> printed(in.readByte());
      case MarshallingSupport.CHAR_TYPE -> printed(in.readChar());
      case MarshallingSupport.SHORT_TYPE -> printed(in.readShort());
      case MarshallingSupport.INTEGER_TYPE -> printed(in.readInt());
      case MarshallingSupport.LONG_TYPE -> printed(in.readLong());
      case MarshallingSupport.FLOAT_TYPE -> printed(in.readFloat());
      case MarshallingSupport.DOUBLE_TYPE -> printed(in.readDouble());
      case MarshallingSupport.STRING_TYPE -> bytes(in, in.readUnsignedShort());
      case MarshallingSupport.BIG_STRING_TYPE, MarshallingSupport.BYTE_ARRAY_TYPE ->
          bytes(in, in.readInt());
      case MarshallingSupport.MAP_TYPE -> entries(in, true, depth + 1);
      case MarshallingSupport.LIST_TYPE -> entries(in, false, depth + 1);
      default -> throw new IOException("a value has the unknown type " + type);
    }
  }

  private void printed(Object value) {
    search(new String(value.toString().getBytes(UTF_8), ISO_8859_1));
  }

  private void bytes(InputStream in, int length) throws IOException {
    if (scan(in, length) != 0 && !absent.isEmpty()) {
      throw new EOFException("a value does not have the " + length + " bytes that it declares");
    }
  }
}
