package io.levee.leveldb.damage;

import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.key.BranchRecord;
import io.levee.leveldb.key.CollectionRecord;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.DestinationRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.KeyText;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PreparedRecord;
import io.levee.leveldb.key.SubscriptionRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.measure.StoreLog;
import io.levee.store.Bytes;
import io.levee.store.NameResolver;
import io.levee.store.PlainText;
import io.levee.store.Position;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Describes a record, damaged or not, in an operator's terms, as in {@code message 1/137 of
 * queue://orders (id ID:shop-1:1:1:1:137)}. Positions are those of {@code levee browse}. Only
 * records that pass their checksum are used, and control characters are escaped. Thread-safe.
 *
 * <p>The first {@link NameResolver} that is registered as a service reads the ids in headers.
 */
public final class RecordNames {

  private static final Logger log = LoggerFactory.getLogger(StoreLog.NAME);

  /** How much one search for an id may read while the store serves clients. */
  private static final long ONLINE_SEARCH_BYTES = 32L << 20;

  /** More messages than fit into one pack of a log topic. */
  private static final long MAX_PACK_MESSAGES = 1 << 15;

  private final SurvivingRecords records;
  private final NameResolver resolver = Installed.RESOLVER;
  private final ReverseLookups lookups;
  private final Map<Integer, String> destinations = new HashMap<>();
  private final Map<Integer, Integer> lanes = new HashMap<>();

  private static final class Installed {
    static final NameResolver RESOLVER = loadResolver(RecordNames.class.getClassLoader());
  }

  /** A resolver is optional. The adapter's does not load if ActiveMQ is not on the class path. */
  static NameResolver loadResolver(ClassLoader loader) {
    try {
      return ServiceLoader.load(NameResolver.class, loader).findFirst().orElse(NameResolver.NONE);
    } catch (ServiceConfigurationError | LinkageError e) {
      log.warn("Cannot load a NameResolver, so reports of damage may lack message ids.", e);
      return NameResolver.NONE;
    }
  }

  private RecordNames(SurvivingRecords records, long searchBytes) {
    this.records = records;
    this.lookups = new ReverseLookups(records, resolver, searchBytes);
  }

  /**
   * For a running store. Keep the instance, because it caches its searches. They are bounded, so a
   * description in a very large store may lack the id, or the message that a chunk belongs to.
   */
  public static RecordNames online(Engine engine) {
    return new RecordNames(new SurvivingRecords(engine), ONLINE_SEARCH_BYTES);
  }

  /** For a store that is not in use. Searches are not bounded. */
  public static RecordNames offline(SurvivingRecords records) {
    return new RecordNames(records, Long.MAX_VALUE);
  }

  /** Does the searches for several keys in one pass, before they are described. */
  public synchronized void prefetch(Collection<byte[]> keys) {
    lookups.prefetch(keys.stream().filter(RecordNames::isRecord).toList());
  }

  /** Returns what is stored under {@code key}, with the message's id if that can be found. */
  public synchronized String describe(byte[] key) {
    return PlainText.of(text(key, true));
  }

  synchronized Optional<String> messageId(Position position) {
    return lookups.messageId(Keys.entry(position));
  }

  /** As {@link #describe}, but without an id and without a search. */
  public synchronized String locate(byte[] key) {
    return PlainText.of(text(key, false));
  }

  /** Returns the name of a queue, JMS topic or dead-letter channel. */
  public synchronized String destination(int id) {
    if (!destinations.containsKey(id)) {
      records.forEach(
          Keys.family(KeyFamily.DESTINATION),
          (key, value) -> {
            DestinationRecord record = DestinationRecord.fromBytes(key, value);
            destinations.put(record.id(), Keys.destinationOf(key).toString());
            lanes.put(record.id(), record.options().lanes());
          });
      destinations.putIfAbsent(id, "destination " + id);
    }
    return PlainText.of(destinations.get(id));
  }

  /** Returns the name of a lane, which is that of its destination if there is only one. */
  public synchronized String lane(int id, int lane) {
    String name = destination(id);
    return isOnlyLane(id, lane) ? name : "lane " + lane + " of " + name;
  }

  private boolean isOnlyLane(int id, int lane) {
    return lane == 0 && lanes.getOrDefault(id, 0) == 1;
  }

