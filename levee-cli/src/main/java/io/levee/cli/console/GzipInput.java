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
      return new Strict(new CountingInput(whole, _ -> {}));
    } catch (EOFException | ZipException e) {
      throw damaged(e);
    }
  }

  /** The JDK silently ends at anything after a member that is not the start of another. */
  private static final class Strict extends GZIPInputStream {
    private static final int TRAILER_BYTES = 8;

    private final CountingInput source;
    private long filledTo;

    Strict(CountingInput source) throws IOException {
      super(source, BUFFER_BYTES);
      this.source = source;
    }

    @Override
    protected void fill() throws IOException {
      super.fill();
      filledTo = source.count();
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      try {
        int count = super.read(target, offset, length);
        if (count < 0 && source.count() > filledTo - inf.getRemaining() + TRAILER_BYTES) {
          throw new ZipException("Other bytes follow its end.");
        }
        return count;
      } catch (EOFException | ZipException e) {
        throw damaged(e);
      }
    }
  }

  /** The JDK's messages do not name gzip, and some are null. */
  private static IOException damaged(IOException cause) {
    return new IOException("The gzip input is truncated or damaged: " + ErrorLine.of(cause), cause);
  }
}
