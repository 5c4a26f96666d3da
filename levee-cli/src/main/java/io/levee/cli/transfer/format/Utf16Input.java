package io.levee.cli.transfer.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Converts UTF-16, which Windows PowerShell writes when it redirects output, to UTF-8. */
final class Utf16Input extends InputStream {

  private final Reader source;
  private InputStream converted = InputStream.nullInputStream();

  private Utf16Input(InputStream in) {
    source = new InputStreamReader(in, StandardCharsets.UTF_16.newDecoder());
  }

  /** Returns {@code in} as UTF-8. Without a UTF-16 byte order mark it is passed through. */
  static InputStream toUtf8(InputStream in) throws IOException {
    byte[] start = in.readNBytes(2);
    PushbackInputStream whole = new PushbackInputStream(in, 2);
    whole.unread(start);
    return switch (HexFormat.of().formatHex(start)) {
      case "feff", "fffe" -> new Utf16Input(whole);
      case "1f8b" ->
          throw new IOException(
              "The input is compressed with gzip. Pipe it through 'gunzip -c' first.");
      default -> whole;
    };
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (converted.available() == 0) {
      char[] units = new char[8192];
      int count = source.read(units, 0, units.length - 1);
      if (count < 0) {
        return -1;
      }
      if (Character.isHighSurrogate(units[count - 1])) {
        units[count++] = (char) source.read();
      }
      converted = new ByteArrayInputStream(new String(units, 0, count).getBytes(UTF_8));
    }
    return converted.read(target, offset, length);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }
}
