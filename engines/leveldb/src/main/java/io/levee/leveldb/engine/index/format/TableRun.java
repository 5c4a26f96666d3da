package io.levee.leveldb.engine.index.format;

import io.levee.engine.KeyRange;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Tables in key order that do not overlap: a level above 0, or a single table of level 0. */
public final class TableRun {

  /** A table as the manifest describes it; {@code keys} spans its user keys. */
  public record Table(Path path, int level, long bytes, KeyRange keys) {}

  private final List<Table> tables;
  private final TableCache cache;

  public TableRun(List<Table> tables, TableCache cache) {
    this.tables = List.copyOf(tables);
    this.cache = cache;
  }

  public int level() {
    return tables.get(0).level();
  }

  public RunIterator iterator() {
    return new TableIterator();
  }

  public long approximateSizeBytes(KeyRange range) {
    long bytes = 0;
    for (int i = firstEndingAfter(range.first()); i < tables.size(); i++) {
      Table table = tables.get(i);
      if (Arrays.compareUnsigned(table.keys().first(), range.end()) >= 0) {
        break;
      }
      bytes += offsetOf(table, range.end()) - offsetOf(table, range.first());
    }
    return bytes;
  }

  private long offsetOf(Table table, byte[] key) {
    if (Arrays.compareUnsigned(key, table.keys().first()) <= 0) {
      return 0;
    }
    if (!table.keys().contains(key)) {
      return table.bytes();
    }
    Block.Entries index = cache.index(table).entries();
    return index.seek(key) ? index.handle().offset() : table.bytes();
  }

  private int firstEndingAfter(byte[] key) {
    int low = 0;
    int high = tables.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Arrays.compareUnsigned(tables.get(middle).keys().end(), key) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private static byte[] max(byte[] a, byte[] b) {
    return Arrays.compareUnsigned(a, b) >= 0 ? a : b;
  }

  private final class TableIterator implements RunIterator {
    private int table;
    private Block.Entries index; // null until the table is read
    private Block.Entries data; // null while the key is a lower bound
    private byte[] key;

    @Override
    public void seek(byte[] target) {
      enterTable(firstEndingAfter(target), target);
    }

    @Override
    public byte[] key() {
      return key;
    }

    @Override
    public boolean isLoaded() {
      return data != null;
    }

    @Override
    public void load() {
      if (index == null) {
        index = cache.index(tables.get(table)).entries();
        if (!index.seek(key)) {
          enterTable(table + 1, key);
          return;
        }
      }
      data = cache.block(tables.get(table), index.handle()).entries();
      if (data.seek(key)) {
        key = data.key();
      } else {
        leaveBlock(key);
      }
    }

    @Override
    public long sequence() {
      return data.sequence();
    }

    @Override
    public boolean isTombstone() {
      return data.isTombstone();
    }

    @Override
    public byte[] value() {
      return data.value();
    }

    @Override
    public void next() {
      while (data.next()) {
        if (data.compareKey(key) > 0) {
          key = data.key();
          return;
        }
      }
      leaveBlock(Arrays.copyOf(key, key.length + 1));
    }

    /** An index key bounds the next block of its table, but not the next table. */
    private void leaveBlock(byte[] bound) {
      data = null;
      key = max(bound, index.key());
      if (!index.next()) {
        enterTable(table + 1, bound);
      }
    }

    private void enterTable(int next, byte[] bound) {
      table = next;
      index = null;
      data = null;
      key = next < tables.size() ? max(bound, tables.get(next).keys().first()) : null;
    }
  }
}
