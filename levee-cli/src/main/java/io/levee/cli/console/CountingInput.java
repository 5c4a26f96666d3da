package io.levee.cli.console;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/** Counts the bytes that are read, and reports each new total. */
public final class CountingInput extends FilterInputStream {

  private final LongConsumer totals;
  private long count;

  public CountingInput(InputStream in, LongConsumer totals) {
    super(in);
    this.totals = totals;
  }

  long count() {
    return count;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    int read = in.read(target, offset, length);
    if (read > 0) {
      count += read;
      totals.accept(count);
    }
    return read;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }
}
