package io.levee.leveldb.archive.select;

import io.levee.leveldb.key.Compacted;
import io.levee.leveldb.key.DelayedRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.MessagePack;
import io.levee.leveldb.key.PackedMessages;
import io.levee.leveldb.key.ScheduleRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Copies the selected messages of one log topic, each into a pack of its own, as in a compacted
 * topic. Positions are kept as {@link DestinationCopy} keeps them.
 */
final class LogTopicCopy {

  private final SelectionCopy copy;
  private final int id;
  private long first = 1;
  private long last;
  private long count;
  private long bytes;
  private ScheduleRecord schedule = ScheduleRecord.NONE;

  LogTopicCopy(SelectionCopy copy, int id) {
    this.copy = copy;
    this.id = id;
  }

  /** Writes the histories of one name, by id and oldest first, as one topic without retention. */
  void write(String name, List<Map.Entry<Integer, LogTopicDiff>> histories) {
    for (Map.Entry<Integer, LogTopicDiff> each : histories) {
      long shift = last;
      copy.forEachEdited(Keys.delayedFrom(each.getKey(), Due.FIRST), this::addDelayed);
      long from = each.getValue().first().first();
      copy.source.scan(
          Keys.packs(each.getKey(), from, Long.MAX_VALUE),
          (key, value) -> {
            MessagePack.fromBytes(key, value)
                .read(
                    from,
                    message -> {
                      copy.step();
                      if (isSelected(each.getValue(), key, message)) {
                        add(message, message.position() + shift);
                      }
                      return true;
                    });
            return true;
          });
    }
    if (schedule.count() > 0) {
      copy.target.accept(Keys.schedule(id), schedule.toBytes(Keys.schedule(id)));
    }
    long skipped = last - first + 1 - count;
    Compacted sparse = new Compacted(last, last + 1, first, last - count, skipped, 0);
    TopicRecord topic =
        new TopicRecord(
            false, name, 0, TopicOptions.KEEP_ALL, first, last, 0, bytes, first, 0, sparse);
    copy.target.accept(Keys.topic(id), topic.toBytes(Keys.topic(id)));
  }

  private boolean isSelected(LogTopicDiff history, byte[] pack, StoredTopicMessage message) {
    long position = message.position();
    if (!copy.query.removed()) {
      return position > history.first().last() || copy.takesOlder(message.appendedAtMillis());
    }

    byte[] own = Keys.pack(Keys.idOf(pack), position);
    if (!copy.query.ofEdit() && position < history.last().first()) {
      return true;
    }
    // Compaction deletes or rewrites the whole pack, and gives each survivor a pack of its own.
    boolean compacted =
        RemovalMarks.get(copy.source, pack).isPresent()
            && !RemovalMarks.get(copy.source, own).equals(Optional.of(RemovalMarks.KEPT));
    return copy.query.ofEdit() ? copy.edited.isInPurge(own) && !compacted : compacted;
  }

  private void addDelayed(byte[] from, byte[] value) {
    byte[] to = Keys.delayed(id, Keys.dueOf(from));
    PackedMessages pack =
        PackedMessages.of(List.of(DelayedRecord.fromBytes(from, value).message())).get(0);
    copy.target.accept(to, DelayedRecord.toBytes(to, pack));
    schedule = schedule.with(Keys.dueOf(from), pack.bytes());
  }

  private void add(StoredTopicMessage message, long position) {
    byte[] key = Keys.pack(id, position);
    PackedMessages pack = PackedMessages.of(List.of(message.message())).get(0);
    copy.target.accept(key, pack.toBytes(key, message.appendedAtMillis(), bytes));
    first = count == 0 ? position : first;
    last = position;
    count++;
    bytes += pack.bytes();
  }
}
