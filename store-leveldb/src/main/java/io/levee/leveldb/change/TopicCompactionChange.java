package io.levee.leveldb.change;

import io.levee.leveldb.change.Intent.Removal;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Marker;
import io.levee.leveldb.key.TopicRecord;
import io.levee.store.Bytes;
import java.util.List;
import java.util.Map;

/** The changes that the compaction of a log topic makes. */
public sealed interface TopicCompactionChange extends Change {

  /**
   * Messages from before compaction was enabled were added to the key index.
   *
   * @param id its id
   * @param record the topic's new record
   * @param keys their entries in the key index
   */
  record KeysIndexed(int id, TopicRecord record, List<Bytes> keys)
      implements TopicCompactionChange {

    @Override
    public void writeTo(WriteSet out) {
      for (Bytes wrapped : keys) {
        byte[] key = wrapped.toArray();
        out.put(key, Marker.toBytes(key));
      }
    }

    @Override
    public void applyTo(Image image) {
      image.topics().change(id, record);
    }
  }

  /**
   * The compaction of a log topic advanced.
   *
   * @param id its id
   * @param record the topic's new record
   * @param kept surviving messages that now have their own pack, in their stored form
   * @param later the deferred removals, in their stored form
   */
  record TopicCompacted(
      int id, TopicRecord record, Map<Long, byte[]> kept, Map<Bytes, byte[]> later)
      implements TopicCompactionChange {

    @Override
    public void writeTo(WriteSet out) {
      kept.forEach((position, stored) -> out.put(Keys.pack(id, position), stored));
      later.forEach((key, stored) -> out.put(key.toArray(), stored));
    }

    @Override
    public void applyTo(Image image) {
      image.topics().compacted(id, record, kept.keySet());
    }
  }

  /**
   * Deferred removals of a log topic were deleted.
   *
   * @param topicId the topic
   * @param removals the removals
   * @param repetitions their deduplication keys that no later message has
   */
  record RemovalsEnded(int topicId, List<Removal> removals, List<Bytes> repetitions)
      implements TopicCompactionChange {

    @Override
    public void writeTo(WriteSet out) {
      removals.forEach(
          each -> out.delete(Keys.removal(topicId, each.dueAtMillis(), each.position())));
      repetitions.forEach(repeats -> out.delete(Keys.repetition(topicId, repeats)));
    }

    @Override
    public void applyTo(Image image) {}
  }
}
