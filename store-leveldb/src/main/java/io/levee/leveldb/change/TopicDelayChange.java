package io.levee.leveldb.change;

import io.levee.leveldb.key.DelayedIdentityRecord;
import io.levee.leveldb.key.DelayedRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PackedMessages;
import io.levee.leveldb.key.ScheduleRecord;
import java.util.Optional;

/** The changes to the delayed messages of log topics. */
public sealed interface TopicDelayChange extends Change {

  /**
   * A message was scheduled to be appended to a log topic when it is due.
   *
   * @param topicId the topic
   * @param due its place in the schedule
   * @param message the message
   */
  record MessageDelayed(int topicId, Due due, PackedMessages message) implements TopicDelayChange {

    @Override
    public void writeTo(WriteSet out) {
      byte[] key = Keys.delayed(topicId, due);
      out.put(key, DelayedRecord.toBytes(key, message));
      message
          .identities()
          .forEach(identified -> {
            byte[] identity = Keys.topicIdentity(topicId, identified.name());
            out.put(identity, new DelayedIdentityRecord(due).toBytes(identity));
          });
    }

    @Override
    public void applyTo(Image image) {
      image.usedContentId(due.number());
    }
  }

  /**
   * A message is no longer delayed.
   *
   * @param topicId its topic
   * @param due its place in the schedule
   * @param free the identity to release, if the message was not appended and has one
   */
  record DelayEnded(int topicId, Due due, Optional<String> free) implements TopicDelayChange {

    @Override
    public void writeTo(WriteSet out) {
      out.delete(Keys.delayed(topicId, due));
      free.ifPresent(name -> out.delete(Keys.topicIdentity(topicId, name)));
    }

    @Override
    public void applyTo(Image image) {}
  }

  /**
   * The totals of a log topic's delayed messages changed.
   *
   * @param topicId the topic
   * @param schedule their number and earliest due time
   */
  record ScheduleChanged(int topicId, ScheduleRecord schedule) implements TopicDelayChange {

    @Override
    public void writeTo(WriteSet out) {
      byte[] key = Keys.schedule(topicId);
      if (schedule.equals(ScheduleRecord.NONE)) {
        out.delete(key);
      } else {
        out.put(key, schedule.toBytes(key));
      }
    }

    @Override
    public void applyTo(Image image) {
      image.topics().changeSchedule(topicId, schedule);
    }
  }
}
