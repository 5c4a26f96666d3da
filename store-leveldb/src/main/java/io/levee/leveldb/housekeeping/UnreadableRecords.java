package io.levee.leveldb.housekeeping;

import io.levee.leveldb.damage.SurvivingRecords.GapListener;
import io.levee.leveldb.key.KeyText;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.Arrays;
import java.util.Optional;

/**
 * What somebody who erases has passed over: nobody knows what else belongs to a record that cannot
 * be read, so it stays, and with it the last trace of where it belongs.
 */
final class UnreadableRecords implements GapListener {

  private final byte[] begin;
  private byte[] first;
  private String reason;

  /** For a search that begins at a key. */
  UnreadableRecords(byte[] begin) {
    this.begin = begin;
  }

  @Override
  public void gap(byte[] before, byte[] after, String why) {
    add(before == null ? begin : Arrays.copyOf(before, before.length + 1), why);
  }

  /** A record whose value is damaged. */
  void add(byte[] key) {
    add(key, "its value is damaged");
  }

  private void add(byte[] key, String why) {
    if (first == null) {
      first = key;
      reason = why;
    }
  }

  /** A key behind which there is nothing unreadable before the first such record. */
  Optional<byte[]> first() {
    return Optional.ofNullable(first);
  }

  /** Tells of the first one, if there is any. */
  void rethrow() {
    if (first != null) {
      throw new StoreException(
          Code.CORRUPT,
          "Cannot erase removed records starting at %s: they are unreadable (%s). They use disk space until you run 'levee repair'."
              .formatted(KeyText.key(first), reason));
    }
  }
}
