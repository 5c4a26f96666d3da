package io.levee.testkit.model;

import io.levee.store.Bytes;
import io.levee.store.StoreMetrics.Volume;
import io.levee.store.topic.Compaction;
import io.levee.store.topic.DelayedAppend;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicInfo;
import io.levee.store.topic.TopicInfo.ReaderInfo;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.TopicPage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A topic of the model: a list, and a map of readers. */
final class ModelTopic {

  private static final long MAX_PAGE_BYTES = 4L << 20;

  final String name;
  final long id;
  final long createdAtMillis;
  final List<StoredTopicMessage> messages = new ArrayList<>();
  final TreeMap<String, Long> readers = new TreeMap<>();
  final TreeMap<String, ModelGroup> groups = new TreeMap<>();

  /** The messages that keep out their repetitions, also when they are gone. */
  final Map<Bytes, StoredTopicMessage> standing = new HashMap<>();

  final Map<String, ModelProducer> producers = new HashMap<>();

  /** Those that it will have, in the order in which they are due. */
  final TreeMap<DelayedAppend, TopicMessage> delayed =
      new TreeMap<>(
          Comparator.comparingLong(DelayedAppend::dueAtMillis)
              .thenComparingLong(DelayedAppend::number));

  TopicOptions options;

  /**
   * Before this position every message has gone, but for those that were replaced it has lapsed.
   */
  long first = 1;

  long lapsed;
  long last;
  long durable;
  long lastAppendedAtMillis;

  ModelTopic(String name, long id, TopicOptions options, long createdAtMillis) {
    this.name = name;
    this.id = id;
    this.createdAtMillis = createdAtMillis;
    this.options = options;
  }

  ModelTopic copy() {
    ModelTopic copy = new ModelTopic(name, id, options, createdAtMillis);
    copy.messages.addAll(messages);
    copy.readers.putAll(readers);
    groups.forEach((group, state) -> copy.groups.put(group, state.copy()));
    copy.standing.putAll(standing);
    copy.producers.putAll(producers);
    copy.delayed.putAll(delayed);
    copy.first = first;
    copy.lapsed = lapsed;
    copy.last = last;
    copy.durable = durable;
    copy.lastAppendedAtMillis = lastAppendedAtMillis;
    return copy;
  }

  StoredTopicMessage append(TopicMessage message, long nowMillis) {
    lastAppendedAtMillis = Math.max(lastAppendedAtMillis, nowMillis);
    last++;
    StoredTopicMessage stored = new StoredTopicMessage(last, lastAppendedAtMillis, message);
    messages.add(stored);
    if (options.deduplicateMillis() > 0) {
      message.deduplicationKey().ifPresent(key -> standing.put(key, stored));
    }
    message
        .producerSequence()
        .ifPresent(mine ->
            producers.merge(
                mine.producer(),
                new ModelProducer(mine.sequence(), List.of(last)),
                (known, begun) -> known.appended(last)));
    return stored;
  }

  boolean isDueAt(long nowMillis) {
    return !delayed.isEmpty() && delayed.firstKey().dueAtMillis() <= nowMillis;
  }

  void appendDue(long nowMillis) {
    while (isDueAt(nowMillis)) {
      appendUnlessRepeated(delayed.pollFirstEntry().getValue(), nowMillis);
    }
    trim();
  }

  void appendUnlessRepeated(TopicMessage message, long nowMillis) {
    if (!repeatsOneSince(message, nowMillis - options.deduplicateMillis() + 1)) {
      append(message, nowMillis);
    }
  }

  /** Whether a message repeats one that was appended at an instant or later. */
  boolean repeatsOneSince(TopicMessage message, long millis) {
    return options.deduplicateMillis() > 0
        && message
            .deduplicationKey()
            .map(standing::get)
            .filter(first -> first.appendedAtMillis() >= millis)
            .isPresent();
  }

  private static long bytes(List<StoredTopicMessage> messages) {
    return messages.stream().mapToLong(message -> message.message().size()).sum();
  }

  /** Removes the oldest messages while there are too many, or too many bytes. */
  void trim() {
    while ((options.retainBytes() > 0 && bytes(messages) > options.retainBytes())
        || (options.retainMessages() > 0 && messages.size() > options.retainMessages())) {
      removeBefore(messages.get(0).position() + 1);
    }
  }

  /** Answers how many messages went. */
  long removeBefore(long position) {
    int before = messages.size();
    messages.removeIf(message -> message.position() < position);
    first = Math.max(first, position);
    lapsed += before - messages.size();
    return (long) before - messages.size();
  }

  /** Removes what the housekeeping of a store removes of a topic that keeps the newest messages. */
  void compact(long nowMillis) {
    if (options.compaction().isEmpty()) {
      return;
    }
    removeBefore(firstHeld(nowMillis));
    Compaction compaction = options.compaction().get();
    Set<Bytes> newer = new HashSet<>();
    for (int i = messages.size() - 1; i >= 0; i--) {
      StoredTopicMessage stored = messages.get(i);
      long passedMillis = nowMillis - stored.appendedAtMillis() - compaction.minLagMillis();
      Optional<Bytes> key = stored.message().key().filter(any -> passedMillis >= 0);
      boolean over = stored.message().isTombstone() && passedMillis >= compaction.tombstoneMillis();
      if (key.isPresent() && (!newer.add(key.get()) || over)) {
        messages.remove(i);
      }
    }
  }

