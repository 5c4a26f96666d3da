package io.levee.leveldb.engine.salvage;

import static io.levee.leveldb.engine.index.format.Block.KEY_TRAILER_BYTES;
import static io.levee.leveldb.engine.index.format.Block.TRAILER_BYTES;

import io.levee.leveldb.engine.index.format.Block;
import io.levee.leveldb.engine.index.format.MaskedCrc;
import io.levee.leveldb.engine.index.format.TableFile.Handle;
import io.levee.leveldb.engine.resync.TolerantFile;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Finds the blocks of a table without its index block, by the checksum that ends each of them. */
final class BlockFinder {

  /** After damage every likely start is tried, so the search from each must be short. */
  private static final int MAX_RESYNC_BYTES = 2 << 20;

  private final TolerantFile file;

  BlockFinder(TolerantFile file) {
    this.file = file;
  }

  /** The intact block that begins at {@code start}. */
  Optional<Handle> at(long start) {
    return at(start, Block.MAX_BYTES);
  }

  /** The first intact block after {@code damaged} that begins like a data block. */
  Optional<Handle> after(long damaged) {
    for (long start = damaged + 1; start < file.size(); start++) {
      if (beginsUncompressed(start) || beginsCompressed(start)) {
        Optional<Handle> block = at(start, MAX_RESYNC_BYTES);
        if (block.isPresent()) {
          return block;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Handle> at(long start, int maxBytes) {
    long last = Math.min(file.size(), start + maxBytes) - TRAILER_BYTES;
    CRC32C crc = new CRC32C();
    int following = 0; // the four bytes after the current one
    for (int i = 0; i < Integer.BYTES; i++) {
      following = following >>> 8 | file.get(start + i) << 24;
    }
    for (long type = start; type <= last; type++) {
      int current = following & 0xFF;
      following = following >>> 8 | file.get(type + Integer.BYTES) << 24;
      crc.update(current);
      if (Block.isCompressionType(current) && MaskedCrc.mask((int) crc.getValue()) == following) {
        return Optional.of(new Handle(start, type - start));
      }
    }
    return Optional.empty();
  }

  /** The first entry shares no prefix, and its key ends with a type and a small sequence number. */
  private boolean beginsUncompressed(long start) {
    if (file.get(start) != 0) {
      return false;
    }
    int keyLength = file.get(start + 1);
    if (keyLength <= KEY_TRAILER_BYTES) {
      return false;
    }
    long keyEnd = afterVarint(start + 2) + keyLength;
    return (file.get(keyEnd - KEY_TRAILER_BYTES) & 0xFF) <= 1 && file.get(keyEnd - 1) == 0;
  }

  /** After the length comes a literal, which begins like an uncompressed block. */
  private boolean beginsCompressed(long start) {
    long tagOffset = afterVarint(start);
    int tag = file.get(tagOffset) & 0xFF;
    long literal = tagOffset + 1 + Math.max(0, (tag >>> 2) - 59);
    return file.get(start) != 0
        && tag != 0
        && (tag & 3) == 0
        && file.get(literal) == 0
        && file.get(literal + 1) > KEY_TRAILER_BYTES;
  }

  private long afterVarint(long start) {
    long at = start;
    while (at < start + 4 && file.get(at) < 0) {
      at++;
    }
    return at + 1;
  }
}
