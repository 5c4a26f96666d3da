package io.levee.perf.peer;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.Deliveries;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.TopicPage;
import io.levee.store.topic.Visibility;
import java.nio.file.Path;

/** A log topic. The messages of one commit are stored as one record batch. */
final class LeveeTopic implements LogPeer {

  private static final int PAGE = 10_000;
  private static final int POLL_MILLIS = 10_000;
  private static final GroupOptions GROUP =
      GroupOptions.withAckDeadlineMillis(3_600_000).holding(GroupOptions.MAX_IN_FLIGHT);

  private final MessageStore store;
  private final Topic topic;
  private final Payload payload;
  private final int together;
  private long appended;

  LeveeTopic(Path directory, Payload payload, int together) {
    this.store = LevelDbMessageStore.open(directory, StoreOptions.DEFAULT);
    this.topic = store.topics().createIfAbsent("events", TopicOptions.KEEP_ALL);
    this.payload = payload;
    this.together = together;
  }

  @Override
  public void append(long messages) {
    Load.append(topic, payload, together, appended, messages);
    appended += messages;
  }

  @Override
  public long replay() {
    long read = 0;
    TopicPage page = topic.read(Seek.beginning(), PAGE);
    while (!page.messages().isEmpty()) {
      for (StoredTopicMessage each : page.messages()) {
        read += each.message().value().isEmpty() ? 0 : 1;
      }
      page = topic.read(page.next(), PAGE);
    }
    return read;
  }

  @Override
  public AutoCloseable follow(Runnable arrived) {
    return topic.subscribe(
        Seek.end(),
        Visibility.COMMITTED,
        page -> {
          for (int number = 0; number < page.messages().size(); number++) {
            arrived.run();
          }
        });
  }

  @Override
  public void clear() {
    topic.removeBefore(topic.info().last() + 1);
  }

  @Override
  public GroupMember member() {
    ConsumerGroup group = topic.createGroupIfAbsent("workers", GROUP);
    return () -> {
      topic.append(payload.topicMessages(0, together), CommitDurability.BUFFERED);
      Deliveries taken = group.poll(together, POLL_MILLIS);
      group.acknowledge(taken.messages().stream().map(Delivery::position).toList());
      return taken.messages().size();
    };
  }

  @Override
  public void close() {
    store.close();
  }
}
