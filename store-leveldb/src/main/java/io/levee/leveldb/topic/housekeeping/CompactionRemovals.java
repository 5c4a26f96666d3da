package io.levee.leveldb.topic.housekeeping;

import io.levee.leveldb.change.Intent.ErasedPack;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.RemovalRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.store.Bytes;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The messages that one step of compaction removes, with their index entries. */
final class CompactionRemovals {

  /** The index entries to delete with one pack. */
  private static final class Pack {
    private final Map<String, Long> identities = new HashMap<>();
    private final Map<Bytes, Long> repetitions = new HashMap<>();
    private final List<Bytes> keys = new ArrayList<>();
  }

  private final int topicId;
  private final TopicRecord topic;
  private final long nowMillis;
  private final Map<Long, Integer> sizes = new HashMap<>();
  private final Map<Long, Pack> packs = new TreeMap<>();
  private final Map<Bytes, byte[]> later = new HashMap<>();

  CompactionRemovals(int topicId, TopicRecord topic, long nowMillis) {
    this.topicId = topicId;
    this.topic = topic;
    this.nowMillis = nowMillis;
  }

  boolean has(long position) {
    return sizes.containsKey(position);
  }

  /** Returns the sizes of the removed messages, by position. */
  Map<Long, Integer> sizes() {
    return sizes;
  }

  /** Returns the keys and values of the removals that are scheduled for later. */
  Map<Bytes, byte[]> later() {
    return later;
  }

  List<ErasedPack> packs() {
    List<ErasedPack> erased = new ArrayList<>(packs.size());
    packs.forEach((last, pack) ->
        erased.add(new ErasedPack(last, pack.identities, pack.repetitions, pack.keys)));
    return erased;
  }

  /** Deletes the pack that ends at {@code last}. The caller rewrites any messages that survive. */
  void erasePack(long last) {
    packs.computeIfAbsent(last, none -> new Pack());
  }

  /** Removes a message. {@code last} is the last position of its pack. */
  void remove(StoredTopicMessage stored, long last) {
    long position = stored.position();
    TopicMessage message = stored.message();
    sizes.put(position, message.size());
    erasePack(last);
    Pack pack = packs.get(last);
    message.identity().ifPresent(name -> pack.identities.put(name, position));
    message
        .key()
        .ifPresent(key -> pack.keys.add(Bytes.wrap(Keys.topicKey(topicId, key, position))));
    message.deduplicationKey().ifPresent(repeats -> leave(stored, repeats, pack));
  }

  /** Deletes the message's deduplication key, or schedules that for the end of its window. */
  private void leave(StoredTopicMessage stored, Bytes repeats, Pack pack) {
    long forMillis = topic.options().deduplicateMillis();
    if (nowMillis - stored.appendedAtMillis() < forMillis) {
      removeLater(stored.position(), after(stored.appendedAtMillis(), forMillis), repeats);
    } else {
      pack.repetitions.put(repeats, stored.position());
    }
  }

  /** Schedules a tombstone's removal. Until then, readers that lag can still see the delete. */
  void removeTombstoneLater(long position, long tombstoneMillis) {
    removeLater(position, after(nowMillis, tombstoneMillis), Bytes.EMPTY);
  }

  private void removeLater(long position, long dueAtMillis, Bytes repeats) {
    byte[] key = Keys.removal(topicId, dueAtMillis, position);
    later.put(Bytes.wrap(key), new RemovalRecord(repeats).toBytes(key));
  }

  private static long after(long fromMillis, long millis) {
    return fromMillis > Long.MAX_VALUE - millis ? Long.MAX_VALUE : fromMillis + millis;
  }
}
