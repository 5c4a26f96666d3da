package io.levee.leveldb.key;

import io.levee.engine.KeyRange;
import io.levee.store.DestinationOptions;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Classifies keys without their values, and groups them by owner. For reading a damaged store. */
public final class KeyShapes {

  private static final int ID_BYTES = 5;

  private KeyShapes() {}

  /**
   * Whether {@code key} has a known family and the length that the readers in {@link Keys} need.
   */
  public static boolean isWellFormed(byte[] key) {
    return KeyFamily.of(key).filter(family -> fits(family, key)).isPresent();
  }

  private static boolean fits(KeyFamily family, byte[] key) {
    return switch (family) {
      case STORE -> key.length > 1;
      case DESTINATION -> key.length > 2 && key[1] >= 0 && key[1] <= 2;
      case COUNTERS, RETAINED, TOPIC, SCHEDULE, COLLECTION -> key.length == ID_BYTES;
      case ENTRY, REDELIVERY ->
          key.length == 14 && key[5] >= 0 && key[5] < DestinationOptions.MAX_LANES;
      case UNFINISHED, SUBSCRIPTION, BRANCH -> key.length == 9;
      case CHUNK, MESSAGE_PACK, PREPARED, HOLD, PROMISE -> key.length == 13;
      case DEAD_LETTER, IN_FLIGHT, SETTLED, PRODUCER -> key.length == 17;
      case DELAYED, REMOVAL -> key.length == 21;
      case DELAYED_ENTRY -> DelayedEntryKeys.isWellFormed(key);
      case EXPIRY -> key.length == 22;
      case IDENTITY, TOPIC_KEY -> key.length == 29;
      case TOPIC_IDENTITY, READER, GROUP, REPETITION, TOPIC_PRODUCER, ITEM ->
          key.length >= ID_BYTES;
    };
  }

  /** The keys of one destination, topic or collection in a family whose keys begin with its id. */
  public static KeyRange ownedBy(KeyFamily family, int id) {
    return KeyRange.prefix(ByteBuffer.allocate(ID_BYTES).put(tag(family)).putInt(id).array());
  }

  /** The keys of one XA branch in a family. */
  public static KeyRange ofBranch(KeyFamily family, long number) {
    return KeyRange.prefix(ByteBuffer.allocate(9).put(tag(family)).putLong(number).array());
  }

  /** The keys of one consumer group's in-flight messages, or of one subscription's ranges. */
  public static KeyRange ofConsumer(KeyFamily family, int topicId, int consumerId) {
    return KeyRange.prefix(
        ByteBuffer.allocate(9).put(tag(family)).putInt(topicId).putInt(consumerId).array());
  }

  /** The {@code PRODUCER} key of the producer in an {@code IDENTITY} key. */
  public static byte[] producerOfIdentity(byte[] key) {
    byte[] producer = Arrays.copyOf(key, 1 + ProducerHash.BYTES);
    producer[0] = tag(KeyFamily.PRODUCER);
    return producer;
  }

  /** The producer's sequence number in an {@code IDENTITY} key. */
  public static long sequenceOfIdentity(byte[] key) {
    return ByteBuffer.wrap(key).getLong(1 + ProducerHash.BYTES);
  }

  /** All {@code IDENTITY} keys of the producer in an {@code IDENTITY} key. */
  public static KeyRange identitiesOfProducer(byte[] key) {
    return KeyRange.prefix(Arrays.copyOf(key, 1 + ProducerHash.BYTES));
  }

  /** The lane in an {@code ENTRY} key, which may be a fence. */
  public static int laneOf(byte[] key) {
    return key[ID_BYTES];
  }

  private static byte tag(KeyFamily family) {
    return (byte) family.tag();
  }
}
