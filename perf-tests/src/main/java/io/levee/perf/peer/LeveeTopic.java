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
import java.util.List;
import java.util.function.IntSupplier;

/**
 * A log topic that never syncs. The messages of one commit are stored as one record batch. Not
 * thread-safe.
 */
public final class LeveeTopic implements AutoCloseable {
  /** The peers that can be measured. */
  private enum Peer {
    /** A hundred messages in each commit. */
    LEVEE_PACKED,
    /** One message in each commit. */
    LEVEE_SINGLE
  }

  private static final int PACKED = 100;

  private static final int PAGE = 10_000;
  private static final int POLL_MILLIS = 10_000;
  private static final GroupOptions GROUP =
      GroupOptions.withAckDeadlineMillis(3_600_000).holding(GroupOptions.MAX_IN_FLIGHT);

  private final MessageStore store;
  private final Topic topic;
  private final Payload payload;
  private final int together;
  private long appended;

  /** Opens the topic of the named peer in a directory that does not exist yet. */
  public LeveeTopic(String peer, Path directory, Payload payload) {
    this.together =
        Named.find(List.of(Peer.values()), peer, "log") == Peer.LEVEE_PACKED ? PACKED : 1;
    this.store = LevelDbMessageStore.open(directory, StoreOptions.DEFAULT);
    this.topic = store.topics().createIfAbsent("events", TopicOptions.KEEP_ALL);
    this.payload = payload;
  }

  /** Appends messages, which are readable when this returns. */
  public void append(long messages) {
    Load.append(topic, payload, together, appended, messages);
    appended += messages;
  }

  /** Reads from the oldest message to the newest, bodies included, and returns their number. */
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

  /** Calls {@code arrived} on another thread for each message that is appended from now on. */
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

  /** Deletes all messages. */
  public void clear() {
    topic.removeBefore(topic.info().last() + 1);
  }

  /**
   * Returns a new member of the consumer group, for one thread. Each call appends some messages,
   * consumes as many, and returns the number consumed.
   */
  public IntSupplier member() {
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
