package io.levee.leveldb.key;

import io.levee.engine.KeyRange;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Builds keys and scan ranges, and extracts the parts of keys. A <em>fence</em> is a live key with
 * an empty value that stops a scan before it walks over deleted keys.
 */
public final class Keys {

  /** The sequence of a fence, which ends a lane or a dead-letter origin. No message has it. */
  public static final long FENCE = -1L;

  /** A range after every key that is ever written. */
  public static final KeyRange BEYOND_ALL =
      KeyRange.closed(new byte[] {-1, -1, -1, -1}, new byte[] {-1, -1, -1, -1});

  /** Contains every key of a store, and those of its engine. */
  public static final KeyRange ALL = KeyRange.closedOpen(new byte[] {0}, BEYOND_ALL.first());

  private static final long LAST_SEQUENCE = FENCE - 1;
  private static final int DELAYED_BYTES = 21;
  private static final int ITEM_PREFIX_BYTES = 5;
  private static final Bytes FIRST_USER_KEY = Bytes.wrap(new byte[1]);

  private Keys() {}

  /** A key of store-wide metadata: {@code format} or {@code head}. */
  public static byte[] store(String name) {
    byte[] text = name.getBytes(StandardCharsets.US_ASCII);
    return start(KeyFamily.STORE, text.length).put(text).array();
  }

  /** The dictionary entry of a destination. */
  public static byte[] destination(Destination destination) {
    byte[] name = destination.name().getBytes(StandardCharsets.UTF_8);
    return start(KeyFamily.DESTINATION, 1 + name.length)
        .put((byte) Enums.number(destination.kind()))
        .put(name)
        .array();
  }

  /** The destination that a dictionary key names. */
  public static Destination destinationOf(byte[] key) {
    if (key.length < 3 || key[1] < 0 || key[1] > 2) {
      throw Seal.corrupt(key, "unknown destination kind");
    }
    String name = new String(key, 2, key.length - 2, StandardCharsets.UTF_8);
    return new Destination(Enums.kind(key[1]), name);
  }

  /** The counters of a destination. */
  public static byte[] counters(int destinationId) {
    return start(KeyFamily.COUNTERS, 4).putInt(destinationId).array();
  }

  /** A message. */
  public static byte[] entry(int destinationId, int lane, long sequence) {
    return place(KeyFamily.ENTRY, destinationId, lane, sequence);
  }

  /** A message. */
  public static byte[] entry(Position position) {
    return entry(position.destinationId(), position.lane(), position.sequence());
  }

  /** The fence after the last message of a lane. */
  public static byte[] entryFence(int destinationId, int lane) {
    return entry(destinationId, lane, FENCE);
  }

  /**
   * The fence before all messages. Scans of the small families before it, and the search for
   * unknown families, stop here instead of walking over the first queue's acknowledged messages.
   */
  public static byte[] entriesFence() {
    return place(KeyFamily.ENTRY, 0, 0xFF, FENCE);
  }

  /** The messages of a lane from one sequence to another, both inclusive. */
  public static KeyRange entries(int destinationId, int lane, long from, long through) {
    return KeyRange.closed(entry(destinationId, lane, from), entry(destinationId, lane, through));
  }

  /** A piece of a large body. */
  public static byte[] chunk(long contentId, int ordinal) {
    return start(KeyFamily.CHUNK, 12).putLong(contentId).putInt(ordinal).array();
  }

  /** All pieces of the bodies from one content id to another, both inclusive. */
  public static KeyRange chunks(long fromContentId, long throughContentId) {
    return KeyRange.closed(chunk(fromContentId, 0), chunk(throughContentId, -1));
  }

  /** The key that maps an identity to its position in one destination. */
  public static byte[] identity(MessageIdentity identity, int destinationId) {
    return start(KeyFamily.IDENTITY, ProducerHash.BYTES + 12)
        .put(ProducerHash.of(identity.producer()))
        .putLong(identity.sequence())
        .putInt(destinationId)
        .array();
  }

  /** The keys of an identity in all destinations. */
  public static KeyRange identities(MessageIdentity identity) {
    byte[] first = identity(identity, 0);
    return KeyRange.prefix(Arrays.copyOf(first, first.length - 4));
  }

