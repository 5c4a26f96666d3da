package io.levee.leveldb.engine.session;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.engine.RawEngine;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.engine.backup.BlockSource;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** A read-only engine over the blocks of a snapshot, with the last used ones in memory. */
final class SnapshotEngine implements RawEngine {

  private static final long CACHE_BYTES = 24 << 20;

  private final BlockIndex index;
  private final BlockSource source;
  private final Map<Integer, IndexedBlock> cache = new LinkedHashMap<>(16, 0.75f, true);
  private long cachedBytes;

  SnapshotEngine(BlockIndex index, BlockSource source) {
    this.index = index;
    this.source = source;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    source.requireReadable();
    int number = index.floor(key);
    if (number < 0) {
      return Optional.empty();
    }
    IndexedBlock block = block(number);
    int entry = block.ceiling(key);
    return entry < block.count() && block.compare(entry, key) == 0
        ? Optional.of(block.value(entry))
        : Optional.empty();
  }

  @Override
  public boolean scan(KeyRange range, ScanVisitor visitor) {
    int last = index.floor(range.end());
    for (int number = Math.max(0, index.floor(range.first())); number <= last; number++) {
      source.requireReadable();
      IndexedBlock block = block(number);
      int end = block.ceiling(range.end());
      for (int entry = block.ceiling(range.first()); entry < end; entry++) {
        if (!visitor.visit(block.key(entry), block.value(entry))) {
          return false;
        }
      }
    }
    return true;
  }

  private synchronized IndexedBlock block(int number) {
    IndexedBlock block = cache.get(number);
    if (block == null) {
      block = new IndexedBlock(source.read(index.block(number)));
      cachedBytes += block.heapBytes();
      Iterator<IndexedBlock> oldest = cache.values().iterator();
      while (cachedBytes > CACHE_BYTES && oldest.hasNext()) {
        cachedBytes -= oldest.next().heapBytes();
        oldest.remove();
      }
      cache.put(number, block);
    }
    return block;
  }

  @Override
  public void write(Batch batch, Durability durability) {
    if (!batch.isEmpty()) {
      throw readOnly();
    }
  }

  @Override
  public void compact(KeyRange range) {
    throw readOnly();
  }

  static EngineException readOnly() {
    return new EngineException(Code.READ_ONLY, "A snapshot or backup cannot be changed.");
  }

  @Override
  public long approximateSizeBytes(KeyRange range) {
    return bytesBefore(range.end()) - bytesBefore(range.first());
  }

  private long bytesBefore(byte[] key) {
    int number = index.floor(key);
    if (number < 0) {
      return 0;
    }
    IndexedBlock block = block(number);
    return index.block(number).offset() + block.offset(block.ceiling(key));
  }

  @Override
  public long diskBytes() {
    return index.bytes();
  }

  /** Nothing is written, so no disk limits this engine. */
  @Override
  public long usableDiskBytes() {
    return Long.MAX_VALUE / 2;
  }

  @Override
  public void close() {
    try {
      source.close();
    } catch (IOException e) {
      throw new EngineException(Code.DIRECTORY, "Cannot close the snapshot's files: " + e, e);
    }
  }
}
