package io.levee.leveldb.topic.plan;

import io.levee.engine.EngineException;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.key.Beginning;
import io.levee.leveldb.key.MessagePack;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.plan.draft.CorruptionErrors;
import io.levee.leveldb.plan.draft.PendingView;
import io.levee.store.StoreException;
import io.levee.store.topic.StoredTopicMessage;

/**
 * Takes the oldest messages of a compacted topic, one after the other, until it holds no more than
 * it may: the sizes before a position do not tell how much is left behind it. Each message is taken
 * once, so a commit pays for what it adds; who lets a topic keep less has them counted before.
 */
public final class CompactedTopicTrimmer {

  private final TopicRecord topic;
  private long count;
  private long bytes;
  private long first;
  private long oldest;

  /** For a topic with the limits that it is held to; no message is taken yet. */
  public CompactedTopicTrimmer(TopicRecord topic) {
    this.topic = topic;
    this.count = topic.count();
    this.bytes = topic.bytes();
    this.first = topic.first();
    this.oldest = topic.last() + 1;
  }

  /** Where the topic begins when the batch under construction is written. */
  static Beginning trim(int id, TopicRecord topic, Image image, PendingView pending) {
    CompactedTopicTrimmer taken = new CompactedTopicTrimmer(topic);
    try {
      new PendingPacks(id, topic, image, pending)
          .scan(
              topic.oldest(),
              topic.last(),
              (key, value) -> {
                MessagePack.fromBytes(key, value).read(topic.oldest(), taken::take);
                return taken.isTaking();
              });
    } catch (StoreException | EngineException e) {
      if (!CorruptionErrors.isCorruption(e)) {
        throw e;
      }
      taken.keepRest(); // the housekeeper goes on behind it, while nobody waits
    }
    return taken.beginning();
  }

  /** Takes the next message if it has to go; whether it has. */
  public boolean take(StoredTopicMessage message) {
    boolean kept = isEnough();
    if (kept) {
      oldest = message.position();
    } else {
      count--;
      bytes -= message.message().size();
      first = message.position() + 1;
    }
    return !kept;
  }

  /** Whether no other has to go. */
  public boolean isEnough() {
    return !topic.exceedsLimits(count, bytes);
  }

  /** Takes no more; whatever comes next stays. */
  public void keepRest() {
    oldest = first;
  }

  /** Whether all had to go so far. */
  public boolean isTaking() {
    return oldest > topic.last();
  }

  /** Where the topic begins without those that were taken. */
  public Beginning beginning() {
    return new Beginning(first, oldest, topic.last() - count, topic.bytesEver() - bytes);
  }
}
