package io.levee.leveldb.key;

import io.levee.store.Bytes;
import java.util.Arrays;
import java.util.Map;

/** Estimates, from deleted keys, how much disk space and work a compaction of their range saves. */
public final class DeadKeys {

  private static final int LANE_PREFIX_BYTES = 6;
  private static final int COLLECTION_PREFIX_BYTES = 5;
  private static final int TOPIC_PREFIX_BYTES = 5;
  private static final int CHUNK_WEIGHT = 100;

  /**
   * The amounts of live data.
   *
   * @param messages in all destinations
   * @param items in all collections
   * @param delayed the delayed jobs and waiting retries of all queues
   * @param compactedTopics the message count of each compacted topic, by topic id
   */
  public record Live(long messages, long items, long delayed, Map<Integer, Long> compactedTopics) {

    /** About how many live keys a family has. */
    private long around(KeyFamily family) {
      return switch (family) {
        case ITEM -> items;
        case DELAYED_ENTRY -> delayed;
        case TOPIC_KEY -> compactedTopics.values().stream().mapToLong(count -> count).sum();
        case REMOVAL -> 0; // only the earliest are deleted
        default -> messages;
      };
    }
  }

  private DeadKeys() {}

  /**
   * Returns the weight of a deleted key: 1 for a message-sized entry, more for a chunk or a pack,
   * and 0 for a key that is not tracked.
   */
  public static int weight(byte[] key) {
    return switch (KeyFamily.of(key).orElseThrow()) {
      case ENTRY,
          IDENTITY,
          EXPIRY,
          DEAD_LETTER,
          REDELIVERY,
          SETTLED,
          BRANCH,
          PREPARED,
          HOLD,
          PROMISE,
          ITEM,
          TOPIC_IDENTITY,
          REPETITION,
          DELAYED,
          DELAYED_ENTRY,
          TOPIC_KEY,
          REMOVAL,
          IN_FLIGHT ->
          1;
      case CHUNK, MESSAGE_PACK -> CHUNK_WEIGHT;
      case STORE,
          DESTINATION,
          COUNTERS,
          UNFINISHED,
          RETAINED,
          PRODUCER,
          TOPIC_PRODUCER,
          SCHEDULE,
          SUBSCRIPTION,
          COLLECTION,
          TOPIC,
          READER,
          GROUP ->
          0;
    };
  }

  /**
   * Keys with the same scope are compacted together: a lane of messages, a collection, a topic,
   * otherwise a family.
   */
  public static Bytes scope(byte[] key) {
    int prefixBytes =
        switch (KeyFamily.of(key).orElseThrow()) {
          case ENTRY -> LANE_PREFIX_BYTES;
          case ITEM -> COLLECTION_PREFIX_BYTES;
          case MESSAGE_PACK -> TOPIC_PREFIX_BYTES;
          default -> 1;
        };
    return Bytes.wrap(Arrays.copyOf(key, prefixBytes));
  }

  /**
   * About how many live keys a compaction from {@code first} to {@code last} has to rewrite: in a
   * lane at most the sequences between them, in other families at most all of them.
   */
  public static long carriedAlong(byte[] first, byte[] last, Live live) {
    KeyFamily family = KeyFamily.of(first).orElseThrow();
    if (family == KeyFamily.MESSAGE_PACK) {
      return CHUNK_WEIGHT * amongPacks(first, last, live);
    }
    if (family != KeyFamily.ENTRY) {
      return live.around(family);
    }
    long between = Keys.sequenceOf(last) - Keys.sequenceOf(first);
    return Math.min(live.messages(), Math.max(0, between));
  }

  /**
   * Estimates the live messages between two packs. Only a compacted topic has any: other topics
   * delete only their oldest messages.
   */
  private static long amongPacks(byte[] first, byte[] last, Live live) {
    long all = live.compactedTopics().getOrDefault(Keys.idOf(first), 0L);
    return Math.min(all, Keys.lastOfPack(last) - Keys.lastOfPack(first));
  }

  /**
   * Estimates the dead fraction, 0 to 1, of the keys from {@code first} to {@code last}, given the
   * total {@code weight} of the deletes there.
   */
  public static double share(byte[] first, byte[] last, long weight, Live live) {
    KeyFamily family = KeyFamily.of(first).orElseThrow();
    return switch (family) {
      case ENTRY -> Math.min(1, weight / (1.0 + Keys.sequenceOf(last) - Keys.sequenceOf(first)));
      case CHUNK -> 1; // they die in about the order in which they were written
      case MESSAGE_PACK -> weight / (weight + (double) carriedAlong(first, last, live));
      default -> (double) weight / (weight + live.around(family));
    };
  }
}
