package io.levee.cli.transfer.format;

import java.io.IOException;
import java.io.InputStream;

/** A stream that ends at each line feed and bounds the length of a line, without buffering it. */
final class LineInput extends InputStream {

  static final int MAX_LINE_BYTES = 16 << 20;

  private final InputStream source;
  private final byte[] buffer = new byte[64 << 10];
  private int position;
  private int limit;
  private boolean ended = true;
  private boolean exhausted;
  private boolean counting = true;
  private long lineBytes;
  private long number;

  LineInput(InputStream source) {
    this.source = source;
  }

  /** Moves on after a line that was read to its end. Returns false at the end of the input. */
  boolean nextLine() throws IOException {
    if (!fill()) {
      return false;
    }
    ended = false;
    lineBytes = 0;
    number++;
    return true;
  }

  /** The number of the current line, from 1. */
  long number() {
    return number;
  }

  /** Whether the input ended before the current line's line feed. */
  boolean isCutOff() {
    return exhausted;
  }

  /** Sets whether the bytes that follow count towards the limit. */
  void count(boolean counted) {
    counting = counted;
  }

  private boolean fill() throws IOException {
    if (position == limit && !exhausted) {
      position = 0;
      limit = Math.max(0, source.read(buffer));
      exhausted = limit == 0;
    }
    return position < limit;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (ended || !fill()) {
      return -1;
    }
    int stop = Math.min(limit, position + length);
    int end = position;
    while (end < stop && !ended) {
      ended = buffer[end++] == '\n';
    }
    int count = end - position;
    System.arraycopy(buffer, position, target, offset, count);
    position = end;
    lineBytes += counting ? count : 0;
    if (lineBytes > MAX_LINE_BYTES) {
      throw new IllegalArgumentException(
          "The line is longer than %d MiB. Put a large body into \"%s\", which has no limit."
              .formatted(MAX_LINE_BYTES >> 20, RecordReader.STREAMED));
    }
    return count;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }
}
