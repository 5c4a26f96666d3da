package io.levee.leveldb.topic;

import io.levee.leveldb.change.Intent;
import io.levee.leveldb.visible.VisibleTopics.View;
import io.levee.store.topic.Seek;
import io.levee.store.topic.TopicPage;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The positions of named readers within one transaction. Each move becomes an intent that fails the
 * commit if the reader has moved elsewhere in the meantime. Not thread-safe.
 */
public final class ReaderPositions {

  private record Reader(int topicId, String name) {}

  private final StoredTopics topics;
  private final Consumer<Intent> expectations;
  private final Map<Reader, Long> places = new HashMap<>();

  public ReaderPositions(StoredTopics topics, Consumer<Intent> expectations) {
    this.topics = topics;
    this.expectations = expectations;
  }

  /**
   * Returns the messages after the reader's position, which includes its earlier moves in this
   * transaction.
   */
  public TopicPage read(String topic, String reader, int limit) {
    StoredTopics.requireName(reader);
    return topics.reading(topic, view -> read(view, reader, limit));
  }

  private TopicPage read(View view, String name, int limit) {
    OptionalLong from = place(view, name);
    long after = from.orElseGet(() -> topics.pages().firstHeld(view) - 1);
    TopicPage page = topics.pages().forward(view, after, limit);
    long to = page.next().offset();
    if (to != after) {
      move(view, name, from, to);
    }
    return page;
  }

  /** Returns the reader's current position. Another commit may move it before the next call. */
  private OptionalLong place(View view, String name) {
    Long own = places.get(new Reader(view.id(), name));
    return own == null ? view.reader(name) : OptionalLong.of(own);
  }

  private void move(View view, String name, OptionalLong from, long to) {
    expectations.accept(new Intent.AdvanceReader(view.id(), name, from, to));
    places.put(new Reader(view.id(), name), to);
  }

  /** Moves the reader to {@code to} when the transaction commits. */
  public void seek(String topic, String reader, Seek to) {
    StoredTopics.requireName(reader);
    topics.reading(
        topic,
        view -> {
          long position = topics.pages().resolve(view, to);
          view.record().requireInside(position);
          move(view, reader, place(view, reader), position);
          return position;
        });
  }
}
