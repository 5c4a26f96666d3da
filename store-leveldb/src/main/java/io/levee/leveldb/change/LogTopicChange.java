package io.levee.leveldb.change;

import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Marker;
import io.levee.leveldb.key.PackedMessages;
import io.levee.leveldb.key.PackedMessages.Identified;
import io.levee.leveldb.key.PackedMessages.Keyed;
import io.levee.leveldb.key.PositionRecord;
import io.levee.leveldb.key.RepetitionRecord;
import io.levee.leveldb.key.TopicProducerRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.store.Bytes;
import java.util.List;

/** The changes to log topics and their messages. */
public sealed interface LogTopicChange extends Change {

  /**
   * A log topic was created. Writes a fence key after it, and the fence that precedes all topics.
   *
   * @param id its id
   * @param record its name and options
   */
  record TopicCreated(int id, TopicRecord record) implements LogTopicChange {

    @Override
    public void writeTo(WriteSet out) {
      for (byte[] fence : new byte[][] {Keys.packFence(0), Keys.packFence(id)}) {
        out.put(fence, Marker.toBytes(fence));
      }
    }

    @Override
    public void applyTo(Image image) {
      image.topics().change(id, record);
    }
  }

  /**
   * A log topic was altered, trimmed or dropped.
   *
   * @param id its id
   * @param record the topic's new record
   */
  record TopicChanged(int id, TopicRecord record) implements LogTopicChange {

    /** The topic is written once for each batch. */
    @Override
    public void writeTo(WriteSet out) {}

    @Override
    public void applyTo(Image image) {
      image.topics().change(id, record);
    }
  }

  /**
   * Messages were appended to a log topic.
   *
   * @param id the topic's id
   * @param before the topic without them
   * @param after the topic with them
   * @param messages the messages
   * @param nowMillis the time of the append; the topic's own time never goes back with the clock
   * @param appended receives their positions once the transaction can no longer be rejected
   */
  record MessagesAppended(
      int id,
      TopicRecord before,
      TopicRecord after,
      PackedMessages messages,
      long nowMillis,
      AppendListener appended)
      implements LogTopicChange {

    @Override
    public void writeTo(WriteSet out) {
      byte[] key = Keys.pack(id, after.last());
      out.put(key, messages.toBytes(key, after.lastAppendedAtMillis(), before.bytesEver()));
      for (Identified identified : messages.identities()) {
        byte[] identity = Keys.topicIdentity(id, identified.name());
        long position = before.last() + 1 + identified.ordinal();
        out.put(identity, new PositionRecord(position).toBytes(identity));
      }
      if (after.options().compaction().isPresent()) {
        messages.keys().forEach(keyed -> findByKey(keyed, out));
      }
      if (after.options().deduplicateMillis() > 0) {
        messages.deduplicationKey().ifPresent(repeats -> keepOut(repeats, out));
      }
    }

    /** Needs no read, so its cost does not grow with the number of keys. */
    private void findByKey(Keyed keyed, WriteSet out) {
      byte[] key = Keys.topicKey(id, keyed.key(), before.last() + 1 + keyed.ordinal());
      out.put(key, Marker.toBytes(key));
    }

    private void keepOut(Bytes repeats, WriteSet out) {
      byte[] key = Keys.repetition(id, repeats);
      out.put(key, new RepetitionRecord(after.last(), nowMillis).toBytes(key));
    }

    @Override
    public void applyTo(Image image) {
      image.topics().appended(id, after);
      appended.appended(before.last() + 1, after.last());
    }
  }

  /**
   * A message was not appended, because it is a duplicate.
   *
   * @param position the position of the original, which may be gone
   * @param listener notified once the transaction can no longer be rejected
   */
  record MessageRepeated(long position, AppendListener listener) implements LogTopicChange {

    @Override
    public void writeTo(WriteSet out) {}

    @Override
    public void applyTo(Image image) {
      listener.repeated(position);
    }
  }

  /**
   * A producer appended messages to a topic under its own numbers.
   *
   * @param topicId the topic
   * @param producer the producer's name
   * @param record what is known of it now
   */
  record SequenceAppended(int topicId, String producer, TopicProducerRecord record)
      implements LogTopicChange {

    @Override
    public void writeTo(WriteSet out) {
      // Written once for each batch, however many messages it appended in it.
    }

    @Override
    public void applyTo(Image image) {
      image.topics().advanceProducer(topicId, producer, record);
    }
  }

  /**
   * A pack that the topic no longer retains was erased from disk.
   *
   * @param topicId the topic
   * @param last the position of its last message
   * @param identities the messages' identities that no later message has
   * @param repetitions the deduplication keys that no later message has
   * @param keys their entries in a compacted topic's key index
   */
  record PackErased(
      int topicId, long last, List<String> identities, List<Bytes> repetitions, List<Bytes> keys)
      implements LogTopicChange {

    @Override
    public void writeTo(WriteSet out) {
      out.delete(Keys.pack(topicId, last));
      identities.forEach(name -> out.delete(Keys.topicIdentity(topicId, name)));
      repetitions.forEach(repeats -> out.delete(Keys.repetition(topicId, repeats)));
      keys.forEach(key -> out.delete(key.toArray()));
    }

    @Override
    public void applyTo(Image image) {}
  }

  /**
   * The last records of a dropped log topic were erased.
   *
   * @param id its id
   */
  record TopicForgotten(int id) implements LogTopicChange {

    @Override
    public void writeTo(WriteSet out) {
      out.delete(Keys.packFence(id));
    }

    @Override
    public void applyTo(Image image) {
      image.topics().forget(id);
    }
  }
}
