package io.levee.leveldb.engine.index.format;

import io.levee.leveldb.engine.index.format.TableFile.Handle;
import java.nio.file.Path;
import java.util.List;

/**
 * The end of a table, in LevelDB's layout or in RocksDB's format version 2.
 *
 * <pre>
 *   LevelDB = data block*, metaindex, index, handles, magic u64
 *   RocksDB = data block*, index, properties, metaindex, 1 (CRC-32C), handles, 2 u32, magic u64
 *   handles = metaindex handle, index handle, padding to 40 bytes
 * </pre>
 *
 * @param index the index block
 * @param blocks every block between the data and the footer, in file order
 */
record TableFooter(Handle index, List<Handle> blocks) {

  /** The length of the longer footer. No table is shorter. */
  static final int MAX_BYTES = 53;

  private static final int LEVELDB_BYTES = 48;
  private static final int HANDLES_BYTES = 40;
  private static final int MAGIC_OFFSET = MAX_BYTES - Long.BYTES;
  private static final long LEVELDB_MAGIC = 0xDB4775248B80FB57L;
  private static final long ROCKSDB_MAGIC = 0x88E241B785F4CFF7L;
  private static final int CRC32C = 1;
  private static final int FORMAT_VERSION = 2;

  /** The length of the footer that {@code tail} ends with; 0 if it ends with no magic number. */
  static int length(byte[] tail) {
    long magic = ByteReader.littleEndian(tail, tail.length - Long.BYTES, Long.BYTES);
    return magic == LEVELDB_MAGIC ? LEVELDB_BYTES : magic == ROCKSDB_MAGIC ? MAX_BYTES : 0;
  }

  /**
   * Parses the last {@link #MAX_BYTES} of a table of {@code bytes}. The footer has no checksum, so
   * its handles must account for every byte up to it.
   *
   * @throws io.levee.engine.EngineException {@code CORRUPT} if it is damaged
   */
  static TableFooter parse(Path table, long bytes, byte[] tail) {
    int length = length(tail);
    if (length == 0) {
      throw ReadErrors.corrupt(table, "bad magic number", bytes - Long.BYTES);
    }
    long start = bytes - length;
    boolean rocksDb = length == MAX_BYTES;
    int handles = rocksDb ? 1 : MAX_BYTES - LEVELDB_BYTES;
    if (rocksDb
        && (tail[0] != CRC32C
            || ByteReader.littleEndian(tail, MAGIC_OFFSET - 4, 4) != FORMAT_VERSION)) {
      throw ReadErrors.corrupt(table, "bad checksum type or format version in footer", start);
    }
    ByteReader in = new ByteReader(tail, handles, handles + HANDLES_BYTES);
    Handle metaindex = Handle.read(in);
    Handle index = Handle.read(in);
    List<Handle> blocks =
        rocksDb
            ? List.of(index, Handle.between(index.end(), metaindex.offset()), metaindex)
            : List.of(metaindex, index);
    if (!reach(blocks, start)) {
      throw ReadErrors.corrupt(table, "bad block handle in footer", start);
    }
    return new TableFooter(index, blocks);
  }

  /** Whether {@code blocks} follow each other without a gap and end at {@code end}. */
  private static boolean reach(List<Handle> blocks, long end) {
    long first = blocks.get(0).offset();
    long next = first;
    for (Handle block : blocks) {
      if (block.offset() != next || !block.endsBy(end)) {
        return false;
      }
      next = block.end();
    }
    return next == end && end - first <= Block.MAX_BYTES;
  }
}
