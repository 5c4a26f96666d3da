package io.levee.leveldb.damage;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Optional;

/**
 * Finds the end of an unreadable key range. A scan that starts in a damaged block fails, and one
 * that starts after it succeeds. So an exponential search finds the end, with a fixed-length prefix
 * of each key read as a number. A search costs a few hundred seeks.
 *
 * <p>If the engine reports that only one key's value is damaged, the range ends with that key.
 *
 * <p>The search can miss a readable block between two damaged ones, if it spans fewer keys than the
 * current step.
 */
public final class DamagedRangeSearch {

  private static final int LEAST_WIDTH = 32;
  private static final int MORE_THAN_PLACE = 16;

  private final Engine engine;
  private final KeyRange range;
  private final int width;

  private DamagedRangeSearch(Engine engine, KeyRange range) {
    this.engine = engine;
    this.range = range;
    this.width = Math.max(LEAST_WIDTH, range.first().length + MORE_THAN_PLACE);
  }

  /**
   * Returns the first key of {@code range} at which a scan can start, or else the end of the range.
   */
  public static byte[] firstFrom(Engine engine, KeyRange range) {
    return afterDamagedValue(engine, range)
        .orElseGet(() -> new DamagedRangeSearch(engine, range).search());
  }

  /** Returns the key after the first record if only that record's value is damaged. */
  private static Optional<byte[]> afterDamagedValue(Engine engine, KeyRange range) {
    try {
      engine.scan(range, (key, value) -> false);
      return Optional.empty();
    } catch (EngineException e) {
      return e.key().map(key -> Arrays.copyOf(key, key.length + 1));
    }
  }

  private byte[] search() {
    BigInteger begin = number(range.first());
    BigInteger damaged = begin;
    BigInteger readable = begin.add(BigInteger.ONE);
    for (int bit = 1; !isReadable(readable); bit++) {
      damaged = readable;
      readable = begin.add(BigInteger.ONE.shiftLeft(bit));
    }
    while (readable.subtract(damaged).compareTo(BigInteger.ONE) > 0) {
      BigInteger middle = damaged.add(readable).shiftRight(1);
      if (isReadable(middle)) {
        readable = middle;
      } else {
        damaged = middle;
      }
    }
    return isBeyond(readable) ? range.end() : key(readable);
  }

  /** A key beyond the range counts as readable, which ends the search. */
  private boolean isReadable(BigInteger number) {
    if (isBeyond(number)) {
      return true;
    }
    try {
      // Scan to the end of the range: a narrower scan might not touch the damaged block.
      engine.scan(KeyRange.closedOpen(key(number), range.end()), (found, value) -> false);
      return true;
    } catch (EngineException e) {
      if (e.code() != Code.CORRUPT) {
        throw e;
      }
      return e.key().isPresent();
    }
  }

  private boolean isBeyond(BigInteger number) {
    return number.bitLength() > 8 * width || Arrays.compareUnsigned(key(number), range.end()) >= 0;
  }

  private BigInteger number(byte[] key) {
    return new BigInteger(1, Arrays.copyOf(key, width));
  }

  /** Returns the shortest key with this number, which is also the smallest. */
  private byte[] key(BigInteger number) {
    byte[] digits = number.toByteArray();
    byte[] key = new byte[width];
    int length = Math.min(width, digits.length);
    System.arraycopy(digits, digits.length - length, key, width - length, length);
    int end = width;
    while (end > 1 && key[end - 1] == 0) {
      end--;
    }
    return Arrays.copyOf(key, end);
  }
}
