package io.levee.leveldb.change;

import io.levee.leveldb.key.RememberedProducer;
import io.levee.store.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The last sequence of each recently active producer, by key, in least recently used order. An
 * evicted producer is deleted from disk in the same batch.
 */
final class ProducerTable<R extends RememberedProducer> {

  private final int capacity;
  private final LinkedHashMap<Bytes, R> byKey = new LinkedHashMap<>();
  private Set<Bytes> touched = new HashSet<>();

  ProducerTable(int capacity) {
    this.capacity = capacity;
  }

  /** Adds what was read from disk, in the order of the last commits. */
  void restore(Map<Bytes, R> records) {
    List<Map.Entry<Bytes, R>> ordered = new ArrayList<>(records.entrySet());
    ordered.sort(Comparator.comparingLong(entry -> entry.getValue().commitNumber()));
    ordered.forEach(entry -> byKey.put(entry.getKey(), entry.getValue()));
  }

  Optional<R> find(Bytes producerKey) {
    return Optional.ofNullable(byKey.get(producerKey));
  }

  void advance(Bytes producerKey, R record) {
    byKey.remove(producerKey);
    byKey.put(producerKey, record);
    touched.add(producerKey);
  }

  /** Forgets producers by their keys. */
  void forget(Predicate<Bytes> gone) {
    List<Bytes> forgotten = byKey.keySet().stream().filter(gone).toList();
    forgotten.forEach(byKey::remove);
    touched.addAll(forgotten);
  }

  boolean isTouched() {
    return !touched.isEmpty();
  }

  /** Writes the producers changed since the last call. Returns whether any was evicted. */
  boolean writeTouched(WriteSet out) {
    boolean full = byKey.size() > capacity;
    while (byKey.size() > capacity) {
      Bytes longestSilent = byKey.keySet().iterator().next();
      byKey.remove(longestSilent);
      touched.add(longestSilent);
    }
    for (Bytes producerKey : touched) {
      byte[] key = producerKey.toArray();
      find(producerKey)
          .ifPresentOrElse(record -> out.put(key, record.toBytes(key)), () -> out.delete(key));
    }
    touched = BatchBuffers.of(touched);
    return full;
  }
}
