package io.levee.leveldb.engine.resync;

import static java.nio.file.StandardOpenOption.READ;

import io.levee.leveldb.engine.directory.PositionalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * A buffered, read-only file whose bad sectors read as zeros, so that they show as checksum
 * failures. Used by one thread.
 */
public final class TolerantFile implements ByteSource, AutoCloseable {

  private static final int PAGE_BYTES = 4 << 10;
  private static final int WINDOW_BYTES = 64 << 10;

  private final PositionalFile file;
  private final long size;
  private final byte[] window = new byte[WINDOW_BYTES];
  private long windowOffset = -WINDOW_BYTES;

  /** Opens {@code path}. A file that cannot be opened is an error, not damage. */
  public TolerantFile(Path path) throws IOException {
    this.file = PositionalFile.open(path, READ);
    this.size = file.size();
  }

  /** The length of the file. */
  public long size() {
    return size;
  }

  @Override
  public byte get(long offset) {
    return window[load(offset)];
  }

  @Override
  public byte[] read(long offset, int length) {
    byte[] bytes = new byte[length];
    read(ByteBuffer.wrap(bytes), offset);
    return bytes;
  }

  /** Fills {@code target} from {@code offset}. Bytes after the end of the file read as zeros. */
  public void read(ByteBuffer target, long offset) {
    for (long at = offset; target.hasRemaining(); ) {
      int index = load(at);
      int piece = Math.min(target.remaining(), WINDOW_BYTES - index);
      target.put(window, index, piece);
      at += piece;
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private int load(long offset) {
    if (offset < windowOffset || offset >= windowOffset + WINDOW_BYTES) {
      windowOffset = offset - offset % PAGE_BYTES;
      if (!fill(0, WINDOW_BYTES)) {
        for (int page = 0; page < WINDOW_BYTES; page += PAGE_BYTES) {
          fill(page, PAGE_BYTES);
        }
      }
    }
    return (int) (offset - windowOffset);
  }

  /** Returns false after a read error, and leaves zeros. */
  private boolean fill(int index, int length) {
    ByteBuffer target = ByteBuffer.wrap(window, index, length);
    try {
      file.read(target, windowOffset + index);
      Arrays.fill(window, target.position(), index + length, (byte) 0);
      return true;
    } catch (IOException badSector) {
      Arrays.fill(window, index, index + length, (byte) 0);
      return false;
    }
  }
}
