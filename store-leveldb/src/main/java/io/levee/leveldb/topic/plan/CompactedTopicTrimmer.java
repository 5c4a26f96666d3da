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
 * Removes the oldest messages of a compacted topic one by one, until it is within its limits. After
 * compaction, the cumulative size at a position does not tell how much remains after it. Each
 * message is visited once, so a commit's cost follows what it appends. A caller that lowers a limit
 * counts the messages beforehand.
 */
public final class CompactedTopicTrimmer {

  private final TopicRecord topic;
  private long count;
  private long bytes;
  private long first;
  private long oldest;

  /** Starts with no message removed. {@code topic} has the limits to enforce. */
  public CompactedTopicTrimmer(TopicRecord topic) {
    this.topic = topic;
    this.count = topic.count();
    this.bytes = topic.bytes();
    this.first = topic.first();
    this.oldest = topic.last() + 1;
  }

  /** Returns the topic's new beginning once the pending batch is written. */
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
      taken.keepRest(); // the housekeeper continues, without blocking commits
    }
    return taken.beginning();
  }

  /** Removes the next message if the limits require it, and returns whether they did. */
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

  /** Whether no further message has to be removed. */
  public boolean isEnough() {
    return !topic.exceedsLimits(count, bytes);
  }

  /** Stops, and keeps all remaining messages. */
  public void keepRest() {
    oldest = first;
  }

  /** Whether every message so far had to be removed. */
  public boolean isTaking() {
    return oldest > topic.last();
  }

  /** Returns the topic's beginning after the removed messages. */
  public Beginning beginning() {
    return new Beginning(first, oldest, topic.last() - count, topic.bytesEver() - bytes);
  }
}
