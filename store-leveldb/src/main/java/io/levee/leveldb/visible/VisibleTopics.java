package io.levee.leveldb.visible;

import io.levee.leveldb.change.GroupImage;
import io.levee.leveldb.change.TopicTable;
import io.levee.leveldb.change.UnknownNames;
import io.levee.leveldb.key.ScheduleRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.store.Destination;
import io.levee.store.topic.Visibility;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/** The topics that readers see, as of their last committed change. */
public final class VisibleTopics {

  /**
   * A topic as of its last committed change.
   *
   * @param durable the last position that survives a power cut
   * @param readers the current positions of its named readers; shared by all views of the topic
   * @param groups the current states of its consumer groups; also shared
   * @param schedule the current totals of its delayed messages; also shared
   * @param changes signals each change since the topic was created
   * @param removing held while a caller counts messages and then removes them
   */
  public record View(
      int id,
      TopicRecord record,
      long durable,
      NavigableMap<String, Long> readers,
      NavigableMap<String, GroupImage.State> groups,
      AtomicReference<ScheduleRecord> schedule,
      Changes changes,
      ReentrantLock removing) {

    private View(int id, TopicRecord record) {
      this(
          id,
          record,
          0,
          new ConcurrentSkipListMap<>(),
          new ConcurrentSkipListMap<>(),
          new AtomicReference<>(ScheduleRecord.NONE),
          new Changes(),
          new ReentrantLock());
    }

    private View with(TopicRecord newRecord) {
      return new View(id, newRecord, durable, readers, groups, schedule, changes, removing);
    }

    private View asDurable() {
      return new View(id, record, record.last(), readers, groups, schedule, changes, removing);
    }

    /** Returns the last position that a waiter with this {@code visibility} may see. */
    public long last(Visibility visibility) {
      return visibility == Visibility.DURABLE ? durable : record.last();
    }

    public OptionalLong reader(String name) {
      Long position = readers.get(name);
      return position == null ? OptionalLong.empty() : OptionalLong.of(position);
    }
  }

  private final NavigableMap<String, View> byName = new ConcurrentSkipListMap<>();
  private final Map<Integer, View> byId = new ConcurrentHashMap<>();
  private final Set<Integer> notDurable = new HashSet<>(); // for the publishing thread
  private final Predicate<Destination> isDeclared;

  VisibleTopics(Predicate<Destination> isDeclared) {
    this.isDeclared = isDeclared;
  }

  /** Publishes the changes of a batch. If it is {@code durable}, so are all earlier batches. */
  void publish(Map<Integer, TopicTable.Touched> touched, boolean durable) {
    touched.forEach((id, now) -> {
      now.record().ifPresentOrElse(record -> publish(id, record, now), () -> byId.remove(id));
    });
    notDurable.addAll(touched.keySet());
    if (durable) {
      notDurable.forEach(id -> byId.computeIfPresent(id, (same, view) -> named(view.asDurable())));
      notDurable.forEach(this::signal);
      notDurable.clear();
    } else {
      touched.keySet().forEach(this::signal);
    }
  }

  private void signal(int id) {
    View view = byId.get(id);
    if (view != null) { // an erased topic has no waiters
      view.changes().signal();
    }
  }

  private View named(View view) {
    byName.computeIfPresent(
        view.record().name(), (name, before) -> before.id() == view.id() ? view : before);
    return view;
  }

  private void publish(int id, TopicRecord record, TopicTable.Touched now) {
    View before = byId.get(id);
    View view = before == null ? new View(id, record) : before.with(record);
    now.readers()
        .forEach((name, position) -> {
          if (position.isPresent()) {
            view.readers().put(name, position.getAsLong());
          } else {
            view.readers().remove(name);
          }
        });
    now.groups()
        .forEach((name, state) ->
            state.ifPresentOrElse(
                there -> view.groups().put(name, there), () -> view.groups().remove(name)));
    view.schedule().set(now.schedule());
    byId.put(id, view);
    if (record.removed()) {
      byName.computeIfPresent(record.name(), (name, named) -> named.id() == id ? null : named);
    } else {
      byName.put(record.name(), view);
    }
  }

  public Optional<View> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /** Returns the topic with this id, even if it was dropped and is not yet erased. */
  public Optional<View> find(int id) {
    return Optional.ofNullable(byId.get(id));
  }

  public View require(String name) {
    return find(name).orElseThrow(() -> UnknownNames.logTopic(name, isDeclared));
  }

  /** Returns the name of a topic that a branch uses, and that therefore exists. */
  public String nameOf(int id) {
    View view = byId.get(id);
    return view == null ? "" : view.record().name();
  }

  /** Returns the topics that are not dropped, sorted by name. */
  public Collection<View> all() {
    return byName.values();
  }

  /** Returns all topics, including those that were dropped and are not yet erased. */
  public Collection<View> stored() {
    return byId.values();
  }

  /** Wakes all waiters, so that they check their conditions again. */
  public void wake() {
    byId.values().forEach(view -> view.changes().signal());
  }
}
