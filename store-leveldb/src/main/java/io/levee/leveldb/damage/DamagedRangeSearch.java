package io.levee.leveldb.damage;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Optional;

/**
 * Finds the end of what an engine cannot read. A scan that begins in an unreadable block fails and
 * one that begins behind it does not; so the block's end is found by steps that double, and then by
 * halving the last one. Keys are taken for numbers, by as many of their first bytes as tell those
 * apart that begin like the place.
 *
 * <p>Where the engine names a key whose value alone is damaged, that is behind it.
 *
 * <p>Between two unreadable blocks a readable one may be stepped over when it spans fewer keys than
 * the step. It costs some hundred seeks for each place.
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

  /** The first key of {@code range} at which a scan can begin; its end when there is none. */
  public static byte[] firstFrom(Engine engine, KeyRange range) {
    return afterDamagedValue(engine, range)
        .orElseGet(() -> new DamagedRangeSearch(engine, range).search());
  }

  /** Empty also where the first record can be read: the damage is then somewhere behind it. */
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

  /** What lies beyond the range counts as readable: there the search ends. */
  private boolean isReadable(BigInteger number) {
    if (isBeyond(number)) {
      return true;
    }
    try {
      // Up to the range's end: an engine may answer a narrower scan without the damaged block.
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

  /** The shortest key with this number: none that has it is smaller. */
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