  /** The destination in an identity key. */
  public static int destinationOfIdentity(byte[] key) {
    return ByteBuffer.wrap(key).getInt(1 + ProducerHash.BYTES + 8);
  }

  /** A message in the order of expiries. */
  public static byte[] expiry(long expiresAtMillis, Position position) {
    return start(KeyFamily.EXPIRY, 21)
        .putLong(expiresAtMillis)
        .putInt(position.destinationId())
        .put((byte) position.lane())
        .putLong(position.sequence())
        .array();
  }

  /** The fence after all expiries. */
  public static byte[] expiryFence() {
    byte[] key = new byte[22];
    Arrays.fill(key, (byte) 0xFF);
    key[0] = (byte) KeyFamily.EXPIRY.tag();
    return key;
  }

  /** The expiries from one instant to another, both inclusive. */
  public static KeyRange expiries(long fromMillis, long throughMillis) {
    byte[] first = start(KeyFamily.EXPIRY, 8).putLong(fromMillis).array();
    byte[] end = start(KeyFamily.EXPIRY, 8).putLong(throughMillis + 1).array();
    return KeyRange.closedOpen(first, end);
  }

  /** The instant in an expiry key. */
  public static long expiresAtMillisOf(byte[] key) {
    return ByteBuffer.wrap(key).getLong(1);
  }

  /** The position in an expiry key. */
  public static Position positionOfExpiry(byte[] key) {
    return positionAt(key, 9);
  }

  /** The count of redeliveries of a message. */
  public static byte[] redelivery(Position position) {
    return place(
        KeyFamily.REDELIVERY, position.destinationId(), position.lane(), position.sequence());
  }

  /** The counts of redeliveries from one sequence of a lane to another, both inclusive. */
  public static KeyRange redeliveries(int destinationId, int lane, long from, long through) {
    return KeyRange.closed(
        place(KeyFamily.REDELIVERY, destinationId, lane, from),
        place(KeyFamily.REDELIVERY, destinationId, lane, through));
  }

  /** The position in the key of a message or of its count of redeliveries. */
  public static Position positionOf(byte[] key) {
    return positionAt(key, 1);
  }

  /** The sequence in the key of a message; {@link #FENCE} in a fence. */
  public static long sequenceOf(byte[] key) {
    return ByteBuffer.wrap(key).getLong(6);
  }

  /** A dead letter by its origin. */
  public static byte[] deadLetter(int channelId, int originId, long sequence) {
    return start(KeyFamily.DEAD_LETTER, 16)
        .putInt(channelId)
        .putInt(originId)
        .putLong(sequence)
        .array();
  }

  /** The dead letters of one origin in a channel from a sequence on, without the fence. */
  public static KeyRange deadLettersFrom(int channelId, int originId, long from) {
    return KeyRange.closed(
        deadLetter(channelId, originId, from), deadLetter(channelId, originId, LAST_SEQUENCE));
  }

  /** A channel's dead-letter keys from an origin on, including the fences. */
  public static KeyRange deadLettersOf(int channelId, int fromOriginId) {
    return KeyRange.closed(
        deadLetter(channelId, fromOriginId, 0), deadLetter(channelId, -1, FENCE));
  }

  /** The channel in a dead-letter key. */
  public static int channelOfDeadLetter(byte[] key) {
    return ByteBuffer.wrap(key).getInt(1);
  }

  /** The origin in a dead-letter key. */
  public static int originOfDeadLetter(byte[] key) {
    return ByteBuffer.wrap(key).getInt(5);
  }

  /** The sequence in a dead-letter key; {@link #FENCE} in a fence. */
  public static long sequenceOfDeadLetter(byte[] key) {
    return ByteBuffer.wrap(key).getLong(9);
  }

  /** A streamed body that no message references yet. */
  public static byte[] unfinished(long contentId) {
    return start(KeyFamily.UNFINISHED, 8).putLong(contentId).array();
  }

