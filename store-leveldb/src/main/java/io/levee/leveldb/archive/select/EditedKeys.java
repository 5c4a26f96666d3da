package io.levee.leveldb.archive.select;

import io.levee.engine.Engine;
import io.levee.leveldb.key.EditMark;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.store.Position;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The keys that one edit removed: in a single purge, or one by one in any number of commits. */
final class EditedKeys {

  private static final int PAGE = 1 << 16;

  private final List<EditMark> purged = new ArrayList<>();

  /** For each subscription's id, the sequences that it lost, as one bit each in pages. */
  private final Map<Integer, Map<Long, BitSet>> lost = new TreeMap<>();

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
      Map<Long, BitSet> pages =
          lost.computeIfAbsent(Keys.subscriptionOf(key), id -> new HashMap<>());
      long last = Keys.firstOfSettled(mark.last().toArray());
      for (long sequence = Keys.firstOfSettled(key); sequence <= last; sequence++) {
        pages.computeIfAbsent(sequence / PAGE, page -> new BitSet()).set((int) (sequence % PAGE));
      }
    } else {
      RemovalMarks.putEdited(target, key, millis);
    }
  }

  /** The ids of the subscriptions that lost this message. An edit changes only one topic. */
  List<Integer> subscriptionsOf(long sequence) {
    List<Integer> ids = new ArrayList<>();
    lost.forEach((id, pages) -> {
      BitSet page = pages.get(sequence / PAGE);
      if (page != null && page.get((int) (sequence % PAGE))) {
        ids.add(id);
      }
    });
    return ids;
  }

  /** Whether the edit found subscriptions, and all of them had already settled this message. */
  boolean wasSettled(long sequence) {
    return !lost.isEmpty() && subscriptionsOf(sequence).isEmpty();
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
