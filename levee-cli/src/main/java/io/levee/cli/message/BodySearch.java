package io.levee.cli.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.store.Bytes;
import io.levee.store.StoredMessage;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Finds texts in bodies by comparing bytes, through a window of fixed size. Nothing is decoded or
 * deserialized, except for the framing of structured values. Not thread-safe.
 */
final class BodySearch implements AmqpBody.Sink {

  /** Java's modified UTF-8, apart from NUL, which no argument can hold. */
  private static final Charset MODIFIED_UTF_8 = Charset.forName("CESU-8");

  private static final int CHUNK_BYTES = 64 << 10;
  private static final int BUFFER_BYTES = 512;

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

  /** False if the stored bytes already show that {@link #matches} would be. */
  boolean mayMatch(StoredMessage message) {
    Bytes body = message.body().orElse(null);
    if (body == null || body.size() > CHUNK_BYTES || !JmsDecoder.isPlain(message.header(), body)) {
      return true;
    }
    absent.set(0, patterns.size());
    body.copyTo(0, window, 0, body.size());
    search(new String(window, 0, body.size(), ISO_8859_1));
    return absent.isEmpty();
  }

  /**
   * Whether the body has all the texts.
   *
   * @throws IOException if it cannot be read far enough to tell
   */
  boolean matches(FoundMessage message) throws IOException {
    BodyType type = message.bodyType();
    if (type == BodyType.BLOB) {
      throw new IOException("its body is a blob outside the store");
    }
    if (message.content().map(RawBody::size).orElse(0L) == 0) {
      return false;
    }
    absent.set(0, patterns.size());
    try (InputStream in = message.openBody()) {
      if (type == BodyType.MAP) {
        new Values(in).map();
      } else if (type == BodyType.STREAM) {
        new Values(in).stream();
      } else if (AmqpBody.isAmqp(message)) {
        new AmqpBody(in, this).values();
      } else {
        scan(in, Long.MAX_VALUE);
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

  @Override
  public boolean isDone() {
    return absent.isEmpty();
  }

  @Override
  public void scalar(Object value) {
    search(new String(value.toString().getBytes(UTF_8), ISO_8859_1));
  }

  @Override
  public void bytes(InputStream in, long length) throws IOException {
    if (scan(in, length) > 0 && !isDone()) {
      throw OpenWireValues.cutShort(length);
    }
  }

  /** Searches the values of a map or a stream, and keeps none. */
  private final class Values extends OpenWireValues {
    Values(InputStream body) {
      super(new BufferedInputStream(body, BUFFER_BYTES));
    }

    @Override
    protected boolean wantsNext() {
      return !isDone();
    }

    @Override
    protected Object scalar(Object value) {
      if (value != null) {
        BodySearch.this.scalar(value);
      }
      return null;
    }

    /** All messages of a kind share the names, so they are not searched. */
    @Override
    protected String name(int length) throws IOException {
      in.skipNBytes(length);
      return "";
    }

    @Override
    protected String text(long length) throws IOException {
      BodySearch.this.bytes(in, length);
      return "";
    }

    @Override
    protected Object bytes(long length) throws IOException {
      return text(length);
    }

    @Override
    protected void add(List<Object> list, Object value) {}
  }
}
