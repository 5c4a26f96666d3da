package io.levee.leveldb.change;

import io.levee.leveldb.key.GroupRecord;
import io.levee.leveldb.key.InFlightRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.ScheduleRecord;
import io.levee.leveldb.key.TopicProducerRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.store.Bytes;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The log topics in the image: their first and last positions, readers and groups, but not their
 * messages. Used only under the writer lock, and by recovery before the first commit.
 */
public final class TopicTable {

  /**
   * What a batch changed in one topic, to publish to readers.
   *
   * @param record the topic; empty if it is completely erased
   * @param readers the readers that moved, by name; empty if removed
   * @param groups the groups that changed, by name; empty if removed
   * @param schedule the totals of its delayed messages
   */
  public record Touched(
      Optional<TopicRecord> record,
      Map<String, OptionalLong> readers,
      Map<String, Optional<GroupImage.State>> groups,
      ScheduleRecord schedule) {}

  /** What the pending batch changes of one topic. */
  private static final class Changed {
    private final Map<String, OptionalLong> readers = new LinkedHashMap<>();
    private final Set<String> groups = new LinkedHashSet<>();
    private final NavigableSet<Long> packs = new TreeSet<>();
  }

  private final Map<Integer, TopicRecord> byId = new HashMap<>();
  private final Map<String, Integer> byName = new HashMap<>();
  private final Map<Integer, NavigableMap<String, Long>> readers = new HashMap<>();
  private final Map<Integer, NavigableMap<String, GroupImage>> groups = new HashMap<>();
  private final ProducerTable<TopicProducerRecord> producers;
  private final ScheduleTable schedules = new ScheduleTable();
  private final Map<Integer, Changed> changed = new LinkedHashMap<>();
  private int nextId = 1;
  private int nextGroupId = 1;

  TopicTable(int producerCapacity) {
    this.producers = new ProducerTable<>(producerCapacity);
  }

  /** The number of the topic of that name. */
  public Optional<Integer> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /** The topic with this id, also one that was dropped and not yet erased. */
  public Optional<TopicRecord> find(int id) {
    return Optional.ofNullable(byId.get(id));
  }

  /** Where a named reader is; empty when there is none. */
  public OptionalLong reader(int id, String name) {
    Long position = readersOf(id).get(name);
    return position == null ? OptionalLong.empty() : OptionalLong.of(position);
  }

  /** The readers of a topic and where they are. */
  public NavigableMap<String, Long> readersOf(int id) {
    return readers.getOrDefault(id, Collections.emptyNavigableMap());
  }

  /** The group of that name. */
  public Optional<GroupImage> group(int id, String name) {
    return Optional.ofNullable(groupsOf(id).get(name));
  }

  /** The groups of a topic by their names. */
  public NavigableMap<String, GroupImage> groupsOf(int id) {
    return groups.getOrDefault(id, Collections.emptyNavigableMap());
  }

  /** What is remembered of a producer to a topic. */
  public Optional<TopicProducerRecord> producer(int id, String name) {
    return producers.find(Bytes.wrap(Keys.topicProducer(id, name)));
  }

  /** The delayed messages of topics. */
  public ScheduleTable schedules() {
    return schedules;
  }

  /** Returns the next topic id, which is above all that are stored or were used since the open. */
  public int nextId() {
    return nextId;
  }

  /** Returns the next id for a new or repositioned group, like {@link #nextId}. */
  public int nextGroupId() {
    return nextGroupId;
  }

  /**
   * Keeps new group ids at or above {@code id}, because a dropped group may have used a lower one.
   */
  void groupsFrom(int id) {
    nextGroupId = Math.max(nextGroupId, id);
  }

  /** The topics that the pending batch changes. */
  public List<Integer> changed() {
    return List.copyOf(changed.keySet());
  }

  /** The packs that are not written yet, by the positions of their last messages. */
  public NavigableSet<Long> unwrittenPacks(int id) {
    Changed now = changed.get(id);
    return now == null ? Collections.emptyNavigableSet() : now.packs;
  }

  /** Adds a topic that was read from disk. */
  public void restore(int id, TopicRecord record) {
    nextId = Math.max(nextId, id + 1);
    byId.put(id, record);
    if (!record.removed()) {
      byName.put(record.name(), id);
    }
  }

