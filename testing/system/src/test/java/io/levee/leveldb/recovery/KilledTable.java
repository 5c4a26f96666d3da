package io.levee.leveldb.recovery;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.topic.Compaction;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A process that appends to a compacted topic until it is killed, while the housekeeper is always
 * there. The key of each message follows from its position. It says the last position that was
 * answered to it, after the answer: {@code appended <position>}.
 */
final class KilledTable {

  static final String TOPIC = "table";
  static final int KEYS = 40;

  private KilledTable() {}

  static Bytes key(long position) {
    return Bytes.utf8("k" + position % KEYS);
  }

  /** The argument: a directory. */
  public static void main(String[] args) {
    StoreOptions options =
        StoreOptions.DEFAULT
            .withDiskReserveBytes(0)
            .withWriteBufferBytes(64 << 10)
            .withHousekeepingIntervalMillis(1);
    MessageStore store = LevelDbMessageStore.open(Path.of(args[0]), options);
    TopicOptions newest = TopicOptions.KEEP_ALL.compacting(Compaction.DEFAULT);
    Topic topic = store.topics().createIfAbsent(TOPIC, newest);
    System.out.println("working");
    for (int size = 1; ; size = size % 7 + 1) {
      List<TopicMessage> messages = new ArrayList<>();
      for (long position = topic.info().last() + 1; messages.size() < size; position++) {
        messages.add(TopicMessage.of(Bytes.utf8("v" + position)).withKey(key(position)));
      }
      CommitDurability durability = size == 7 ? CommitDurability.SYNC : CommitDurability.BUFFERED;
      System.out.println("appended " + topic.append(messages, durability).last());
    }
  }
}