  /** Returns the name of a log topic. */
  public String logTopic(int id) {
    return records
        .find(Keys.topic(id), TopicRecord::fromBytes)
        .map(topic -> "log://" + PlainText.of(topic.name()))
        .orElse("log topic " + id);
  }

  /** Returns the name of a collection. */
  public String collection(int id) {
    return "collection " + collectionName(id).map(PlainText::of).orElse(Integer.toString(id));
  }

  private Optional<String> collectionName(int id) {
    return records
        .find(Keys.collection(id), CollectionRecord::fromBytes)
        .map(CollectionRecord::name);
  }

  /** Returns the name of a durable subscription and its topic. */
  public String subscription(int topicId, int id) {
    String name =
        records
            .find(Keys.subscription(topicId, id), SubscriptionRecord::fromBytes)
            .map(record -> PlainText.of(record.name().toUtf8()))
            .orElse(Integer.toString(id));
    return "subscription " + name + " of " + destination(topicId);
  }

  private String branch(long number) {
    return "XA branch "
        + records
            .find(Keys.branch(number), BranchRecord::fromBytes)
            .map(record -> record.id().toString())
            .orElse(Long.toString(number));
  }

  /** False for malformed keys and for the fences that belong to nothing. */
  private static boolean isRecord(byte[] key) {
    if (!KeyShapes.isWellFormed(key)) {
      return false;
    }
    return switch (KeyFamily.of(key).orElseThrow()) {
      case STORE, DESTINATION, CHUNK, IDENTITY, UNFINISHED, PRODUCER -> true;
      case BRANCH, PREPARED, HOLD, PROMISE -> Keys.branchOf(key) > 0;
      case EXPIRY -> Keys.expiresAtMillisOf(key) != Keys.FENCE;
      case ITEM -> Keys.idOf(key) > (Keys.userKeyOf(key).isEmpty() ? 1 : 0);
      default -> Keys.idOf(key) > 0;
    };
  }

  private String text(byte[] key, boolean search) {
    String raw = KeyText.key(key);
    if (!isRecord(key)) {
      return raw;
    }
    return switch (KeyFamily.of(key).orElseThrow()) {
      case STORE, UNFINISHED, PRODUCER -> raw;
      case DESTINATION -> "the record of " + Keys.destinationOf(key);
      case COUNTERS -> "the counters of " + destination(Keys.idOf(key));
      case DEAD_LETTER -> deadLetter(key, search);
      case RETAINED -> "the retained message of " + destination(Keys.idOf(key));
      case ENTRY -> message(key, search);
      case CHUNK -> search ? chunk(key) : raw;
      case IDENTITY -> raw + " of " + destination(Keys.destinationOfIdentity(key));
      case EXPIRY -> "the expiry of " + message(Keys.entry(Keys.positionOfExpiry(key)), false);
      case REDELIVERY ->
          "the redelivery count of " + message(Keys.entry(Keys.positionOf(key)), search);
      case SUBSCRIPTION -> subscription(Keys.idOf(key), Keys.subscriptionOf(key));
      case SETTLED -> raw + " of " + subscription(Keys.idOf(key), Keys.subscriptionOf(key));
      case MESSAGE_PACK -> pack(key, search);
      case DELAYED -> delayed(key, search);
      case DELAYED_ENTRY -> delayedEntry(key, search);
      case TOPIC,
          TOPIC_IDENTITY,
          READER,
          GROUP,
          IN_FLIGHT,
          REPETITION,
          TOPIC_KEY,
          TOPIC_PRODUCER,
          SCHEDULE,
          REMOVAL ->
          raw + " of " + logTopic(Keys.idOf(key));
      case BRANCH -> branch(Keys.branchOf(key));
      case PREPARED, HOLD, PROMISE -> operation(key);
      case ITEM -> item(key);
      case COLLECTION -> "the record of " + collection(Keys.idOf(key));
    };
  }

  private String message(byte[] key, boolean search) {
    int id = Keys.idOf(key);
    int lane = KeyShapes.laneOf(key);
    long sequence = Keys.sequenceOf(key);
    if (sequence == Keys.FENCE) {
      return "the fence of " + lane(id, lane);
    }
    String name = destination(id);
    String position = (isOnlyLane(id, lane) ? "" : lane + "/") + sequence;
    return "message " + position + " of " + name + (search ? id(lookups.messageId(key)) : "");
  }

