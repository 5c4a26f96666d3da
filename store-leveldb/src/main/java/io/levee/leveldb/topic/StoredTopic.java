package io.levee.leveldb.topic;

import io.levee.leveldb.change.Intent;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.heap.OomSafeFuture;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.EditMark;
import io.levee.leveldb.visible.VisibleTopics.View;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Page;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.topic.Appended;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.DelayedAppend;
import io.levee.store.topic.DelayedMessage;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.NamedReader;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicInfo;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicPage;
import io.levee.store.topic.Visibility;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Appends to a topic and reads from it. */
final class StoredTopic implements Topic {

  private final String name;
  private final StoredTopics topics;
  private final StoreGateway gateway;
  private final TopicPages pages;

  StoredTopic(String name, StoredTopics topics, StoreGateway gateway) {
    this.name = name;
    this.topics = topics;
    this.gateway = gateway;
    this.pages = topics.pages();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public TopicInfo info() {
    return gateway.reading(() -> StoredTopics.info(topics.visible().require(name)));
  }

  @Override
  public Appended append(List<TopicMessage> messages, CommitDurability durability) {
    PendingAppend appended = new PendingAppend();
    gateway.commit(appended.commit(name, messages, durability));
    return appended;
  }

  @Override
  public CompletableFuture<Appended> appendAsync(
      List<TopicMessage> messages, CommitDurability durability) {
    PendingAppend appended = new PendingAppend();
    return new AppendFuture(gateway.submit(appended.commit(name, messages, durability)), appended);
  }

  @Override
  public DelayedAppend appendAt(TopicMessage message, long dueAtMillis) {
    DelayedMessage delayed = topics.delay(name, message, dueAtMillis);
    gateway.execute(StoredTopics.delaying(delayed));
    return delayed.append();
  }

  @Override
  public boolean cancel(DelayedAppend delayed) {
    if (!delayed.topic().equals(name)) {
      throw new IllegalArgumentException(delayed + " does not belong to topic " + name);
    }
    return gateway.execute(StoredTopics.cancelling(delayed)).appliedCount() == 1;
  }

  @Override
  public Optional<DelayedMessage> findDelayed(String identity) {
    return topics.reading(name, view -> pages.findDelayed(view, identity));
  }

  @Override
  public Page<DelayedMessage> delayedAfter(DelayedAppend last, int limit) {
    Due after = new Due(last.dueAtMillis(), last.number());
    return topics.reading(name, view -> pages.delayed(view, after, limit));
  }

  @Override
  public TopicPage read(Seek after, int limit) {
    return topics.reading(name, view -> pages.forward(view, pages.resolve(view, after), limit));
  }

  @Override
  public TopicPage readBackwards(Seek before, int limit) {
    return topics.reading(name, view -> pages.backward(view, pages.resolve(view, before), limit));
  }

  @Override
  public Optional<StoredTopicMessage> find(long position) {
    return topics.reading(name, view -> pages.find(view, position));
  }

  @Override
  public Optional<StoredTopicMessage> find(String identity) {
    return topics.reading(name, view -> pages.find(view, identity));
  }

  @Override
  public OptionalLong lastProducerSequence(String producer) {
    return topics.reading(name, view -> pages.lastProducerSequence(view, producer));
  }

  @Override
  public Optional<StoredTopicMessage> findNewest(Bytes key) {
    Objects.requireNonNull(key, "key");
    return topics.reading(name, view -> pages.findNewest(view, key));
  }

  @Override
  public boolean await(long position, Visibility visibility, long timeoutMillis) {
    return topics.await(
        name, () -> isBehind(position, visibility) ? 0 : Long.MAX_VALUE, timeoutMillis);
  }

  private boolean isBehind(long position, Visibility visibility) {
    return topics.reading(name, view -> view.last(visibility) > position);
  }

  @Override
  public long removeBefore(long position) {
    return removeBefore(position, EditMark.NO_LABEL);
  }

  long removeBefore(long position, long label) {
    AtomicLong removed = new AtomicLong();
    topics.removing(name, view -> Intent.Labelled.of(label, trim(view, position, removed)));
    return removed.get();
  }

  private List<Intent> trim(View view, long position, AtomicLong removed) {
    if (position > view.record().last() + 1) {
      throw new StoreException(
          Code.POSITION_OUT_OF_RANGE,
          "Cannot remove messages before position %d from topic %s: its last position is %d."
              .formatted(position, name, view.record().last()));
    }
    return position <= view.record().first()
        ? List.of()
        : List.of(new Intent.Trim(view.id(), pages.beginningAt(view, position), removed::set));
  }

  void skip(long through, boolean compacted) {
    gateway.executeThroughInterrupts(
        List.of(new Intent.SkipPositions(name, through, compacted)), CommitDurability.BUFFERED);
  }

  @Override
  public NamedReader reader(String readerName) {
    return new StoredReader(name, StoredTopics.requireName(readerName), topics, gateway);
  }

  @Override
  public ConsumerGroup createGroup(String group, GroupOptions options) {
    return createGroup(group, options, true);
  }

  @Override
  public ConsumerGroup createGroupIfAbsent(String group, GroupOptions options) {
    return createGroup(group, options, false);
  }

  private ConsumerGroup createGroup(String group, GroupOptions options, boolean absent) {
    Objects.requireNonNull(options, "options");
    gateway.execute(new Intent.CreateGroup(name, StoredTopics.requireName(group), options, absent));
    return group(group);
  }

  @Override
  public ConsumerGroup group(String group) {
    StoredGroup found = new StoredGroup(name, group, topics, gateway, false);
    found.info();
    return found;
  }

  /** A named reader whose position is committed with each read. */
  private static final class StoredReader implements NamedReader {

    private final String topic;
    private final String name;
    private final StoredTopics topics;
    private final StoreGateway gateway;
    private final TopicPages pages;

    StoredReader(String topic, String name, StoredTopics topics, StoreGateway gateway) {
      this.topic = topic;
      this.name = name;
      this.topics = topics;
      this.gateway = gateway;
      this.pages = topics.pages();
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public long position() {
      return topics.reading(
          topic, view -> view.reader(name).orElseGet(() -> pages.firstHeld(view) - 1));
    }

    /**
     * If another reader with the same name commits first, retries after the messages that it read.
     */
    @Override
    public TopicPage read(int limit) {
      while (true) {
        List<Intent> moves = new ArrayList<>();
        TopicPage page = new ReaderPositions(topics, moves::add).read(topic, name, limit);
        try {
          if (!moves.isEmpty()) {
            gateway.executeThroughInterrupts(moves, CommitDurability.SYNC);
          }
          return page;
        } catch (StoreException e) {
          if (e.code() != Code.CONFLICT) {
            throw e;
          }
        }
      }
    }

    @Override
    public void seek(Seek to) {
      gateway.execute(
          topics.reading(
              topic,
              view ->
                  new Intent.PlaceReader(
                      view.id(), name, OptionalLong.of(pages.resolve(view, to)))));
    }

    @Override
    public boolean remove() {
      int topicId = topics.reading(topic, view -> view.id());
      return gateway
              .execute(new Intent.PlaceReader(topicId, name, OptionalLong.empty()))
              .appliedCount()
          == 1;
    }
  }

  /**
   * The future of an append. It returns the messages' positions instead of the commit's receipt,
   * and fails with the commit's exception. Cancelling it cancels the commit.
   */
  static final class AppendFuture extends OomSafeFuture<Appended> {

    private final CompletableFuture<Receipt> commit;

    AppendFuture(CompletableFuture<Receipt> commit, Appended appended) {
      this.commit = commit;
      var _ = commit.handle((receipt, failure) -> end(appended, failure));
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
      return commit.cancel(mayInterrupt);
    }
  }
}
