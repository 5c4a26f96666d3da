package io.levee.leveldb.engine.log;

/**
 * A place between two records of the commit log.
 *
 * @param segment the segment's number, from 1
 * @param offset the byte in that segment
 * @param nextRecord the number of the record that follows; numbers are dense from 1
 */
public record LogPosition(long segment, long offset, long nextRecord) {

  /** Where a new log begins. */
  public static final LogPosition START = new LogPosition(1, SegmentHeader.BYTES, 1);
}
