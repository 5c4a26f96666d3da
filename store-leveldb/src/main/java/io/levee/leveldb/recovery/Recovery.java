package io.levee.leveldb.recovery;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;
import io.levee.leveldb.change.DestinationImage;
import io.levee.leveldb.change.GroupImage;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.damage.DamagedMessages;
import io.levee.leveldb.key.CollectionRecord;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.DestinationRecord;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.GroupRecord;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.InFlightRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyText;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PositionRecord;
import io.levee.leveldb.key.ProducerRecord;
import io.levee.leveldb.key.ScheduleRecord;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.key.SettledRecord;
import io.levee.leveldb.key.SubscriptionRecord;
import io.levee.leveldb.key.TopicProducerRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.key.UnfinishedRecord;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Rebuilds the image from disk. Reads only the metadata records and one message per lane, so the
 * time to open depends on the number of destinations, subscriptions and gaps, and not on the number
 * of messages.
 */
public final class Recovery {

  private final Engine engine;
  private final int producerCapacity;

  public Recovery(Engine engine, int producerCapacity) {
    this.engine = engine;
    this.producerCapacity = producerCapacity;
  }

  /** Returns the format of the store, or empty if nothing was ever written to it. */
  public Optional<FormatRecord> format() {
    byte[] key = Keys.store(FormatRecord.NAME);
    Optional<FormatRecord> format =
        engine.get(key).map(stored -> FormatRecord.fromBytes(key, stored));
    format.ifPresent(Recovery::requireKnown);
    if (format.isEmpty()) {
      requireEmpty();
    }
    return format;
  }

  /** Throws if a later version of Levee wrote the store. */
  public static void requireKnown(FormatRecord format) {
    if (format.version() > FormatRecord.VERSION) {
      throw new StoreException(
          Code.NEWER_FORMAT,
          "The store has format version %d; this version of Levee reads up to %d. Upgrade Levee."
              .formatted(format.version(), FormatRecord.VERSION));
    }
  }

  private void requireEmpty() {
    engine.scan(
        KeyRange.closedOpen(new byte[0], new byte[] {(byte) 0xFF}),
        (key, value) -> {
          throw new StoreException(
              Code.CORRUPT,
              "The store has no format record but contains "
                  + KeyText.key(key)
                  + ". It was not written by Levee, or is damaged. Nothing was changed.");
        });
  }

  /** Loads the image. The store must have a format record. */
  public Image load() {
    refuseUnknownFamilies();
    byte[] headKey = Keys.store(HeadRecord.NAME);
    HeadRecord head =
        engine
            .get(headKey)
            .map(stored -> HeadRecord.fromBytes(headKey, stored))
            .orElseThrow(() -> Seal.corrupt(headKey, "it is missing"));
    Image image = new Image(head, producerCapacity);
    loadDestinations(image);
    loadSubscriptions(image);
    loadProducers(image);
    loadUnfinished(image);
    loadCollections(image);
    loadTopics(image);
    loadTopicProducers(image);
    loadSchedules(image);
    loadGroups(image);
    new BranchLoader(engine).load(image).forEach(image::restoreBranch);
    return image;
  }

  private void refuseUnknownFamilies() {
    int next = 0;
    for (KeyFamily family : KeyFamily.values()) {
      refuseAnyBetween(next, family.tag());
      next = family.tag() + 1;
    }
    refuseAnyBetween(next, 0x100);
  }

  private void refuseAnyBetween(int firstTag, int endTag) {
    if (firstTag >= endTag) {
      return;
    }
    byte[] end = endTag > 0xFF ? new byte[] {-1, -1, -1, -1, -1} : new byte[] {(byte) endTag};
    engine.scan(
        KeyRange.closedOpen(new byte[] {(byte) firstTag}, end),
        (key, value) -> {
          throw new StoreException(
              Code.CORRUPT,
              KeyText.key(key)
                  + " belongs to an unknown key family. Nothing was changed. Use the version that"
                  + " wrote it; 'levee repair' would leave such keys out.");
        });
  }

  private void loadDestinations(Image image) {
    Map<Integer, CountersRecord> counters = new HashMap<>();
    forEach(
        KeyFamily.COUNTERS,
        (key, value) -> counters.put(Keys.idOf(key), CountersRecord.fromBytes(key, value)));
    Set<Integer> named = new HashSet<>();
    forEach(
        KeyFamily.DESTINATION,
        (key, value) -> {
          DestinationRecord record = DestinationRecord.fromBytes(key, value);
          CountersRecord own = counters.get(record.id());
          if (own == null) {
            throw Seal.corrupt(key, "its counters are missing");
          }
          image.restore(Keys.destinationOf(key), record, own);
          named.add(record.id());
        });
    counters.forEach((id, record) -> {
      if (!named.contains(id)) {
        restoreRemoved(image, id, record);
      }
    });
    image.everything().destinations().forEach(this::findFirstLive);
  }

  private static void restoreRemoved(Image image, int id, CountersRecord counters) {
    if (!counters.removed()) {
      throw Seal.corrupt(Keys.counters(id), "no destination has that ID");
    }
    DestinationOptions options = DestinationOptions.DEFAULT.withLanes(counters.lanes().size());
    image.restore(
        Destination.queue("(removed " + id + ")"), new DestinationRecord(id, options, 0), counters);
  }

