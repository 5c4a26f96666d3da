package io.levee.testkit.model;

import static io.levee.store.StoreException.Code.GROUP_EXISTS;
import static io.levee.store.StoreException.Code.INTERRUPTED;
import static io.levee.store.StoreException.Code.NAME_TOO_LONG;
import static io.levee.store.StoreException.Code.POSITION_OUT_OF_RANGE;
import static io.levee.testkit.model.ModelCommit.refuseUnless;

import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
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
import io.levee.testkit.model.ModelTopic.ModelProducer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** A topic of the model by its name. */
record ModelTopicView(ModelStore model, String name) implements Topic {

  private ModelTopic topic() {
    return model.topic(name);
  }

  @Override
  public TopicInfo info() {
    return model.state().topic(name).info();
  }

  @Override
  public Appended append(List<TopicMessage> messages, CommitDurability durability) {
    return model.await(appendAsync(messages, durability));
  }

  @Override
  public CompletableFuture<Appended> appendAsync(
      List<TopicMessage> messages, CommitDurability durability) {
    StoreTransaction transaction = model.begin();
    Appended appended = transaction.append(name, messages);
    return transaction.commitAsync(durability).thenApply(receipt -> appended);
  }

  @Override
  public DelayedAppend appendAt(TopicMessage message, long dueAtMillis) {
    StoreTransaction transaction = model.begin();
    DelayedAppend delayed = transaction.appendAt(name, message, dueAtMillis);
    transaction.commit();
    return delayed;
  }

  @Override
  public boolean cancel(DelayedAppend delayed) {
    if (!delayed.topic().equals(name)) {
      throw new IllegalArgumentException(delayed + " does not belong to topic " + name);
    }
    StoreTransaction transaction = model.begin();
    transaction.cancel(delayed);
    return transaction.commit().appliedCount() == 1;
  }

  @Override
  public Optional<DelayedMessage> findDelayed(String identity) {
    return delayedFrom(topic().delayed)
        .filter(delayed -> delayed.message().identity().equals(Optional.of(identity)))
        .findFirst();
  }

  @Override
  public Page<DelayedMessage> delayedAfter(DelayedAppend last, int limit) {
    int most = PageRequest.first(limit).limit();
    List<DelayedMessage> behind = delayedFrom(topic().delayed.tailMap(last, false)).toList();
    return new Page<>(behind.stream().limit(most).toList(), behind.size() > most);
  }

  private static Stream<DelayedMessage> delayedFrom(Map<DelayedAppend, TopicMessage> some) {
    return some.entrySet().stream().map(each -> new DelayedMessage(each.getKey(), each.getValue()));
  }

  @Override
  public TopicPage read(Seek after, int limit) {
    ModelTopic topic = topic();
    return topic.forward(topic.resolve(after, model.nowMillis()), limit, model.nowMillis());
  }

  @Override
  public TopicPage readBackwards(Seek before, int limit) {
    ModelTopic topic = topic();
    return topic.backward(topic.resolve(before, model.nowMillis()), limit, model.nowMillis());
  }

  @Override
  public Optional<StoredTopicMessage> find(long position) {
    return topic().find(message -> message.position() == position, model.nowMillis());
  }

  @Override
  public Optional<StoredTopicMessage> find(String identity) {
    return topic()
        .find(
            message -> message.message().identity().equals(Optional.of(identity)),
            model.nowMillis());
  }

  @Override
  public OptionalLong lastProducerSequence(String producer) {
    return Stream.ofNullable(topic().producers.get(producer))
        .mapToLong(ModelProducer::last)
        .findFirst();
  }

  @Override
  public Optional<StoredTopicMessage> findNewest(Bytes key) {
    return topic().findNewest(key, model.nowMillis());
  }

  @Override
  public boolean await(long position, Visibility visibility, long timeoutMillis) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    while ((visibility == Visibility.DURABLE ? topic().durable : topic().last) <= position) {
      if (Thread.interrupted()) {
        throw new StoreException(INTERRUPTED, "Interrupted while waiting for the model");
      }
      if (System.nanoTime() >= deadline) {
        return false;
      }
      LockSupport.parkNanos(100_000);
    }
    return true;
  }

  @Override
  public long removeBefore(long position) {
    return model.change(next -> {
      ModelTopic topic = next.topic(name);
      ModelCommit.refuseUnless(position <= topic.last + 1, POSITION_OUT_OF_RANGE, position);
      return topic.removeBefore(position);
    });
  }

  @Override
  public NamedReader reader(String reader) {
    return new ModelReader(model, name, ModelTopics.requireName(reader));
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
    ModelTopics.requireName(group);
    model.change(next -> {
      ModelTopic topic = next.topic(name);
      boolean exists = topic.groups.containsKey(group);
      ModelCommit.refuseUnless(!exists || !absent, GROUP_EXISTS, group);
      if (!exists) {
        ModelReader.checkName(model, group);
        next.checkDeadLetter(name, options);
        next.requireFree("reader", name, group);
        long position = topic.reader(group).orElse(topic.first - 1);
        topic.readers.remove(group);
        topic.groups.put(group, new ModelGroup(++next.lastGroupId, options, position));
      }
      return exists;
    });
    return group(group);
  }

  @Override
  public ConsumerGroup group(String group) {
    ModelGroupView found = new ModelGroupView(model, name, group);
    found.info();
    return found;
  }

  /** A named reader of the model. */
  record ModelReader(ModelStore model, String topic, String name) implements NamedReader {

    @Override
    public long position() {
      ModelTopic now = model.topic(topic);
      return now.reader(name).orElseGet(() -> now.firstHeld(model.nowMillis()) - 1);
    }

    @Override
    public TopicPage read(int limit) {
      boolean interrupted = Thread.interrupted();
      try {
        return model.transact(transaction -> transaction.read(topic, name, limit));
      } finally {
        if (interrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }

    @Override
    public void seek(Seek to) {
      model.change(next -> {
        ModelTopic now = next.topic(topic);
        long position = now.resolve(to, model.nowMillis());
        requireNoGroup(now, name);
        refuseUnless(position <= now.last, POSITION_OUT_OF_RANGE, to);
        checkName(model, name);
        next.requireFree("reader", topic, name);
        return now.readers.put(name, position);
      });
    }

    static void requireNoGroup(ModelTopic topic, String name) {
      refuseUnless(!topic.groups.containsKey(name), GROUP_EXISTS, name);
    }

    static void checkName(ModelStore model, String name) {
      int size = Bytes.utf8(name).size();
      refuseUnless(size <= model.limits().maxNameBytes(), NAME_TOO_LONG, name);
    }

    @Override
    public boolean remove() {
      return model.change(next -> {
        requireNoGroup(next.topic(topic), name);
        next.requireFree("reader", topic, name);
        return next.topic(topic).readers.remove(name) != null;
      });
    }
  }
}
