package io.levee.leveldb.change;

import io.levee.leveldb.key.CountersRecord;

/**
 * One lane of a destination: where its live messages start and end, and how many there are.
 *
 * <p>The low watermark advances as messages are removed at the head. Removals after the head are
 * kept as ranges, so that the watermark can jump over them. The ranges are a bounded hint in
 * memory. One seek, at open and in housekeeping, makes up for those that were dropped.
 */
final class LaneImage {

  /** The most gaps that are kept. Beyond it, the highest is dropped and costs a seek later. */
  private static final int MAX_GAPS = 50_000;

  private final SequenceRanges removedAhead = new SequenceRanges();
  private long low;
  private long tail;
  private long eraseFrom;
  private long purgedBelow;
  private long count;
  private long bytes;

  LaneImage() {
    low = 1;
  }

  LaneImage(CountersRecord.Lane record) {
    low = record.low();
    tail = record.tail();
    eraseFrom = record.eraseFrom();
    purgedBelow = record.low();
    count = record.count();
    bytes = record.bytes();
  }

  long low() {
    return low;
  }

  long tail() {
    return tail;
  }

  void add(long sequence, long messageBytes) {
    if (count == 0) {
      low = sequence;
    }
    tail = sequence;
    count++;
    bytes += messageBytes;
  }

  void remove(long firstCovered, long sequence, long messageBytes) {
    count--;
    bytes -= messageBytes;
    if (count == 0) {
      low = tail + 1;
      removedAhead.clear();
    } else if (firstCovered <= low) {
      low = removedAhead.skipFrom(sequence + 1, first -> {});
    } else {
      removedAhead.add(firstCovered, sequence, first -> {});
      if (removedAhead.rangeCount() > MAX_GAPS) {
        removedAhead.dropHighest();
      }
    }
  }

  void adjustBytes(long delta) {
    bytes += delta;
  }

  void purge() {
    if (eraseFrom == 0 && tail >= low) {
      eraseFrom = low;
    }
    low = tail + 1;
    purgedBelow = low;
    count = 0;
    bytes = 0;
    removedAhead.clear();
  }

  /**
   * Records that erasing reached {@code nextFrom}. If {@code done}, everything below {@code
   * scannedLow}, the watermark at the time of the scan, is erased. A later purge leaves more to
   * erase above it.
   */
  void erasedThrough(long nextFrom, boolean done, long scannedLow) {
    if (!done) {
      eraseFrom = nextFrom;
    } else {
      eraseFrom = purgedBelow <= scannedLow ? 0 : scannedLow;
    }
  }

  /** A seek found that nothing below {@code first} is live. */
  void raiseLow(long first) {
    low = removedAhead.skipFrom(Math.max(low, first), range -> {});
  }

  CountersRecord.Lane toRecord() {
    return new CountersRecord.Lane(low, tail, eraseFrom, count, bytes);
  }
}