  TopicInfo info() {
    return new TopicInfo(
        name,
        options,
        createdAtMillis,
        messages.isEmpty() ? last + 1 : messages.get(0).position(),
        last,
        durable,
        messages.size(),
        bytes(messages),
        new Volume(delayed.size(), delayed.values().stream().mapToLong(TopicMessage::size).sum()),
        readers.entrySet().stream()
            .map(each -> new ReaderInfo(each.getKey(), each.getValue(), last - each.getValue()))
            .toList(),
        groups.entrySet().stream().map(each -> each.getValue().info(each.getKey(), last)).toList());
  }

  private List<StoredTopicMessage> held(long nowMillis) {
    return messages.stream().filter(message -> isInTime(message, nowMillis)).toList();
  }

  private boolean isInTime(StoredTopicMessage message, long nowMillis) {
    return options.retainMillis() == 0
        || nowMillis - message.appendedAtMillis() < options.retainMillis();
  }

  long firstHeld(long nowMillis) {
    int beyondTime = messages.size() - held(nowMillis).size();
    return beyondTime == 0 ? first : messages.get(beyondTime - 1).position() + 1;
  }

  /** How many messages have lapsed that lay behind a position. */
  long lapsedBehind(long position, long nowMillis) {
    long all = lapsed + messages.size() - held(nowMillis).size();
    return Math.max(0, Math.min(firstHeld(nowMillis) - 1 - position, all));
  }

  /** The position of the next message behind one, or the last that was given. */
  long nextBehind(long position) {
    return position(messages, firstIndexFrom(position + 1), last);
  }

  OptionalLong reader(String reader) {
    return readers.containsKey(reader)
        ? OptionalLong.of(readers.get(reader))
        : OptionalLong.empty();
  }

  long resolve(Seek place, long nowMillis) {
    List<StoredTopicMessage> held = held(nowMillis);
    long before = firstHeld(nowMillis) - 1;
    long offset = place.offset();
    boolean beyond = offset > held.size();
    return switch (place.from()) {
      case BEGINNING -> beyond ? last : position(held, offset - 1, before);
      case END -> beyond ? before : position(held, held.size() - offset, last + 1) - 1;
      case POSITION -> offset;
      case TIME ->
          position(
              held, held.stream().filter(m -> m.appendedAtMillis() < offset).count() - 1, before);
    };
  }

  private static long position(List<StoredTopicMessage> held, long index, long otherwise) {
    return index >= 0 && index < held.size() ? held.get((int) index).position() : otherwise;
  }

  TopicPage forward(long after, int limit, long nowMillis) {
    List<StoredTopicMessage> behind =
        held(nowMillis).stream().filter(m -> m.position() > after).toList();
    List<StoredTopicMessage> page = page(behind, limit);
    // A full one ends with its last message: nobody has looked whether anything is behind it.
    boolean full = page.size() == limit || !isPageOpen(bytes(page));
    long next = full ? page.getLast().position() : Math.max(after, last);
    return new TopicPage(page, lapsedBehind(after, nowMillis), Seek.after(next));
  }

  TopicPage backward(long from, int limit, long nowMillis) {
    List<StoredTopicMessage> before =
        new ArrayList<>(held(nowMillis).stream().filter(m -> m.position() <= from).toList());
    Collections.reverse(before);
    List<StoredTopicMessage> page = page(before, limit);
    long next = page.isEmpty() ? firstHeld(nowMillis) - 1 : page.getLast().position() - 1;
    return new TopicPage(page, 0, Seek.after(next));
  }

  private static List<StoredTopicMessage> page(List<StoredTopicMessage> wanted, int limit) {
    if (limit < 1 || limit > 100_000) {
      throw new IllegalArgumentException("limit must be 1 to 100,000, not " + limit);
    }
    List<StoredTopicMessage> page = new ArrayList<>();
    long bytes = 0;
    for (StoredTopicMessage message : wanted) {
      if (page.size() == limit || !isPageOpen(bytes)) {
        break;
      }
      page.add(message);
      bytes += message.message().size();
    }
    return page;
  }

  /** Whether a page that holds this many bytes has room for another message. */
  static boolean isPageOpen(long bytes) {
    return bytes < MAX_PAGE_BYTES;
  }

  Optional<StoredTopicMessage> messageAt(long position) {
    int index = firstIndexFrom(position);
    return index < messages.size() && messages.get(index).position() == position
        ? Optional.of(messages.get(index))
        : Optional.empty();
  }

  /** Binary search: the index of the first message at or after {@code position}. */
  private int firstIndexFrom(long position) {
    int low = 0;
    int high = messages.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (messages.get(middle).position() < position) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  Optional<StoredTopicMessage> find(Predicate<StoredTopicMessage> wanted, long nowMillis) {
    return held(nowMillis).stream().filter(wanted).findFirst();
  }

  Optional<StoredTopicMessage> findNewest(Bytes key, long nowMillis) {
    return held(nowMillis).stream()
        .filter(message -> message.message().key().equals(Optional.of(key)))
        .reduce((older, newer) -> newer);
  }

  boolean holds(String identity) {
    return Stream.concat(
            messages.stream().map(StoredTopicMessage::message), delayed.values().stream())
        .anyMatch(message -> message.identity().equals(Optional.of(identity)));
  }

  /**
   * A producer that numbers its messages, and where they lie.
   *
   * @param first the number of its first one
   * @param positions the positions from that one on
   */
  record ModelProducer(long first, List<Long> positions) {

    long last() {
      return first + positions.size() - 1;
    }

    /** 0 for a message that the model does not know. */
    long position(long sequence) {
      return sequence < first ? 0 : positions.get((int) (sequence - first));
    }

    ModelProducer appended(long position) {
      return new ModelProducer(
          first, Stream.concat(positions.stream(), Stream.of(position)).toList());
    }
  }
}
