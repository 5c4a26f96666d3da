package io.levee.leveldb.topic;

import io.levee.leveldb.change.Intent;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.store.CommitDurability;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.topic.NamedReader;
import io.levee.store.topic.Seek;
import io.levee.store.topic.TopicPage;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** A named reader whose position is committed with each read. */
final class StoredReader implements NamedReader {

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
                new Intent.PlaceReader(view.id(), name, OptionalLong.of(pages.resolve(view, to)))));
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
