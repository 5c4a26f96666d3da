package io.levee.activemq.destination;

import java.util.BitSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A set of sequences that needs one entry for a range of any length, and else a bit for each. */
final class SequenceSet {

  /** The result of {@link #next} if there is no such sequence. */
  static final long NONE = Long.MAX_VALUE;

  private static final int BLOCK = 4_096;

  /** The sequences from its key to before {@code end}: all, or those of non-null {@code bits}. */
  private record Run(long end, BitSet bits) {}

  /** The runs do not overlap, and none is empty. */
  private final NavigableMap<Long, Run> runs = new TreeMap<>();

  boolean isEmpty() {
    return runs.isEmpty();
  }

  /** Returns the lowest sequence above {@code after}. */
  long next(long after) {
    long from = after + 1;
    Map.Entry<Long, Run> run = runAt(from);
    if (run != null) {
      BitSet bits = run.getValue().bits();
      long index = bits == null ? from - run.getKey() : bits.nextSetBit(index(run, from));
      if (index >= 0) {
        return run.getKey() + index;
      }
    }
    run = runs.higherEntry(from);
    return run == null
        ? NONE
        : run.getKey() + (run.getValue().bits() == null ? 0 : run.getValue().bits().nextSetBit(0));
  }

  /** Returns false if the set has it already. */
  boolean add(long sequence) {
    if (next(sequence - 1) == sequence) {
      return false;
    }
    if (runAt(sequence) == null) {
      Long later = runs.higherKey(sequence);
      runs.put(
          sequence,
          new Run(Math.min(sequence + BLOCK, later == null ? NONE : later), new BitSet()));
    }
    Map.Entry<Long, Run> run = runAt(sequence);
    run.getValue().bits().set(index(run, sequence));
    return true;
  }

  /** Returns false if the set does not have it. */
  boolean remove(long sequence) {
    Map.Entry<Long, Run> run = runAt(sequence);
    if (run != null && run.getValue().bits() == null) {
      long end = Math.min(sequence + BLOCK, run.getValue().end());
      BitSet all = new BitSet();
      all.set(0, (int) (end - sequence));
      cutOut(sequence, end);
      runs.put(sequence, new Run(end, all));
      run = runAt(sequence);
    }
    if (run == null || !run.getValue().bits().get(index(run, sequence))) {
      return false;
    }
    run.getValue().bits().clear(index(run, sequence));
    if (run.getValue().bits().isEmpty()) {
      runs.remove(run.getKey());
    }
    return true;
  }

  void addAll(long from, long end) {
    cutOut(from, end);
    put(from, end, null);
  }

  /** A small gap turns its part of a range into bits, or each would cost an entry. */
  void removeAll(long from, long end) {
    if (end - from >= BLOCK) {
      cutOut(from, end);
    }
    for (long each = next(from - 1); each < end; each = next(each)) {
      remove(each);
    }
  }

  private void cutOut(long from, long end) {
    if (from < end) {
      splitAt(from);
      splitAt(end);
      runs.subMap(from, end).clear();
    }
  }

  private void splitAt(long sequence) {
    Map.Entry<Long, Run> run = runAt(sequence);
    if (run != null && run.getKey() < sequence) {
      BitSet bits = run.getValue().bits();
      int index = bits == null ? 0 : index(run, sequence);
      runs.remove(run.getKey());
      put(run.getKey(), sequence, bits == null ? null : bits.get(0, index));
      put(sequence, run.getValue().end(), bits == null ? null : bits.get(index, BLOCK));
    }
  }

  private void put(long from, long end, BitSet bits) {
    if (bits == null ? from < end : !bits.isEmpty()) {
      runs.put(from, new Run(end, bits));
    }
  }

  private Map.Entry<Long, Run> runAt(long sequence) {
    Map.Entry<Long, Run> run = runs.floorEntry(sequence);
    return run != null && sequence < run.getValue().end() ? run : null;
  }

  private static int index(Map.Entry<Long, Run> run, long sequence) {
    return (int) (sequence - run.getKey());
  }
}
