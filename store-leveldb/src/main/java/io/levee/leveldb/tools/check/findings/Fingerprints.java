package io.levee.leveldb.tools.check.findings;

import java.util.BitSet;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Compares two sets of records in constant memory and in any order. Each record adds its hash to,
 * or subtracts it from, the bucket of its group. Only the groups in buckets that do not end at zero
 * need to be compared record by record. A difference goes unnoticed with a probability of 2^-64.
 */
public final class Fingerprints {

  private static final int BUCKET_BITS = 16;

  /** One round covers at most 1/32 of all groups. */
  private static final int BUCKETS_PER_ROUND = 2_048;

  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  private final long[] sums = new long[1 << BUCKET_BITS];

  /** Combines a hash with one more number. */
  public static long hash(long hash, long number) {
    long mixed = (hash + GOLDEN_RATIO) * 0xBF58476D1CE4E5B9L ^ number;
    mixed = (mixed ^ mixed >>> 32) * 0x94D049BB133111EBL;
    mixed = (mixed ^ mixed >>> 29) * GOLDEN_RATIO;
    return mixed ^ mixed >>> 32;
  }

  /** Combines a hash with a key. */
  public static long hash(long hash, byte[] key) {
    long result = hash(hash, key.length);
    long word = 0;
    for (int i = 0; i < key.length; i++) {
      word = word << Byte.SIZE | (key[i] & 0xFF);
      if (i % Long.BYTES == Long.BYTES - 1) {
        result = hash(result, word);
      }
    }
    return hash(result, word);
  }

  public void add(long group, long hash) {
    sums[bucket(group)] += hash;
  }

  public void subtract(long group, long hash) {
    sums[bucket(group)] -= hash;
  }

  public boolean differ() {
    for (long sum : sums) {
      if (sum != 0) {
        return true;
      }
    }
    return false;
  }

  /** Whether the two sets may differ in {@code group}. */
  public boolean differ(long group) {
    return sums[bucket(group)] != 0;
  }

  /**
   * Splits the groups that may differ into rounds that fit into memory, and runs {@code compare}
   * for each until {@code findings} are full.
   */
  public void forEachRound(CheckFindings findings, Consumer<LongPredicate> compare) {
    int next = 0;
    while (next < sums.length && !findings.isFull()) {
      BitSet round = new BitSet();
      for (int taken = 0; next < sums.length && taken < BUCKETS_PER_ROUND; next++) {
        if (sums[next] != 0) {
          round.set(next);
          taken++;
        }
      }
      if (!round.isEmpty()) {
        compare.accept(group -> round.get(bucket(group)));
      }
    }
  }

  private static int bucket(long group) {
    return (int) ((group * GOLDEN_RATIO) >>> (Long.SIZE - BUCKET_BITS));
  }
}
