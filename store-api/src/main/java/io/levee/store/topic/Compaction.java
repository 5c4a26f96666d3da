package io.levee.store.topic;

/**
 * How a topic keeps the newest message of each {@linkplain TopicMessage#key key}: one that a newer
 * message of its key has replaced is removed by the housekeeping. What is left keeps its position
 * and its order. A message without a key is replaced by none, and stays.
 *
 * @param minLagMillis how old the newer message is at least when the one before it goes: who is not
 *     further behind than that sees every message
 * @param tombstoneMillis how long a {@linkplain TopicMessage#tombstone tombstone} stays after the
 *     message before it went. Who reads from the beginning to the end in that time, or a part of
 *     the topic, ends with the last state of every key
 */
public record Compaction(long minLagMillis, long tombstoneMillis) {

  /** Messages go as soon as they are replaced, and tombstones after a day. */
  public static final Compaction DEFAULT = new Compaction(0, 86_400_000);

  public Compaction {
    if (minLagMillis < 0 || tombstoneMillis < 0) {
      throw new IllegalArgumentException(
          "Compaction times must not be negative: minLagMillis=%d tombstoneMillis=%d"
              .formatted(minLagMillis, tombstoneMillis));
    }
  }

  /** The same, for readers that are behind by so much. */
  public Compaction laggingMillis(long millis) {
    return new Compaction(millis, tombstoneMillis);
  }

  /** The same, keeping tombstones for so long. */
  public Compaction keepingTombstonesMillis(long millis) {
    return new Compaction(minLagMillis, millis);
  }
}
