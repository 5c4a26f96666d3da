package io.levee.leveldb.engine.salvage;

import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.index.IndexEntry;
import io.levee.leveldb.engine.salvage.IndexInventory.Table;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Finds, without a manifest, the inputs of a compaction that were not deleted yet. Their values
 * would bring back keys whose tombstones the compaction has dropped.
 *
 * <p>Live tables never share a key with the same sequence number. If two tables do, the newer one
 * was compacted from the older one, and replaces it between its own first and last key. That holds
 * even if the compaction was interrupted later.
 */
final class CompactedTables {

  /** Starts a pass over a table. */
  interface Reader {
    TableSalvage open(Table table) throws IOException;
  }

  private final IdentityHashMap<Table, KeyRanges> replaced = new IdentityHashMap<>();

  /**
   * Finds none if a table is damaged, because an input may then hold the only copy of a value. Nor
   * if RocksDB has reset sequence numbers to 0, because only an input may show a value's true age.
   */
  void find(List<Table> unlisted, Reader reader) throws IOException {
    List<Table> tables =
        unlisted.stream().sorted(Comparator.comparingLong(CompactedTables::number)).toList();
    List<SortedRun> runs = new ArrayList<>();
    KeyRange[] keys = new KeyRange[tables.size()];
    for (int i = 0; i < tables.size(); i++) {
      Table table = tables.get(i);
      byte[] tag = ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
      try (TableSalvage entries = reader.open(table)) {
        IndexEntry first = entries.next();
        IndexEntry last = first;
        for (IndexEntry entry = first; entry != null; entry = entries.next()) {
          if (entry.sequence() == 0) {
            return;
          }
          last = entry;
        }
        if (first == null || !entries.lostRanges().isEmpty()) {
          return;
        }
        keys[i] = KeyRange.closed(first.key(), last.key());
        IndexEntry bound = new IndexEntry(first.key(), Long.MAX_VALUE, null);
        runs.add(new SortedRun(bound, () -> tagged(reader.open(table), tag)));
      }
    }
    Set<List<Integer>> pairs = new HashSet<>();
    try (EntryCursor merged = new RunMerger(runs)) {
      IndexEntry previous = merged.next();
      for (IndexEntry entry = merged.next(); entry != null; entry = merged.next()) {
        int older = Math.min(tag(previous), tag(entry));
        int newer = Math.max(tag(previous), tag(entry));
        if (IndexEntry.ORDER.compare(previous, entry) == 0
            && older != newer
            && pairs.add(List.of(older, newer))) {
          replaced.computeIfAbsent(tables.get(older), table -> new KeyRanges()).add(keys[newer]);
        }
        previous = entry;
      }
    }
  }

  /** False for a tombstone, which is still needed for inputs that were not recognized. */
  boolean isReplaced(Table table, IndexEntry entry) {
    KeyRanges keys = replaced.get(table);
    return keys != null && entry.stored() != null && keys.contains(entry.key());
  }

  EntryCursor withoutReplaced(Table table, EntryCursor entries) {
    return replaced.containsKey(table)
        ? map(entries, entry -> isReplaced(table, entry) ? null : entry)
        : entries;
  }

  /** Makes later passes see all values again. */
  void forget() {
    replaced.clear();
  }

  private static long number(Table table) {
    String name = table.path().getFileName().toString();
    return Long.parseLong(name.substring(0, name.indexOf('.')));
  }

  /** The entries with the position of their table in place of the value. */
  private static EntryCursor tagged(EntryCursor entries, byte[] tag) {
    return map(entries, entry -> new IndexEntry(entry.key(), entry.sequence(), tag));
  }

  private static int tag(IndexEntry entry) {
    return ByteBuffer.wrap(entry.stored()).getInt();
  }

  /** Skips the entries for which {@code change} returns null. */
  private static EntryCursor map(EntryCursor entries, UnaryOperator<IndexEntry> change) {
    return new EntryCursor() {
      @Override
      public IndexEntry next() throws IOException {
        for (IndexEntry entry = entries.next(); entry != null; entry = entries.next()) {
          IndexEntry changed = change.apply(entry);
          if (changed != null) {
            return changed;
          }
        }
        return null;
      }

      @Override
      public void close() throws IOException {
        entries.close();
      }
    };
  }
}
