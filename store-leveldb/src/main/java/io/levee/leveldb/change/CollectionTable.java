package io.levee.leveldb.change;

import io.levee.leveldb.key.CollectionRecord;
import io.levee.leveldb.key.Keys;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The collections in the image, with their counters but not their items. Used only under the writer
 * lock, and by recovery before the first commit.
 */
public final class CollectionTable {

  private final Map<Integer, CollectionRecord> byId = new HashMap<>();
  private final Map<String, Integer> byName = new HashMap<>();
  private final Set<Integer> touched = new LinkedHashSet<>();
  private int nextId = 1;

  /** The number of the declared collection of that name. */
  public Optional<Integer> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /** Whether there is a collection with this id, also one that was removed and not yet erased. */
  public boolean contains(int id) {
    return byId.containsKey(id);
  }

  /**
   * Returns the next collection id, which is above all that are stored or were used since the open.
   */
  public int nextId() {
    return nextId;
  }

  /** Adds a collection that was read from disk. */
  public void restore(int id, CollectionRecord record) {
    nextId = Math.max(nextId, id + 1);
    byId.put(id, record);
    if (!record.removed()) {
      byName.put(record.name(), id);
    }
  }

  void declare(int id, CollectionRecord record) {
    restore(id, record);
    touched.add(id);
  }

  void count(int id, long moreCount, long moreBytes) {
    byId.computeIfPresent(id, (same, record) -> record.with(moreCount, moreBytes));
    touched.add(id);
  }

  void remove(int id) {
    byId.computeIfPresent(
        id,
        (same, record) -> {
          byName.remove(record.name());
          return record.asRemoved();
        });
    touched.add(id);
  }

  void forget(int id) {
    byId.remove(id);
    touched.add(id);
  }

  boolean isTouched() {
    return !touched.isEmpty();
  }

  /** Returns all topics by id, in the form that {@link #writeTouched} uses. */
  Map<Integer, Optional<CollectionRecord>> all() {
    Map<Integer, Optional<CollectionRecord>> all = new LinkedHashMap<>();
    byId.forEach((id, record) -> all.put(id, Optional.of(record)));
    return all;
  }

  /**
   * Writes and returns the collections changed since the last call. An erased one maps to empty.
   */
  Map<Integer, Optional<CollectionRecord>> writeTouched(WriteSet out) {
    Map<Integer, Optional<CollectionRecord>> changed = new LinkedHashMap<>();
    for (int id : touched) {
      byte[] key = Keys.collection(id);
      Optional<CollectionRecord> now = Optional.ofNullable(byId.get(id));
      now.ifPresentOrElse(record -> out.put(key, record.toBytes(key)), () -> out.delete(key));
      changed.put(id, now);
    }
    touched.clear();
    return changed;
  }
}
