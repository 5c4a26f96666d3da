package io.levee.leveldb.archive.select;

import io.levee.engine.Engine;
import io.levee.leveldb.key.EditMark;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.store.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The keys that one edit removed: in a single purge, or one by one in any number of commits. */
final class EditedKeys {

  private final List<EditMark> purged = new ArrayList<>();

  /** For each subscription's id, the last sequence of each range that it lost by the first. */
  private final Map<Integer, NavigableMap<Long, Long>> lost = new TreeMap<>();

  private long purgedAtMillis;
  private boolean afterPurge;
  private boolean found;

  void note(EditMark mark, long millis, BiConsumer<byte[], byte[]> target) {
    found = true;
    byte[] key = mark.first().toArray();
    if (mark.purge()) {
      purged.add(mark);
      purgedAtMillis = millis;
    } else if (KeyFamily.of(key).orElse(null) == KeyFamily.ENTRY) {
      Position first = Keys.positionOf(key);
      long last = Keys.sequenceOf(mark.last().toArray());
      for (long sequence = first.sequence(); sequence <= last; sequence++) {
        RemovalMarks.putEdited(
            target, Keys.entry(first.destinationId(), first.lane(), sequence), millis);
      }
    } else if (KeyFamily.of(key).orElse(null) == KeyFamily.SETTLED) {
      lost.computeIfAbsent(Keys.subscriptionOf(key), id -> new TreeMap<>())
          .put(Keys.firstOfSettled(key), Keys.firstOfSettled(mark.last().toArray()));
    } else {
      RemovalMarks.putEdited(target, key, millis);
    }
  }

  /** The ids of the subscriptions that lost this message. An edit changes only one topic. */
  List<Integer> subscriptionsOf(long sequence) {
    List<Integer> ids = new ArrayList<>();
    lost.forEach(
        (id, ranges) -> {
          Map.Entry<Long, Long> range = ranges.floorEntry(sequence);
          if (range != null && range.getValue() >= sequence) {
            ids.add(id);
          }
        });
    return ids;
  }

  void endCommit() {
    afterPurge = !purged.isEmpty();
  }

  /** Whether a delete of a purged key now only erases it. */
  boolean isAfterPurge() {
    return afterPurge;
  }

  boolean isFound() {
    return found;
  }

  boolean isInPurge(byte[] key) {
    return purged.stream().anyMatch(mark -> mark.covers(key));
  }

  /** Empty if the key is still stored, or something else has removed it. */
  Optional<Long> removedAt(Engine recorded, byte[] key) {
    return isInPurge(key) && RemovalMarks.get(recorded, key).isEmpty()
        ? Optional.of(purgedAtMillis)
        : RemovalMarks.getEdited(recorded, key);
  }
}
