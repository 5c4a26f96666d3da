package io.levee.leveldb.topic;

import io.levee.store.topic.Topic;

/** Recreates the positions of a log topic that have no message. Only for {@code levee import}. */
public final class SkippedPositions {

  private SkippedPositions() {}

  /** Advances an empty topic, as if retention had removed all positions up to {@code through}. */
  public static void lapsed(Topic topic, long through) {
    ((StoredTopic) topic).skip(through, false);
  }

  /**
   * Advances a compacted topic, as if compaction had removed the positions after its last one up to
   * {@code through}. Its messages must have distinct keys, and each must have been appended alone.
   */
  public static void compacted(Topic topic, long through) {
    ((StoredTopic) topic).skip(through, true);
  }
}