  /** The content in the key of a chunk or of an unfinished body. */
  public static long contentOf(byte[] key) {
    return ByteBuffer.wrap(key).getLong(1);
  }

  /** The ordinal in the key of a chunk. */
  public static int ordinalOfChunk(byte[] key) {
    return ByteBuffer.wrap(key).getInt(9);
  }

  /** The retained last value of a destination. */
  public static byte[] retained(int destinationId) {
    return start(KeyFamily.RETAINED, 4).putInt(destinationId).array();
  }

  /** The last sequence of a producer. */
  public static byte[] producer(Bytes producer) {
    return start(KeyFamily.PRODUCER, ProducerHash.BYTES).put(ProducerHash.of(producer)).array();
  }

  /** A durable subscription. */
  public static byte[] subscription(int topicId, int subscriptionId) {
    return start(KeyFamily.SUBSCRIPTION, 8).putInt(topicId).putInt(subscriptionId).array();
  }

  /** A range that a subscription settled ahead. */
  public static byte[] settled(int topicId, int subscriptionId, long first) {
    return start(KeyFamily.SETTLED, 16)
        .putInt(topicId)
        .putInt(subscriptionId)
        .putLong(first)
        .array();
  }

  /** A branch. */
  public static byte[] branch(long number) {
    return start(KeyFamily.BRANCH, 8).putLong(number).array();
  }

  /** The branch in the key of a branch, and of all that belongs to one. */
  public static long branchOf(byte[] key) {
    return ByteBuffer.wrap(key).getLong(1);
  }

  /** A message that a branch will store. */
  public static byte[] prepared(long branch, int ordinal) {
    return start(KeyFamily.PREPARED, 12).putLong(branch).putInt(ordinal).array();
  }

  /** A message that a branch holds. */
  public static byte[] hold(long branch, int ordinal) {
    return start(KeyFamily.HOLD, 12).putLong(branch).putInt(ordinal).array();
  }

  /** An operation of a prepared branch on a collection or a log topic. */
  public static byte[] promise(long branch, int ordinal) {
    return start(KeyFamily.PROMISE, 12).putLong(branch).putInt(ordinal).array();
  }

  /** The ordinal in the key of a prepared message, of a hold or of a promise. */
  public static int ordinalOfOperation(byte[] key) {
    return ByteBuffer.wrap(key).getInt(9);
  }

  /** The fence before all branches, and the fences after each of the four branch families. */
  public static List<byte[]> branchFences() {
    return List.of(
        branch(0), branch(FENCE), prepared(FENCE, -1), hold(FENCE, -1), promise(FENCE, -1));
  }

  /** The keys of all branches in one family, without the fences. */
  public static KeyRange branches(KeyFamily family) {
    byte[] first = start(family, 8).putLong(1).array();
    return KeyRange.closedOpen(first, start(family, 8).putLong(FENCE).array());
  }

  /** An item of a collection. */
  public static byte[] item(int collectionId, Bytes userKey) {
    byte[] key = start(KeyFamily.ITEM, 4 + userKey.size()).putInt(collectionId).array();
    userKey.copyTo(0, key, ITEM_PREFIX_BYTES, userKey.size());
    return key;
  }

  /**
   * The fence after all items of a collection. No collection has id 0, so the fence of that id
   * precedes all items.
   */
  public static byte[] itemFence(int collectionId) {
    return item(collectionId + 1, Bytes.EMPTY);
  }

  /**
   * The items of a collection from a key to before another.
   *
   * @param from the first key; empty for that of the first item
   * @param until the exclusive end, above {@code from}; empty for no limit
   */
  public static KeyRange items(int collectionId, Bytes from, Bytes until) {
    byte[] first = item(collectionId, from.isEmpty() ? FIRST_USER_KEY : from);
    byte[] end = until.isEmpty() ? itemFence(collectionId) : item(collectionId, until);
    return KeyRange.closedOpen(first, end);
  }

  /** The application's key within the key of an item; empty in a fence. */
  public static Bytes userKeyOf(byte[] key) {
    return Bytes.copyOf(key, ITEM_PREFIX_BYTES, key.length - ITEM_PREFIX_BYTES);
  }

