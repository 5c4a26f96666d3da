package io.levee.leveldb.topic.plan;

import io.levee.engine.Engine;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.plan.draft.PendingView;
import java.util.NavigableSet;

/**
 * The packs of a compacted topic, including the pending batch. Compaction can delete and rewrite
 * packs anywhere in the topic while other transactions append and poll.
 */
final class PendingPacks {

  private static final long MAX_READ_BYTES = 1 << 20;

  private final int topicId;
  private final TopicRecord topic;
  private final NavigableSet<Long> unwritten;
  private final PendingView pending;

  PendingPacks(int topicId, TopicRecord topic, Image image, PendingView pending) {
    this.topicId = topicId;
    this.topic = topic;
    this.unwritten = image.topics().unwrittenPacks(topicId);
    this.pending = pending;
  }

  /** Like {@link Engine#scan}, for the packs that end between {@code from} and {@code through}. */
  boolean scan(long from, long through, ScanVisitor visitor) {
    long[] next = {from};
    boolean exhausted =
        pending.scanStored(
            Keys.packs(topicId, from, through),
            (key, value) -> {
              long last = Keys.lastOfPack(key);
              boolean wanted = visitUnwritten(next[0], last, visitor);
              next[0] = last + 1;
              return wanted && (pending.isChanged(key) || visitor.visit(key, value));
            });
    return exhausted && visitUnwritten(next[0], through, visitor);
  }

  private boolean visitUnwritten(long from, long through, ScanVisitor visitor) {
    if (from > through) {
      return true;
    }
    for (long last : unwritten.subSet(from, true, through, true)) {
      byte[] key = Keys.pack(topicId, last);
      if (!visitor.visit(key, pending.get(key).orElseThrow())) {
        return false;
      }
    }
    return true;
  }

  /** Whether a position within the topic's retained range has a message. */
  boolean has(long position) {
    return position > topic.compacted().sparseThrough()
        || pending.get(Keys.pack(topicId, position)).isPresent();
  }

  /** Receives the position of a message and its approximate size. */
  interface Taker {
    void take(long position, int bytes);
  }

  /**
   * Reports up to {@code count} messages after {@code position} within the compacted range, or
   * fewer if that would read too much. Returns the position reached. After the compacted range,
   * every position has a message.
   */
  long next(long position, int count, Taker taker) {
    long passed = topic.compacted().sparseThrough();
    if (position >= passed || count <= 0) {
      return position;
    }
    long[] reached = {position};
    int[] left = {count};
    long[] bytes = {0};
    boolean exhausted =
        scan(
            position + 1,
            passed,
            (key, value) -> {
              reached[0] = Keys.lastOfPack(key);
              taker.take(reached[0], value.length);
              bytes[0] += value.length;
              left[0]--;
              return left[0] > 0 && bytes[0] < MAX_READ_BYTES;
            });
    return exhausted ? passed : reached[0];
  }
}
