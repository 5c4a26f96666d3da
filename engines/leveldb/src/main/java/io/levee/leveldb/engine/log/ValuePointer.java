package io.levee.leveldb.engine.log;

/**
 * The location of a value that stays in the commit log.
 *
 * @param segment the segment's number
 * @param offset the value's first byte in that segment
 * @param length the value's length, without the checksum that follows it
 */
public record ValuePointer(long segment, long offset, int length) {}
