package io.levee.activemq.destination;

import io.levee.store.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;

/** A set of numbers, kept as sorted ranges that exclude their ends. Not thread-safe. */
final class RangeSet {

  private long[] bounds; // the start and the end of each range
  private int length;

  RangeSet() {
    this(new long[0]);
  }

  private RangeSet(long[] bounds) {
    this.bounds = bounds;
    this.length = bounds.length;
  }

  static RangeSet fromBytes(Bytes stored) {
    RangeSet set = new RangeSet();
    for (ByteBuffer in = stored.asBuffer(); in.remaining() >= 2 * Long.BYTES; ) {
      set.add(in.getLong(), in.getLong());
    }
    return set;
  }

  Bytes toBytes() {
    ByteBuffer out = ByteBuffer.allocate(length * Long.BYTES);
    out.asLongBuffer().put(bounds, 0, length);
    return Bytes.wrap(out.array());
  }

  RangeSet copy() {
    return new RangeSet(Arrays.copyOf(bounds, length));
  }

  int countRanges() {
    return length / 2;
  }

  boolean isEmpty() {
    return length == 0;
  }

  boolean isSame(RangeSet other) {
    return Arrays.equals(bounds, 0, length, other.bounds, 0, other.length);
  }

  boolean contains(long number) {
    return boundsThrough(number) % 2 == 1;
  }

  /** The lowest member from {@code number} on, or {@link Long#MAX_VALUE}. */
  long ceiling(long number) {
    int next = boundsThrough(number);
    if (next % 2 == 1) {
      return number;
    }
    return next < length ? bounds[next] : Long.MAX_VALUE;
  }

  void add(long from, long to) {
    set(from, to, true);
  }

  void addAll(RangeSet other) {
    for (int i = 0; i < other.length; i += 2) {
      add(other.bounds[i], other.bounds[i + 1]);
    }
  }

  void remove(long from, long to) {
    set(from, to, false);
  }

  /** Fills the narrowest gaps, the lowest first, until at most {@code ranges} are left. */
  void coarsen(int ranges) {
    int excess = countRanges() - ranges;
    if (excess <= 0) {
      return;
    }
    long[] widths = IntStream.range(1, countRanges()).mapToLong(this::gapBefore).sorted().toArray();
    long widest = widths[excess - 1];
    long ties = Arrays.stream(widths, 0, excess).filter(width -> width == widest).count();
    RangeSet coarse = new RangeSet();
    coarse.add(bounds[0], bounds[1]);
    for (int range = 1; range < countRanges(); range++) {
      long gap = gapBefore(range);
      boolean filled = gap < widest || (gap == widest && ties-- > 0);
      coarse.add(bounds[2 * range] - (filled ? gap : 0), bounds[2 * range + 1]);
    }
    bounds = coarse.bounds;
    length = coarse.length;
  }

  private long gapBefore(int range) {
    return bounds[2 * range] - bounds[2 * range - 1];
  }

  private void set(long from, long to, boolean member) {
    if (from >= to) {
      return;
    }
    int before = boundsThrough(from - 1);
    int after = boundsThrough(to);
    boolean changesAtFrom = (before % 2 == 1) != member;
    boolean changesAtTo = (after % 2 == 1) != member;
    int rest = before + (changesAtFrom ? 1 : 0) + (changesAtTo ? 1 : 0);
    int newLength = rest + length - after;
    if (newLength > bounds.length) {
      bounds = Arrays.copyOf(bounds, 2 * newLength);
    }
    System.arraycopy(bounds, after, bounds, rest, length - after);
    length = newLength;
    if (changesAtFrom) {
      bounds[before] = from;
    }
    if (changesAtTo) {
      bounds[rest - 1] = to;
    }
  }

  /** How many bounds are at most {@code number}. */
  private int boundsThrough(long number) {
    int found = Arrays.binarySearch(bounds, 0, length, number);
    return found >= 0 ? found + 1 : -found - 1;
  }
}