  /**
   * Seeks to the first live message of each lane, so that readers need not scan the messages that
   * were removed out of order before the restart.
   */
  private void findFirstLive(DestinationImage destination) {
    List<CountersRecord.Lane> lanes = destination.toRecord().lanes();
    for (int i = 0; i < lanes.size(); i++) {
      CountersRecord.Lane lane = lanes.get(i);
      if (lane.count() > 0) {
        findFirstLive(destination, i, lane);
      }
    }
  }

  private void findFirstLive(DestinationImage destination, int number, CountersRecord.Lane lane) {
    try {
      engine.scan(
          Keys.entries(destination.id(), number, lane.low(), lane.tail()),
          (key, value) -> {
            destination.raiseLow(number, Keys.sequenceOf(key));
            return false;
          });
    } catch (EngineException e) {
      if (!DamagedMessages.isDamage(e)) {
        throw e;
      }
      // Reading the damaged message reports it. The other messages must stay available.
    }
  }

  private void loadSubscriptions(Image image) {
    Map<List<Integer>, List<long[]>> ranges = new HashMap<>();
    forEach(
        KeyFamily.SETTLED,
        (key, value) -> {
          long last = SettledRecord.fromBytes(key, value).last();
          ranges
              .computeIfAbsent(
                  List.of(Keys.idOf(key), Keys.subscriptionOf(key)), id -> new ArrayList<>())
              .add(new long[] {Keys.firstOfSettled(key), last});
        });
    forEach(
        KeyFamily.SUBSCRIPTION,
        (key, value) -> {
          int topic = Keys.idOf(key);
          int id = Keys.subscriptionOf(key);
          var subscription =
              image.addSubscription(topic, id, SubscriptionRecord.fromBytes(key, value));
          ranges
              .getOrDefault(List.of(topic, id), List.of())
              .forEach(range -> subscription.restoreSettled(range[0], range[1]));
        });
  }

  private void loadProducers(Image image) {
    Map<Bytes, ProducerRecord> producers = new HashMap<>();
    forEach(
        KeyFamily.PRODUCER,
        (key, value) -> producers.put(Bytes.wrap(key), ProducerRecord.fromBytes(key, value)));
    image.restoreProducers(producers);
  }

  private void loadCollections(Image image) {
    forEach(
        KeyFamily.COLLECTION,
        (key, value) ->
            image.collections().restore(Keys.idOf(key), CollectionRecord.fromBytes(key, value)));
  }

  private void loadTopics(Image image) {
    forEach(
        KeyFamily.TOPIC,
        (key, value) -> image.topics().restore(Keys.idOf(key), TopicRecord.fromBytes(key, value)));
    forEach(
        KeyFamily.READER,
        (key, value) -> {
          long position = PositionRecord.fromBytes(key, value).position();
          image.topics().restoreReader(Keys.idOf(key), Keys.nameOf(key), position);
        });
  }

  private void loadSchedules(Image image) {
    forEach(
        KeyFamily.SCHEDULE,
        (key, value) ->
            image
                .topics()
                .schedules()
                .restore(Keys.idOf(key), ScheduleRecord.fromBytes(key, value)));
  }

  private void loadTopicProducers(Image image) {
    Map<Bytes, TopicProducerRecord> producers = new HashMap<>();
    forEach(
        KeyFamily.TOPIC_PRODUCER,
        (key, value) -> producers.put(Bytes.wrap(key), TopicProducerRecord.fromBytes(key, value)));
    image.topics().restoreProducers(producers);
  }

  private void loadGroups(Image image) {
    Map<List<Integer>, GroupImage> byId = new HashMap<>();
    forEach(
        KeyFamily.GROUP,
        (key, value) -> {
          GroupRecord record = GroupRecord.fromBytes(key, value);
          int topic = Keys.idOf(key);
          byId.put(
              List.of(topic, record.id()),
              image.topics().restoreGroup(topic, Keys.nameOf(key), record));
        });
    if (byId.isEmpty()) {
      return;
    }
    forEach(
        KeyFamily.IN_FLIGHT,
        (key, value) -> {
          GroupImage group = byId.get(List.of(Keys.idOf(key), Keys.groupOf(key)));
          if (group != null) { // otherwise a fence key, or an orphan for StoreCheck to report
            InFlightRecord flight = InFlightRecord.fromBytes(key, value).reopened();
            group.put(Keys.positionOfFlight(key), Optional.of(flight), OptionalLong.empty());
          }
        });
  }

  /** Loads the streamed bodies that no message had claimed when the store closed or crashed. */
  private void loadUnfinished(Image image) {
    forEach(
        KeyFamily.UNFINISHED,
        (key, value) -> {
          int chunkBytes = UnfinishedRecord.fromBytes(key, value).chunkBytes();
          image.restoreUnfinished(Keys.contentOf(key), chunkBytes);
        });
  }

  private void forEach(KeyFamily family, BiConsumer<byte[], byte[]> action) {
    engine.scan(
        Keys.family(family),
        (key, value) -> {
          action.accept(key, value);
          return true;
        });
  }
}
