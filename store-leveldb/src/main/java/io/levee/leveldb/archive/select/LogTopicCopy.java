package io.levee.leveldb.archive.select;

import io.levee.leveldb.key.Compacted;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.MessagePack;
import io.levee.leveldb.key.PackedMessages;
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

  LogTopicCopy(SelectionCopy copy, int id) {
    this.copy = copy;
    this.id = id;
  }

  /** Writes the histories of one name, by id and oldest first, as one topic without retention. */
  void write(String name, List<Map.Entry<Integer, LogTopicHistory>> histories) {
    for (Map.Entry<Integer, LogTopicHistory> each : histories) {
      long shift = last;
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
    long skipped = last - first + 1 - count;
    Compacted sparse = new Compacted(last, last + 1, first, last - count, skipped, 0);
    TopicRecord topic =
        new TopicRecord(
            false, name, 0, TopicOptions.KEEP_ALL, first, last, 0, bytes, first, 0, sparse);
    copy.target.accept(Keys.topic(id), topic.toBytes(Keys.topic(id)));
  }

  private boolean isSelected(LogTopicHistory history, byte[] pack, StoredTopicMessage message) {
    long position = message.position();
    if (!copy.query.removed()) {
      return position > history.first().last() || copy.takesOlder(message.appendedAtMillis());
    }
    // Compaction deletes or rewrites the whole pack, and gives each survivor a pack of its own.
    return position < history.last().first()
        || (RemovalMarks.get(copy.source, pack).isPresent()
            && !RemovalMarks.get(copy.source, Keys.pack(Keys.idOf(pack), position))
                .equals(Optional.of(RemovalMarks.KEPT)));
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
