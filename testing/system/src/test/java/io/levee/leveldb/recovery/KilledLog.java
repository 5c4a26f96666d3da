package io.levee.leveldb.recovery;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.ItemRequest;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Settlement;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicConsumer;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * A process that appends to a topic, reads it under a name, and works on it as a group, until it is
 * killed. The effect of a message is an item of a collection that counts how often it happened. It
 * says the last position that was answered to it, after the answer: {@code appended <position>};
 * and of messages that come a little later their identities: {@code delayed <identity>}.
 */
final class KilledLog {

  static final String TOPIC = "events";
  static final String READ = "read";
  static final String WORKED = "worked";

  private KilledLog() {}

  /** The argument: a directory. */
  public static void main(String[] args) throws InterruptedException {
    StoreOptions options =
        StoreOptions.DEFAULT.withDiskReserveBytes(0).withWriteBufferBytes(64 << 10);
    MessageStore store = LevelDbMessageStore.open(Path.of(args[0]), options);
    Topic topic = store.topics().createIfAbsent(TOPIC, TopicOptions.KEEP_ALL);
    store.collections().declare(READ);
    store.collections().declare(WORKED);
    // The deadline passes now and then, and others are given what one still works on.
    ConsumerGroup group =
        topic.createGroupIfAbsent("workers", GroupOptions.withAckDeadlineMillis(10).holding(20));
    for (CommitDurability durability : CommitDurability.values()) {
      new Thread(() -> append(topic, durability)).start();
    }
    TopicConsumer.start(store, group, 3, KilledLog::work);
    new Thread(() -> delay(topic)).start();
    Thread reader = new Thread(() -> read(store));
    reader.start();
    // The test expects effects of the reader and the group, however late their threads start.
    for (String effects : List.of(READ, WORKED)) {
      while (store.collections().browse(effects, ItemRequest.first(1)).items().isEmpty()) {
        Thread.sleep(5);
      }
    }
    say("working");
    reader.join();
  }

  /** It cannot know what became of its last messages, and begins with some of them again. */
  private static void append(Topic topic, CommitDurability durability) {
    String producer = durability.toString();
    long next = Math.max(1, topic.lastProducerSequence(producer).orElse(0) - 7);
    for (int size = 1; ; size = size % 5 + 1) {
      List<TopicMessage> messages = new ArrayList<>();
      for (int i = 0; i < size; i++) {
        messages.add(TopicMessage.of(Bytes.utf8("message")).withSequence(producer, next++));
      }
      say("appended " + topic.append(messages, durability).last());
    }
  }

  private static void delay(Topic topic) {
    while (true) {
      String identity = UUID.randomUUID().toString();
      TopicMessage message = TopicMessage.of(Bytes.utf8("delayed")).withIdentity(identity);
      topic.appendAt(message, System.currentTimeMillis() + 5);
      say("delayed " + identity);
    }
  }

  private static void read(MessageStore store) {
    while (true) {
      store.transact(tx -> {
        List<StoredTopicMessage> messages = tx.read(TOPIC, "reader", 10).messages();
        messages.forEach(message -> count(tx, READ, message.position()));
        return messages;
      });
    }
  }

  private static Settlement work(Delivery delivery, StoreTransaction transaction) {
    count(transaction, WORKED, delivery.position());
    return Settlement.ACKNOWLEDGE;
  }

  private static void count(StoreTransaction tx, String effects, long position) {
    Bytes key = Bytes.utf8(Long.toString(position));
    int times = tx.get(effects, key).map(value -> Integer.parseInt(value.toUtf8())).orElse(0);
    tx.put(effects, key, Bytes.utf8(Integer.toString(times + 1)));
  }

  private static synchronized void say(String line) {
    System.out.println(line);
  }
}
