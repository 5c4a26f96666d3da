package io.levee.cli.console;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Lets a command read a file that may be compressed with gzip. */
public final class GzipInput {

  private static final byte[] MAGIC = {0x1f, (byte) 0x8b};
  private static final int BUFFER_BYTES = 64 << 10;

  private GzipInput() {}

  /** Returns the content of {@code in}, decompressed if it is gzip. */
  public static InputStream decompressed(InputStream in) throws IOException {
    PushbackInputStream whole = new PushbackInputStream(in, MAGIC.length);
    byte[] start = whole.readNBytes(MAGIC.length);
    whole.unread(start);
    if (!Arrays.equals(start, MAGIC)) {
      return whole;
    }
    try {
      return new GZIPInputStream(whole, BUFFER_BYTES) {
        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
          try {
            return super.read(target, offset, length);
          } catch (EOFException | ZipException e) {
            throw damaged(e);
          }
        }
      };
    } catch (EOFException | ZipException e) {
      throw damaged(e);
    }
  }

  /** The JDK's messages do not name gzip, and some are null. */
  private static IOException damaged(IOException cause) {
    return new IOException("The gzip input is truncated or damaged: " + ErrorLine.of(cause), cause);
  }
}
