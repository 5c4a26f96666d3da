package io.levee.leveldb.engine.salvage;

import io.levee.leveldb.engine.StoredValues;
import io.levee.leveldb.engine.index.IndexEntry;
import io.levee.leveldb.engine.log.CommitLogSalvage;
import io.levee.leveldb.engine.log.LogPosition;
import io.levee.leveldb.engine.log.ValuePointer;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Takes from the commit log the operations that the index lacks, and finds the gaps in the log.
 *
 * <p>An operation becomes an {@link IndexEntry} whose sequence number is its {@link #order}. That
 * is negative, so the operations on a key sort after its index entries, newest first.
 */
final class LogExtractor implements CommitLogSalvage.Visitor {

  private final LogPosition checkpoint;
  private final long allKeysFrom;
  private final KeyRanges lostRanges;
  private final byte[] firstKey;
  private final Consumer<IndexEntry> sink;
  private final Progress progress;

  private long order;
  private long nextRecord;
  private long segment;
  private long operations;
  private long completeFrom;
  private boolean gapAfterCheckpoint;
  private boolean sawFirstKey;

  /**
   * @param start where reading begins
   * @param allKeysFrom before this, only the keys in {@code lostRanges} are taken
   */
  LogExtractor(
      LogPosition start,
      LogPosition allKeysFrom,
      LogPosition checkpoint,
      KeyRanges lostRanges,
      byte[] firstKey,
      Consumer<IndexEntry> sink,
      Progress progress) {
    this.checkpoint = checkpoint;
    this.allKeysFrom = order(allKeysFrom);
    this.lostRanges = lostRanges;
    this.firstKey = firstKey;
    this.sink = sink;
    this.progress = progress;
    this.nextRecord = start.nextRecord();
    this.completeFrom = order(start);
  }

  static long order(long segment, long offset) {
    return Long.MIN_VALUE + (segment << Integer.SIZE) + offset;
  }

  static long order(LogPosition position) {
    return order(position.segment(), position.offset());
  }

  static boolean isFromLog(IndexEntry entry) {
    return entry.sequence() < 0;
  }

  static long segmentOf(long order) {
    return (order - Long.MIN_VALUE) >>> Integer.SIZE;
  }

  @Override
  public void beginOperations(long inSegment, long offset) {
    order = order(inSegment, offset);
    if (inSegment != segment) {
      segment = inSegment;
      progress.report(segment);
    }
  }

  @Override
  public void put(byte[] key, byte[] value) {
    take(key, order + 1, StoredValues.inline(value));
  }

  @Override
  public void putLogged(byte[] key, ValuePointer pointer) {
    take(key, order(pointer.segment(), pointer.offset()), StoredValues.of(pointer));
  }

  @Override
  public void delete(byte[] key) {
    take(key, order + 1, null);
  }

  private void take(byte[] key, long at, byte[] stored) {
    order = at;
    sawFirstKey |= segment == 1 && Arrays.equals(key, firstKey);
    if (order >= allKeysFrom || lostRanges.contains(key)) {
      operations++;
      sink.accept(new IndexEntry(key, order, stored));
    }
  }

  @Override
  public void intactRecord(LogPosition start) {
    reached(start);
    nextRecord = start.nextRecord() + 1;
  }

  @Override
  public void intactRecordWithoutNumber() {
    nextRecord++;
  }

  @Override
  public void reached(LogPosition position) {
    if (position.nextRecord() > nextRecord) {
      gapAfterCheckpoint |= position.nextRecord() > checkpoint.nextRecord();
      if (nextRecord < checkpoint.nextRecord()) {
        completeFrom = Math.min(order(position), order(checkpoint));
      }
      nextRecord = position.nextRecord();
    }
  }

  /** From this {@link #order} up to the checkpoint, no record is missing. */
  long completeFrom() {
    return completeFrom;
  }

  /** Whether records that the index does not contain are missing, wholly or in part. */
  boolean hasGapAfterCheckpoint() {
    return gapAfterCheckpoint;
  }

  /** Whether the log has every commit since the store was created, up to the checkpoint. */
  boolean isWholeHistory() {
    return sawFirstKey && completeFrom == order(LogPosition.START);
  }

  long operations() {
    return operations;
  }
}
