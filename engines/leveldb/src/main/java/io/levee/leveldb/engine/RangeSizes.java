package io.levee.leveldb.engine;

import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.index.IndexReader;
import java.util.Arrays;

/** Estimates the disk space of a key range, including its values in the commit log. */
final class RangeSizes {

  private RangeSizes() {}

  /**
   * Logged bytes are counted per first key byte. A range gets the same share of them as it has of
   * those keys in the index.
   */
  static long approximate(KeyRange range, IndexReader index, Checkpoint checkpoint) {
    long bytes = index.approximateSizeBytes(range);
    int last = Checkpoint.firstByte(range.end());
    for (int first = Checkpoint.firstByte(range.first()); first <= last; first++) {
      long logged = checkpoint.loggedBytes(first);
      if (logged > 0) {
        bytes += (long) (logged * share(range, group(first), index));
      }
    }
    return bytes;
  }

  private static KeyRange group(int firstByte) {
    byte[] first = {(byte) firstByte};
    return firstByte == 0xFF
        ? KeyRange.closedOpen(first, EngineOptions.ALL_KEYS.end())
        : KeyRange.prefix(first);
  }

  private static double share(KeyRange range, KeyRange group, IndexReader index) {
    byte[] from = before(range.first(), group.first()) ? group.first() : range.first();
    byte[] end = before(range.end(), group.end()) ? range.end() : group.end();
    if (!before(from, end)) {
      return 0;
    }
    KeyRange common = KeyRange.closedOpen(from, end);
    return common.equals(group)
        ? 1
        : Math.min(
            1, index.approximateSizeBytes(common) / (index.approximateSizeBytes(group) + 1.0));
  }

  private static boolean before(byte[] one, byte[] other) {
    return Arrays.compareUnsigned(one, other) < 0;
  }
}
