package io.levee.cli.browse;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;

/**
 * Decodes OpenWire strings. Clients write them in standard UTF-8 or in Java's modified UTF-8, which
 * the JDK's decoder rejects. A malformed sequence becomes U+FFFD.
 */
final class OpenWireStringReader extends Reader {

  private static final char MALFORMED = 0xFFFD;

  private final InputStream in;
  private int lowSurrogate = -1;

  OpenWireStringReader(InputStream in) {
    this.in = new BufferedInputStream(in);
  }

  @Override
  public int read(char[] target, int offset, int length) throws IOException {
    for (int count = 0; count < length; count++) {
      int next = next();
      if (next < 0) {
        return count == 0 ? -1 : count;
      }
      target[offset + count] = (char) next;
    }
    return length;
  }

  private int next() throws IOException {
    int next = lowSurrogate;
    lowSurrogate = -1;
    if (next >= 0) {
      return next;
    }
    next = codePoint();
    if (Character.isSupplementaryCodePoint(next)) {
      lowSurrogate = Character.lowSurrogate(next);
      return Character.highSurrogate(next);
    }
    return next;
  }

  private int codePoint() throws IOException {
    int first = in.read();
    if (first < 0x80) {
      return first;
    }
    if (first < 0xC0 || first > 0xF4) {
      return MALFORMED;
    }
    int following = first < 0xE0 ? 1 : first < 0xF0 ? 2 : 3;
    int value = first & (0x3F >> following);
    for (int i = 0; i < following; i++) {
      in.mark(1);
      int next = in.read();
      if ((next & 0xC0) != 0x80) {
        in.reset();
        return MALFORMED;
      }
      value = value << 6 | (next & 0x3F);
    }
    return Character.isValidCodePoint(value) ? value : MALFORMED;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
