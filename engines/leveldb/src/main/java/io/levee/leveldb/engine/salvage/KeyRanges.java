package io.levee.leveldb.engine.salvage;

import io.levee.engine.KeyRange;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A set of keys, as disjoint ranges. */
final class KeyRanges {

  /** Every key that a store uses. */
  static final KeyRange ALL = KeyRange.closedOpen(new byte[0], new byte[] {-1, -1, -1, -1});

  private final NavigableMap<byte[], byte[]> ends = new TreeMap<>(Arrays::compareUnsigned);

  void add(KeyRange range) {
    byte[] first = range.first();
    byte[] end = range.end();
    for (Map.Entry<byte[], byte[]> other = ends.floorEntry(end);
        other != null && Arrays.compareUnsigned(other.getValue(), first) >= 0;
        other = ends.floorEntry(end)) {
      first = Arrays.compareUnsigned(other.getKey(), first) < 0 ? other.getKey() : first;
      end = Arrays.compareUnsigned(other.getValue(), end) > 0 ? other.getValue() : end;
      ends.remove(other.getKey());
    }
    ends.put(first, end);
  }

  boolean contains(byte[] key) {
    Map.Entry<byte[], byte[]> range = ends.floorEntry(key);
    return range != null && Arrays.compareUnsigned(key, range.getValue()) < 0;
  }

  boolean isEmpty() {
    return ends.isEmpty();
  }

  /** The ranges in key order. */
  List<KeyRange> toList() {
    return ends.entrySet().stream()
        .map(range -> KeyRange.closedOpen(range.getKey(), range.getValue()))
        .toList();
  }
}
