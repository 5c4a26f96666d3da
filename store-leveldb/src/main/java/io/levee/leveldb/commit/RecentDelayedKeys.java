package io.levee.leveldb.commit;

import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.store.Bytes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The keys of recently delayed messages, by queue or log topic. These keys have no fence, and a new
 * one is not in the index yet. So a seek for it would pass the end of its range, and walk the
 * tombstones of another queue's backlog. Used under the writer lock.
 */
final class RecentDelayedKeys {

  /** Beyond either limit the keys are forgotten. So many have usually reached the index. */
  private static final int MAX_PER_SCHEDULE = 2_000;

  private static final int MAX_KEYS = 20_000;

  private final Map<Bytes, NavigableSet<byte[]>> bySchedule = new HashMap<>();
  private int size;

  /** Notes a key of a written batch. */
  void written(byte[] key, boolean deleted) {
    if (key[0] != KeyFamily.DELAYED_ENTRY.tag() && key[0] != KeyFamily.DELAYED.tag()) {
      return;
    }
    Bytes schedule = Keys.scheduleOf(key);
    NavigableSet<byte[]> keys =
        bySchedule.computeIfAbsent(schedule, _ -> new TreeSet<>(Arrays::compareUnsigned));
    if (deleted ? keys.remove(key) : keys.add(key)) {
      size += deleted ? -1 : 1;
    }
    if (keys.isEmpty() || keys.size() > MAX_PER_SCHEDULE) {
      size -= bySchedule.remove(schedule).size();
    } else if (size > MAX_KEYS) {
      bySchedule.clear();
      size = 0;
    }
  }

  /**
   * As {@link Engine#scan}, for the rest of a schedule that has {@code count} keys. If all of them
   * are known, it looks each one up instead.
   */
  boolean scan(Engine engine, KeyRange range, long count, ScanVisitor visitor) {
    NavigableSet<byte[]> keys = bySchedule.get(Keys.scheduleOf(range.first()));
    if (keys == null || keys.size() != count || !range.contains(keys.first())) {
      return engine.scan(range, visitor);
    }
    for (byte[] key : keys) {
      Optional<byte[]> value = engine.get(key);
      if (value.isPresent() && !visitor.visit(key.clone(), value.get())) {
        return false;
      }
    }
    return true;
  }
}
