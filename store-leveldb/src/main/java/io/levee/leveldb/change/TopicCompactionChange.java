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
   * Messages that a topic had when its compaction began are found by their own keys.
   *
   * @param id its number
   * @param record the topic from now on
   * @param keys the keys of the store that find them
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
   * Compaction came further in a topic.
   *
   * @param id its number
   * @param record the topic from now on
   * @param kept messages that have a pack of their own from now on, as they are stored
   * @param later what goes later, as it is stored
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
   * What was to be removed from a topic later is gone.
   *
   * @param topicId the topic
   * @param removals what it was
   * @param repetitions those of its deduplication keys that no later message has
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