  /** A collection. */
  public static byte[] collection(int collectionId) {
    return start(KeyFamily.COLLECTION, 4).putInt(collectionId).array();
  }

  /** The messages that were appended to a topic together, by the position of the last of them. */
  public static byte[] pack(int topicId, long last) {
    return start(KeyFamily.MESSAGE_PACK, 12).putInt(topicId).putLong(last).array();
  }

  /** The position in the key of a pack; {@link #FENCE} in a fence. */
  public static long lastOfPack(byte[] key) {
    return ByteBuffer.wrap(key).getLong(5);
  }

  /**
   * The fence after all messages of a log topic. No topic has id 0, so the fence of that id
   * precedes all topics.
   */
  public static byte[] packFence(int topicId) {
    return pack(topicId, FENCE);
  }

  /** The packs whose last position is between {@code from} and {@code through}, both inclusive. */
  public static KeyRange packs(int topicId, long from, long through) {
    return KeyRange.closed(pack(topicId, from), pack(topicId, through));
  }

  /** The key that maps an identity to its position in a log topic. */
  public static byte[] topicIdentity(int topicId, String identity) {
    return named(KeyFamily.TOPIC_IDENTITY, topicId, identity);
  }

  /** The key that maps a deduplication key to the original message. */
  public static byte[] repetition(int topicId, Bytes deduplicationKey) {
    byte[] key = start(KeyFamily.REPETITION, 4 + deduplicationKey.size()).putInt(topicId).array();
    deduplicationKey.copyTo(0, key, 5, deduplicationKey.size());
    return key;
  }

  /** An entry of a compacted topic's key index. */
  public static byte[] topicKey(int topicId, Bytes messageKey, long position) {
    return start(KeyFamily.TOPIC_KEY, 4 + ProducerHash.BYTES + 8)
        .putInt(topicId)
        .put(ProducerHash.digest(messageKey))
        .putLong(~position)
        .array();
  }

  /** The messages of one key before a position, the newest first. */
  public static KeyRange topicKeysBefore(int topicId, Bytes messageKey, long position) {
    byte[] newest = topicKey(topicId, messageKey, position - 1);
    return KeyRange.closed(newest, topicKey(topicId, messageKey, 0));
  }

  /** The position in an entry of the key index. */
  public static long positionOfTopicKey(byte[] key) {
    return ~ByteBuffer.wrap(key).getLong(5 + ProducerHash.BYTES);
  }

  /** What compaction removes from a topic at an instant. */
  public static byte[] removal(int topicId, long dueAtMillis, long position) {
    return start(KeyFamily.REMOVAL, 20)
        .putInt(topicId)
        .putLong(dueAtMillis)
        .putLong(position)
        .array();
  }

  /** What compaction removes from a topic up to an instant. */
  public static KeyRange removals(int topicId, long throughMillis) {
    return KeyRange.closed(removal(topicId, 0, 0), removal(topicId, throughMillis, FENCE));
  }

  /** The instant in the key of a removal. */
  public static long dueAtMillisOf(byte[] key) {
    return ByteBuffer.wrap(key).getLong(5);
  }

  /** The position in the key of a removal. */
  public static long positionOfRemoval(byte[] key) {
    return ByteBuffer.wrap(key).getLong(13);
  }

  /** A topic. */
  public static byte[] topic(int topicId) {
    return start(KeyFamily.TOPIC, 4).putInt(topicId).array();
  }

  /** Where a named reader of a topic is. */
  public static byte[] reader(int topicId, String name) {
    return named(KeyFamily.READER, topicId, name);
  }

  /** A consumer group. */
  public static byte[] group(int topicId, String name) {
    return named(KeyFamily.GROUP, topicId, name);
  }

  /** A producer that numbers its messages for a topic. */
  public static byte[] topicProducer(int topicId, String name) {
    return named(KeyFamily.TOPIC_PRODUCER, topicId, name);
  }

  /** A delayed message of a log topic. */
  public static byte[] delayed(int topicId, Due due) {
    return start(KeyFamily.DELAYED, DELAYED_BYTES - 1)
        .putInt(topicId)
        .putLong(due.atMillis())
        .putLong(due.number())
        .array();
  }

