package io.levee.leveldb.plan.draft;

import io.levee.leveldb.change.GroupImage;
import io.levee.leveldb.change.TopicTable;
import io.levee.leveldb.change.UnknownNames;
import io.levee.leveldb.key.GroupRecord;
import io.levee.leveldb.key.ScheduleRecord;
import io.levee.leveldb.key.TopicProducerRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.store.Destination;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/** The log topics and their readers, including this transaction's changes so far. */
public final class TopicDraft {

  private record Named(int topicId, String name) {}

  private record Settled(GroupImage group, long position) {}

  private final TopicTable topics;
  private final Predicate<Destination> isDeclared;
  private final Map<GroupImage, GroupRecord> groups = new HashMap<>();
  private final Set<Settled> settled = new HashSet<>();
  private final Map<Integer, TopicRecord> changed = new HashMap<>();
  private final Map<Named, OptionalLong> moved = new HashMap<>();
  private final Map<Named, TopicProducerRecord> producers = new HashMap<>();
  private final Map<Integer, ScheduleRecord> schedules = new HashMap<>();

  TopicDraft(TopicTable topics, Predicate<Destination> isDeclared) {
    this.isDeclared = isDeclared;
    this.topics = topics;
  }

  /** Returns the id of the topic, or throws an error that names it. */
  public int require(String name) {
    return topics.find(name).orElseThrow(() -> UnknownNames.logTopic(name, isDeclared));
  }

  private static StoreException notThere(String what) {
    return new StoreException(Code.NOT_A_TOPIC, what + " Create it first.");
  }

  /** Returns the topic with this id, or throws if it was dropped. */
  public TopicRecord require(int id) {
    return topics
        .find(id)
        .filter(record -> !record.removed())
        .map(record -> changed.getOrDefault(id, record))
        .orElseThrow(() -> notThere("The topic was dropped."));
  }

  /** Returns the group as it was before this transaction, or throws an error that names it. */
  public GroupImage group(int topicId, String name) {
    return topics
        .group(topicId, name)
        .orElseThrow(() ->
            new StoreException(
                Code.NOT_A_GROUP,
                "Topic %s has no group %s. Create it first."
                    .formatted(require(topicId).name(), name)));
  }

  /** Returns a group's position and counters, including this transaction's changes so far. */
  public GroupRecord record(GroupImage group) {
    return groups.getOrDefault(group, group.record());
  }

  public void change(GroupImage group, GroupRecord record) {
    groups.put(group, record);
  }

  /** Marks a message as settled. Returns false if this transaction has already settled it. */
  public boolean settle(GroupImage group, long position) {
    return settled.add(new Settled(group, position));
  }

  /** The topic as it was before this transaction. */
  public TopicRecord before(int id) {
    return topics.find(id).orElseThrow();
  }

  public void change(int id, TopicRecord record) {
    changed.put(id, record);
  }

  public ScheduleRecord schedule(int topicId) {
    ScheduleRecord own = schedules.get(topicId);
    return own != null ? own : topics.schedules().of(topicId);
  }

  public void change(int topicId, ScheduleRecord schedule) {
    schedules.put(topicId, schedule);
  }

  public OptionalLong reader(int topicId, String name) {
    OptionalLong own = moved.get(new Named(topicId, name));
    return own != null ? own : topics.reader(topicId, name);
  }

  public void move(int topicId, String name, OptionalLong position) {
    moved.put(new Named(topicId, name), position);
  }

  public Optional<TopicProducerRecord> producer(int topicId, String name) {
    TopicProducerRecord own = producers.get(new Named(topicId, name));
    return own != null ? Optional.of(own) : topics.producer(topicId, name);
  }

  public void advance(int topicId, String producer, TopicProducerRecord record) {
    producers.put(new Named(topicId, producer), record);
  }
}