  /** Adds a reader that was read from disk. */
  public void restoreReader(int id, String name, long position) {
    readers.computeIfAbsent(id, topic -> new TreeMap<>()).put(name, position);
  }

  /** Adds a group that was read from disk. */
  public GroupImage restoreGroup(int id, String name, GroupRecord record) {
    nextGroupId = Math.max(nextGroupId, record.id() + 1);
    GroupImage group = new GroupImage(record);
    groups.computeIfAbsent(id, topic -> new TreeMap<>()).put(name, group);
    return group;
  }

  /** Adds the producers that were read from disk, by their keys. */
  public void restoreProducers(Map<Bytes, TopicProducerRecord> records) {
    producers.restore(records);
  }

  void change(int id, TopicRecord record) {
    if (record.removed()) {
      if (byName.remove(record.name(), id)) {
        producers.forget(key -> Keys.idOf(key.toArray()) == id);
      }
      byId.put(id, record);
    } else {
      restore(id, record);
    }
    touch(id);
  }

  void appended(int id, TopicRecord record) {
    byId.put(id, record);
    touch(id).packs.add(record.last());
  }

  void advanceProducer(int id, String name, TopicProducerRecord record) {
    producers.advance(Bytes.wrap(Keys.topicProducer(id, name)), record);
  }

  void changeSchedule(int id, ScheduleRecord schedule) {
    schedules.change(id, schedule);
    touch(id);
  }

  void compacted(int id, TopicRecord record, Set<Long> rewrittenPacks) {
    byId.put(id, record);
    touch(id).packs.addAll(rewrittenPacks);
  }

  void moveReader(int id, String name, OptionalLong position) {
    if (position.isPresent()) {
      restoreReader(id, name, position.getAsLong());
    } else if (readers.containsKey(id)) {
      readers.get(id).remove(name);
    }
    touch(id).readers.put(name, position);
  }

  void changeGroup(int id, String name, Optional<GroupRecord> record) {
    if (record.isEmpty()) {
      groupsOf(id).remove(name);
    } else if (groupsOf(id).containsKey(name)) {
      nextGroupId = Math.max(nextGroupId, record.get().id() + 1);
      groupsOf(id).get(name).change(record.get());
    } else {
      restoreGroup(id, name, record.get());
    }
    touch(id).groups.add(name);
  }

  void changeFlight(
      int id,
      String name,
      long position,
      Optional<InFlightRecord> flight,
      OptionalLong leaseEndMillis) {
    group(id, name).ifPresent(group -> group.put(position, flight, leaseEndMillis));
    touch(id).groups.add(name);
  }

  void forget(int id) {
    byId.remove(id);
    readers.remove(id);
    groups.remove(id);
    touch(id);
  }

  private Changed touch(int id) {
    return changed.computeIfAbsent(id, topic -> new Changed());
  }

  boolean isTouched() {
    return !changed.isEmpty();
  }

  /** Returns all topics by id, in the form that {@link #writeTouched} uses. */
  Map<Integer, Touched> all() {
    Map<Integer, Touched> all = new LinkedHashMap<>();
    byId.forEach((id, record) -> {
      Map<String, OptionalLong> places = new LinkedHashMap<>();
      readersOf(id).forEach((name, position) -> places.put(name, OptionalLong.of(position)));
      all.put(
          id,
          new Touched(
              Optional.of(record), places, states(id, groupsOf(id).keySet()), schedules.of(id)));
    });
    return all;
  }

  private Map<String, Optional<GroupImage.State>> states(int id, Set<String> names) {
    Map<String, Optional<GroupImage.State>> states = new LinkedHashMap<>();
    names.forEach(name -> states.put(name, group(id, name).map(GroupImage::state)));
    return states;
  }

  /** Writes and returns the topics changed since the last call. */
  Map<Integer, Touched> writeTouched(WriteSet out) {
    producers.writeTouched(out);
    Map<Integer, Touched> touched = new LinkedHashMap<>();
    changed.forEach((id, now) -> {
      byte[] key = Keys.topic(id);
      Optional<TopicRecord> record = find(id);
      record.ifPresentOrElse(there -> out.put(key, there.toBytes(key)), () -> out.delete(key));
      touched.put(id, new Touched(record, now.readers, states(id, now.groups), schedules.of(id)));
    });
    changed.clear();
    return touched;
  }
}
