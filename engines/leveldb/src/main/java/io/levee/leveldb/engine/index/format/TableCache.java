package io.levee.leveldb.engine.index.format;

import io.levee.leveldb.engine.index.format.TableRun.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Reads table blocks through LRU caches of open files and of blocks. Thread-safe: reads hold the
 * lock, so that eviction never closes a file that is in use.
 */
public final class TableCache implements AutoCloseable {

  public static final int MAX_OPEN_FILES = 32;

  private static final long MAX_CACHED_BYTES = 8 << 20;
  private static final long INDEX_BLOCK = -1;

  private final Map<Path, TableFile> files = new LinkedHashMap<>(16, 0.75f, true);
  private final Map<BlockKey, Block> blocks = new LinkedHashMap<>(16, 0.75f, true);
  private long cachedBytes;

  Block index(Table table) {
    return block(table, null);
  }

  /** The data block at {@code handle}, or the index block if that is null. */
  synchronized Block block(Table table, TableFile.Handle handle) {
    BlockKey key = new BlockKey(table.path(), handle == null ? INDEX_BLOCK : handle.offset());
    Block block = blocks.get(key);
    if (block == null) {
      try {
        TableFile file = file(table);
        block = handle == null ? file.index() : file.block(handle);
      } catch (IOException e) {
        throw ReadErrors.of(table.path(), e);
      }
      cache(key, block);
    }
    return block;
  }

  @Override
  public synchronized void close() throws IOException {
    blocks.clear();
    while (!files.isEmpty()) {
      removeEldest(files).close();
    }
  }

  private TableFile file(Table table) throws IOException {
    TableFile file = files.get(table.path());
    if (file == null) {
      if (files.size() == MAX_OPEN_FILES) {
        removeEldest(files).close();
      }
      file = new TableFile(table.path(), table.bytes());
      files.put(table.path(), file);
    }
    return file;
  }

  private void cache(BlockKey key, Block block) {
    if (block.heapBytes() <= MAX_CACHED_BYTES / 2) {
      blocks.put(key, block);
      cachedBytes += block.heapBytes();
      while (cachedBytes > MAX_CACHED_BYTES) {
        cachedBytes -= removeEldest(blocks).heapBytes();
      }
    }
  }

  private static <V> V removeEldest(Map<?, V> map) {
    Iterator<V> values = map.values().iterator();
    V eldest = values.next();
    values.remove();
    return eldest;
  }

  /** The generated methods of a record are slow to link in a cold JVM. */
  private record BlockKey(Path table, long offset) {
    @Override
    public boolean equals(Object other) {
      return other instanceof BlockKey key && offset == key.offset && table.equals(key.table);
    }

    @Override
    public int hashCode() {
      return 31 * table.hashCode() + Long.hashCode(offset);
    }
  }
}
