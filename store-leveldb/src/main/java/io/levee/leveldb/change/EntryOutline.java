package io.levee.leveldb.change;

import io.levee.leveldb.key.EntryRecord;

/**
 * What is needed to remove a message: enough to derive its keys and to update the counters.
 *
 * @param entry the message without its header and body
 * @param countedBytes its size in the counters
 */
public record EntryOutline(EntryRecord entry, long countedBytes) {

  /** Returns the outline of a message that was read, or is about to be stored. */
  public static EntryOutline of(EntryRecord entry) {
    return new EntryOutline(entry.withoutBytes(), entry.countedBytes());
  }

  /** Returns the bytes of header and body that are stored inline. */
  public long bytesInPlace() {
    return entry.chunked() ? countedBytes - entry.bodySize() : countedBytes;
  }
}
