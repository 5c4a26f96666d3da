package io.levee.leveldb.housekeeping;

import io.levee.leveldb.damage.SurvivingRecords.GapListener;
import io.levee.leveldb.key.KeyText;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.Arrays;
import java.util.Optional;

/**
 * Remembers the first unreadable record that an erase has skipped. Such a record stays, because the
 * keys that depend on it are unknown. Its destination or collection stays with it.
 */
final class UnreadableRecords implements GapListener {

  private final byte[] begin;
  private byte[] first;
  private String reason;

  /** For a scan that starts at the key {@code begin}. */
  UnreadableRecords(byte[] begin) {
    this.begin = begin;
  }

  @Override
  public void gap(byte[] before, byte[] after, String why) {
    add(before == null ? begin : Arrays.copyOf(before, before.length + 1), why);
  }

  /** Notes a record whose value is damaged. */
  void add(byte[] key) {
    add(key, "its value is damaged");
  }

  private void add(byte[] key, String why) {
    if (first == null) {
      first = key;
      reason = why;
    }
  }

  /** Returns a key at or before the first unreadable record, from which a retry can start. */
  Optional<byte[]> first() {
    return Optional.ofNullable(first);
  }

  /** Throws {@code CORRUPT} if a record was skipped. */
  void rethrow() {
    if (first != null) {
      throw new StoreException(
          Code.CORRUPT,
          "Cannot erase removed records starting at %s: they are unreadable (%s). They use disk space until you run 'levee repair'."
              .formatted(KeyText.key(first), reason));
    }
  }
}
