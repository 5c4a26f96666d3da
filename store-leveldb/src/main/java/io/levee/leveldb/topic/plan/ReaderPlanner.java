package io.levee.leveldb.topic.plan;

import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.TopicConsumerChange.ReaderMoved;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.store.Bytes;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.OptionalLong;

/** Plans the positions of named readers. */
public final class ReaderPlanner {

  private ReaderPlanner() {}

  /**
   * If two transactions read the same messages, the first to commit wins. A read has no outcome of
   * its own.
   */
  public static void advance(Intent.AdvanceReader intent, Draft draft) {
    check(intent, draft);
    move(intent.topicId(), intent.name(), OptionalLong.of(intent.to()), draft);
  }

  /** Throws if another transaction has moved the reader since the read. */
  public static void check(Intent.AdvanceReader intent, Draft draft) {
    TopicRecord topic = draft.topics().require(intent.topicId());
    requireNoGroup(intent.topicId(), intent.name(), topic, draft);
    OptionalLong now = draft.topics().reader(intent.topicId(), intent.name());
    if (!now.equals(intent.from())) {
      throw new StoreException(
          Code.CONFLICT,
          ("Another transaction moved reader %s of topic %s after this one read from it."
                  + " Retry the transaction.")
              .formatted(intent.name(), topic.name()));
    }
    draft.limits().checkLength("reader name", Bytes.utf8(intent.name()));
    requireFree(intent.topicId(), intent.name(), topic, draft);
  }

  /** Throws if a prepared branch will move the reader. */
  static void requireFree(int id, String name, TopicRecord topic, Draft draft) {
    draft.requireFree(Keys.reader(id, name), "reader " + name + " of topic " + topic.name());
  }

  public static void place(Intent.PlaceReader intent, Draft draft) {
    TopicRecord topic = draft.topics().require(intent.topicId());
    requireNoGroup(intent.topicId(), intent.name(), topic, draft);
    topic.requireInside(intent.to().orElse(0));
    draft.limits().checkLength("reader name", Bytes.utf8(intent.name()));
    requireFree(intent.topicId(), intent.name(), topic, draft);
    boolean there = draft.topics().reader(intent.topicId(), intent.name()).isPresent();
    if (there || intent.to().isPresent()) {
      move(intent.topicId(), intent.name(), intent.to(), draft);
    }
    draft.outcome(there || intent.to().isPresent() ? Status.APPLIED : Status.ABSENT, null);
  }

  private static void requireNoGroup(int id, String name, TopicRecord topic, Draft draft) {
    if (draft.image().topics().group(id, name).isPresent()) {
      throw GroupPlanner.exists(topic.name(), name);
    }
  }

  public static void move(int topicId, String name, OptionalLong to, Draft draft) {
    draft.topics().move(topicId, name, to);
    draft.add(new ReaderMoved(topicId, name, to));
  }
}