  /** The delayed messages of a log topic from {@code first} on. */
  public static KeyRange delayedFrom(int topicId, Due first) {
    return KeyRange.closed(delayed(topicId, first), delayed(topicId, Due.NEVER));
  }

  /** Returns what all {@code DELAYED} or {@code DELAYED_ENTRY} keys of a schedule start with. */
  public static Bytes scheduleOf(byte[] key) {
    return Bytes.copyOf(key, 0, key.length - 16);
  }

  /** Returns the place in a {@code DELAYED} or {@code DELAYED_ENTRY} key. */
  public static Due dueOf(byte[] key) {
    ByteBuffer in = ByteBuffer.wrap(key).position(key.length - 16);
    return new Due(in.getLong(), in.getLong());
  }

  /**
   * Returns the first {@link Due} whose key is at or after {@code from}, which may have any length.
   */
  public static Due firstDueFrom(byte[] from, int keyBytes) {
    Due place = dueOf(Arrays.copyOf(from, keyBytes));
    return from.length > keyBytes ? place.next() : place;
  }

  /** The totals of a log topic's delayed messages. */
  public static byte[] schedule(int topicId) {
    return start(KeyFamily.SCHEDULE, 4).putInt(topicId).array();
  }

  /** A message that a consumer group has dispatched. */
  public static byte[] inFlight(int topicId, int groupId, long position) {
    return start(KeyFamily.IN_FLIGHT, 16).putInt(topicId).putInt(groupId).putLong(position).array();
  }

  /** The fence before all in-flight keys, which are constantly written and deleted. */
  public static byte[] inFlightFence() {
    return inFlight(0, 0, 0);
  }

  /** The group in the key of a message in flight. */
  public static int groupOf(byte[] key) {
    return ByteBuffer.wrap(key).getInt(5);
  }

  /** The position in the key of a message in flight. */
  public static long positionOfFlight(byte[] key) {
    return ByteBuffer.wrap(key).getLong(9);
  }

  private static byte[] named(KeyFamily family, int topicId, String name) {
    byte[] text = name.getBytes(StandardCharsets.UTF_8);
    return start(family, 4 + text.length).putInt(topicId).put(text).array();
  }

  /** The name in the key of a reader, of a group, of a producer or of an identity. */
  public static String nameOf(byte[] key) {
    return new String(key, 5, key.length - 5, StandardCharsets.UTF_8);
  }

  /** The u32 after the tag: the id of a destination in most families. */
  public static int idOf(byte[] key) {
    return ByteBuffer.wrap(key).getInt(1);
  }

  /** The subscription in a subscription key or in that of a settled range. */
  public static int subscriptionOf(byte[] key) {
    return ByteBuffer.wrap(key).getInt(5);
  }

  /** The first sequence in the key of a settled range. */
  public static long firstOfSettled(byte[] key) {
    return ByteBuffer.wrap(key).getLong(9);
  }

  /** The keys of a range of destinations, in a family whose keys begin with the destination. */
  public static KeyRange ofDestinations(KeyFamily family, int firstId, int lastId) {
    return KeyRange.closedOpen(
        start(family, 4).putInt(firstId).array(),
        KeyRange.prefix(start(family, 4).putInt(lastId).array()).end());
  }

  /** Every key of a family. */
  public static KeyRange family(KeyFamily family) {
    return KeyRange.prefix(new byte[] {(byte) family.tag()});
  }

  private static byte[] place(KeyFamily family, int destinationId, int lane, long sequence) {
    return new FieldWriter(14).u8(family.tag()).u32(destinationId).u8(lane).u64(sequence).toArray();
  }

  private static Position positionAt(byte[] key, int offset) {
    ByteBuffer buffer = ByteBuffer.wrap(key);
    return new Position(buffer.getInt(offset), buffer.get(offset + 4), buffer.getLong(offset + 5));
  }

  private static ByteBuffer start(KeyFamily family, int moreBytes) {
    return ByteBuffer.allocate(1 + moreBytes).put((byte) family.tag());
  }
}
