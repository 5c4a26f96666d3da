package io.levee.leveldb.engine.session;

import io.levee.leveldb.engine.backup.ContentAddressedPiece;
import io.levee.leveldb.engine.backup.SnapshotBlock;
import io.levee.store.Crc32c;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * The sparse index of a snapshot: its blocks and their first keys. Blocks are small, because the
 * bodies of one queue are spread over all pieces. Filled once, and then only read.
 */
final class BlockIndex {

  private static final int MIN_BLOCK_BYTES = 8 << 10;

  /** A block costs about 100 bytes, so this many take a tenth of the heap. */
  private static final long AFFORDABLE_BLOCKS = Runtime.getRuntime().maxMemory() / 1_000;

  private final List<byte[]> firstKeys = new ArrayList<>();
  private final List<SnapshotBlock> blocks = new ArrayList<>();
  private int pieces;
  private long bytes;

  /** Call in key order. {@code expectedBytes} estimates the size of all pieces. */
  void add(ContentAddressedPiece piece, long expectedBytes) {
    long blockBytes = Math.max(MIN_BLOCK_BYTES, Math.max(bytes, expectedBytes) / AFFORDABLE_BLOCKS);
    IndexedBlock entries = new IndexedBlock(piece.bytes());
    for (int first = 0, end = 1; end <= entries.count(); end++) {
      int from = entries.offset(first);
      int length = entries.offset(end) - from;
      if (length >= blockBytes || end == entries.count()) {
        int checksum = Crc32c.of(piece.bytes(), from, length);
        firstKeys.add(entries.key(first));
        blocks.add(new SnapshotBlock(pieces, from, bytes + from, length, checksum));
        first = end;
      }
    }
    pieces++;
    bytes += piece.bytes().length;
  }

  long bytes() {
    return bytes;
  }

  SnapshotBlock block(int number) {
    return blocks.get(number);
  }

  /** The only block that can hold {@code key}, or -1 if all keys are greater. */
  int floor(byte[] key) {
    int found = Collections.binarySearch(firstKeys, key, Arrays::compareUnsigned);
    return found >= 0 ? found : -found - 2;
  }
}
