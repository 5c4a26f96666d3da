package io.levee.leveldb.housekeeping;

import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Splits a key range into slices that compact quickly. A compaction cannot be cancelled, and
 * closing the store waits for it.
 */
final class RangeSlices {

  private static final long SLICE_BYTES = 128L << 20;
  private static final int MIDDLE_KEY_BYTES = 16;

  private final Engine engine;

  RangeSlices(Engine engine) {
    this.engine = engine;
  }

  /**
   * Returns the slices in order. Each is at most {@link #SLICE_BYTES}, unless it cannot be split.
   */
  List<KeyRange> of(KeyRange range) {
    // Halving leaves many empty slices, and each compaction also flushes the index.
    List<KeyRange> merged = new ArrayList<>();
    for (KeyRange slice : slices(range).toList()) {
      int last = merged.size() - 1;
      KeyRange both = last < 0 ? slice : KeyRange.closedOpen(merged.get(last).first(), slice.end());
      if (last >= 0 && engine.approximateSizeBytes(both) <= SLICE_BYTES) {
        merged.set(last, both);
      } else {
        merged.add(slice);
      }
    }
    return merged;
  }

  private Stream<KeyRange> slices(KeyRange range) {
    byte[] middle = middle(range.first(), range.end());
    boolean divisible =
        Arrays.compareUnsigned(range.first(), middle) < 0
            && Arrays.compareUnsigned(middle, range.end()) < 0;
    if (!divisible || engine.approximateSizeBytes(range) <= SLICE_BYTES) {
      return Stream.of(range);
    }
    return Stream.concat(
        slices(KeyRange.closedOpen(range.first(), middle)),
        slices(KeyRange.closedOpen(middle, range.end())));
  }

  /** Returns the key halfway between two keys, which are read as binary fractions. */
  static byte[] middle(byte[] first, byte[] end) {
    BigInteger sum = number(first).add(number(end));
    byte[] half = sum.shiftRight(1).toByteArray();
    byte[] key = new byte[MIDDLE_KEY_BYTES];
    int length = Math.min(half.length, key.length); // a sign byte may lead
    System.arraycopy(half, half.length - length, key, key.length - length, length);
    return key;
  }

  private static BigInteger number(byte[] key) {
    return new BigInteger(1, Arrays.copyOf(key, MIDDLE_KEY_BYTES));
  }
}
