package io.levee.leveldb.change;

import io.levee.leveldb.key.GroupRecord;
import io.levee.leveldb.key.InFlightRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Marker;
import io.levee.leveldb.key.PositionRecord;
import java.util.Optional;
import java.util.OptionalLong;

/** The changes to the named readers and consumer groups of log topics. */
public sealed interface TopicConsumerChange extends Change {

  /**
   * A named reader of a log topic was moved or removed.
   *
   * @param topicId the topic
   * @param name the reader
   * @param position the last message that it has read; empty when it is forgotten
   */
  record ReaderMoved(int topicId, String name, OptionalLong position)
      implements TopicConsumerChange {

    @Override
    public void writeTo(WriteSet out) {
      byte[] key = Keys.reader(topicId, name);
      position.ifPresentOrElse(
          place -> out.put(key, new PositionRecord(place).toBytes(key)), () -> out.delete(key));
    }

    @Override
    public void applyTo(Image image) {
      image.topics().moveReader(topicId, name, position);
    }
  }

  /**
   * A consumer group was created, repositioned, altered or dropped. From the first group on, a
   * fence key precedes all in-flight records.
   *
   * @param topicId the topic
   * @param name the group
   * @param record the group's new record; empty when it was dropped
   */
  record GroupChanged(int topicId, String name, Optional<GroupRecord> record)
      implements TopicConsumerChange {

    @Override
    public void writeTo(WriteSet out) {
      byte[] key = Keys.group(topicId, name);
      record.ifPresentOrElse(now -> out.put(key, now.toBytes(key)), () -> out.delete(key));
      out.put(Keys.inFlightFence(), Marker.toBytes(Keys.inFlightFence()));
    }

    @Override
    public void applyTo(Image image) {
      image.topics().changeGroup(topicId, name, record);
      record.ifPresent(now -> image.usedSubscriptionId(now.id()));
    }
  }

  /**
   * A consumer group dispatched or settled a message.
   *
   * @param topicId the topic
   * @param group the group's name
   * @param groupId its id
   * @param position the message
   * @param flight its delivery state; empty when it is settled
   * @param leaseEndMillis the monotonic time that replaces its due time until the store closes
   */
  record InFlightChanged(
      int topicId,
      String group,
      int groupId,
      long position,
      Optional<InFlightRecord> flight,
      OptionalLong leaseEndMillis)
      implements TopicConsumerChange {

    public InFlightChanged(
        int topicId, String group, int groupId, long position, Optional<InFlightRecord> flight) {
      this(topicId, group, groupId, position, flight, OptionalLong.empty());
    }

    @Override
    public void writeTo(WriteSet out) {
      byte[] key = Keys.inFlight(topicId, groupId, position);
      flight.ifPresentOrElse(now -> out.put(key, now.toBytes(key)), () -> out.delete(key));
    }

    @Override
    public void applyTo(Image image) {
      image.topics().changeFlight(topicId, group, position, flight, leaseEndMillis);
    }
  }
}