  private String deadLetter(byte[] key, boolean search) {
    int channel = Keys.channelOfDeadLetter(key);
    long sequence = Keys.sequenceOfDeadLetter(key);
    return sequence == Keys.FENCE
        ? KeyText.key(key) + " of " + destination(channel)
        : "the dead-letter record of " + message(Keys.entry(channel, 0, sequence), search);
  }

  private String chunk(byte[] key) {
    return lookups
        .ownerOfChunk(key)
        .map(owner -> "chunk " + Keys.ordinalOfChunk(key) + " of " + text(owner, true))
        .orElse(KeyText.key(key));
  }

  private String pack(byte[] key, boolean search) {
    int id = Keys.idOf(key);
    long last = Keys.lastOfPack(key);
    if (last == Keys.FENCE) {
      return "the fence of " + logTopic(id);
    }
    long first = search ? firstOfPack(id, last) : 0;
    if (first == 0) {
      return "the messages that end at position " + last + " of " + logTopic(id);
    }
    return first == last
        ? "message " + last + " of " + logTopic(id) + id(lookups.loggedId(id, last))
        : "messages " + first + " to " + last + " of " + logTopic(id);
  }

  /** A pack's key has only its last position, so this finds the key before it. 0 if unknown. */
  private long firstOfPack(int id, long last) {
    Optional<TopicRecord> topic = records.find(Keys.topic(id), TopicRecord::fromBytes);
    if (topic.isEmpty() || last < topic.get().first()) {
      return 0;
    }
    long sparseThrough = topic.get().compacted().sparseThrough();
    long lowest = Math.max(topic.get().first(), sparseThrough + 1);
    if (last <= lowest) {
      return last;
    }
    for (long back = 1; back <= MAX_PACK_MESSAGES; back *= 2) {
      KeyRange before = Keys.packs(id, Math.max(lowest, last - back), last - 1);
      long[] previous = {0};
      boolean complete = records.scanKeys(before, key -> previous[0] = Keys.lastOfPack(key));
      if (!complete) {
        return 0;
      }
      if (previous[0] > 0 || last - back <= lowest) {
        return Math.max(lowest, previous[0] + 1);
      }
    }
    return 0;
  }

  private String delayed(byte[] key, boolean search) {
    Due due = Keys.dueOf(key);
    return "delayed message %s/%s of %s%s"
        .formatted(
            due.atMillis(),
            due.number(),
            logTopic(Keys.idOf(key)),
            search ? id(lookups.delayedId(key)) : "");
  }

  private String delayedEntry(byte[] key, boolean search) {
    Due due = Keys.dueOf(key);
    String when = ", due at " + Instant.ofEpochMilli(due.atMillis());
    Optional<Position> waiting = DelayedEntryKeys.retryOf(key);
    if (waiting.isPresent()) {
      return "the retry of " + message(Keys.entry(waiting.get()), false) + when;
    }
    return "delayed job %s of %s%s%s"
        .formatted(
            due.number(),
            destination(Keys.idOf(key)),
            search ? id(lookups.messageId(key)) : "",
            when);
  }

  private String operation(byte[] key) {
    Optional<PreparedRecord> prepared =
        Optional.of(key)
            .filter(any -> KeyFamily.of(key).equals(Optional.of(KeyFamily.PREPARED)))
            .flatMap(any -> records.find(key, PreparedRecord::fromBytes));
    String operation =
        "operation " + Keys.ordinalOfOperation(key) + " of " + branch(Keys.branchOf(key));
    return prepared
        .map(send ->
            "the message to %s%s in %s"
                .formatted(
                    destination(send.destinationId()), id(lookups.ids.of(send.entry())), operation))
        .orElse(operation);
  }

  private String item(byte[] key) {
    int id = Keys.idOf(key);
    Bytes userKey = Keys.userKeyOf(key);
    if (userKey.isEmpty()) {
      return "the fence of " + collection(id - 1);
    }
    Optional<String> position =
        collectionName(id).flatMap(name -> resolver.positionOf(name, userKey));
    return "item " + position.orElse(userKey.toHex()) + " of " + collection(id);
  }

  private static String id(Optional<String> id) {
    return id.map(known -> " (id " + known + ")").orElse("");
  }
}
