package io.levee.leveldb.engine.index.format;

import static io.levee.leveldb.engine.index.format.Block.TRAILER_BYTES;
import static java.nio.file.StandardOpenOption.READ;

import io.levee.leveldb.engine.directory.PositionalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads the blocks of a table and verifies their checksums. Thread-safe.
 *
 * <pre>
 *   table  = data block*, other blocks and footer as in {@link TableFooter}
 *   block  = contents, compression u8 (0 none, 1 Snappy), masked CRC-32C u32
 *   handle = offset varint, length of the contents varint
 * </pre>
 */
public final class TableFile implements AutoCloseable {

  /** The location of a block. */
  public record Handle(long offset, long length) {

    public static Handle read(ByteReader in) {
      return new Handle(in.varint(), in.varint());
    }

    /** The block that fills the bytes from {@code start} to {@code end}. */
    static Handle between(long start, long end) {
      return new Handle(start, end - start - TRAILER_BYTES);
    }

    /** Whether the handle is well-formed and its block ends at or before {@code limit}. */
    boolean endsBy(long limit) {
      return offset >= 0
          && offset <= limit
          && length >= 0
          && length <= Block.MAX_BYTES - TRAILER_BYTES
          && end() <= limit;
    }

    public long end() {
      return offset + length + TRAILER_BYTES;
    }
  }

  private final Path path;
  private final long bytes;
  private final PositionalFile file;

  /** Opens a table. {@code bytes} is its length in the manifest; the file may be longer. */
  public TableFile(Path path, long bytes) throws IOException {
    this.path = path;
    this.bytes = bytes;
    try {
      this.file = PositionalFile.open(path, READ);
    } catch (NoSuchFileException e) {
      throw ReadErrors.of(path, e);
    }
  }

  /**
   * Checks, in two reads, everything after the data blocks. LevelDB 1.13 parses these parts without
   * verifying them, and RocksDB verifies them only after its open has changed files.
   *
   * @throws io.levee.engine.EngineException {@code CORRUPT} if one is damaged or the file is
   *     missing
   */
  public static void verify(Path table, long bytes) throws IOException {
    try (TableFile file = new TableFile(table, bytes)) {
      List<Handle> blocks = file.footer().blocks();
      long start = blocks.get(0).offset();
      byte[] all = file.read(start, (int) (blocks.getLast().end() - start));
      for (Handle block : blocks) {
        file.verifyBlock(block, all, (int) (block.offset() - start));
      }
    }
  }

  /** Like {@link #verify}, but for the index block and every data block. */
  public static void verifyData(Path table, long bytes) throws IOException {
    try (TableFile file = new TableFile(table, bytes)) {
      Block.Entries index = file.index().entries();
      while (index.next()) {
        file.readVerified(index.handle());
      }
    }
  }

  /** The last block's checksum, which tells tables apart; -1 if the table is unfinished. */
  public static long fingerprint(Path table) throws IOException {
    try (PositionalFile file = PositionalFile.open(table, READ)) {
      byte[] tail = new byte[4 + TableFooter.MAX_BYTES];
      long start = file.size() - tail.length;
      int footer =
          start >= 0 && file.read(ByteBuffer.wrap(tail), start) ? TableFooter.length(tail) : 0;
      return footer == 0 ? -1 : ByteReader.littleEndian(tail, tail.length - footer - 4, 4);
    }
  }

  public Block index() throws IOException {
    return block(footer().index());
  }

  Block block(Handle handle) throws IOException {
    return Block.decode(path, handle.offset(), readVerified(handle));
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private TableFooter footer() throws IOException {
    long start = bytes - TableFooter.MAX_BYTES;
    if (start < 0) {
      throw ReadErrors.corrupt(path, "file is too short to be a table", 0);
    }
    return TableFooter.parse(path, bytes, read(start, TableFooter.MAX_BYTES));
  }

  private byte[] readVerified(Handle handle) throws IOException {
    byte[] stored = read(handle.offset(), (int) handle.length() + TRAILER_BYTES);
    verifyBlock(handle, stored, 0);
    return stored;
  }

  private void verifyBlock(Handle handle, byte[] stored, int start) {
    int length = (int) handle.length();
    if (!Block.checksumMatches(stored, start, length)) {
      throw ReadErrors.corrupt(path, "block checksum mismatch", handle.offset());
    }
    if (!Block.isCompressionType(stored[start + length])) {
      throw ReadErrors.corrupt(path, "bad block type", handle.offset());
    }
  }

  private byte[] read(long offset, int length) throws IOException {
    byte[] result = new byte[length];
    if (!file.read(ByteBuffer.wrap(result), offset)) {
      throw ReadErrors.corrupt(path, "table of " + bytes + " bytes is truncated", file.size());
    }
    return result;
  }
}
