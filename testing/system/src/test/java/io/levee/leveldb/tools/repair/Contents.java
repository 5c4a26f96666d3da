package io.levee.leveldb.tools.repair;

import io.levee.engine.KeyRange;
import io.levee.leveldb.key.BranchRecord;
import io.levee.leveldb.key.ChunkRecord;
import io.levee.leveldb.key.CollectionRecord;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.DelayedEntryRecord;
import io.levee.leveldb.key.DelayedRecord;
import io.levee.leveldb.key.DestinationRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.MessagePack;
import io.levee.leveldb.key.PreparedRecord;
import io.levee.leveldb.key.SettledRecord;
import io.levee.leveldb.key.SubscriptionRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.tools.repair.topic.PackCopier;
import io.levee.store.Bytes;
import io.levee.store.Position;
import io.levee.store.RepairReport.Kind;
import io.levee.store.topic.TopicMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.LongStream;

/**
 * What a consistent store holds, read from its records and grouped like the entries of a report.
 */
final class Contents {

  /** A destination, subscription, log topic, collection or branch. Ids survive a repair. */
  record Owner(Kind kind, long id) {}

  /** A message, item or operation, and the keys that it is stored under. */
  record Held(Object content, List<Bytes> keys) {}

  final Map<Owner, Map<Object, Held>> held = new HashMap<>();
  final Map<Owner, String> names = new HashMap<>();
  final Map<Position, byte[]> retryKeys = new HashMap<>();
  final NavigableMap<Bytes, Bytes> records;

  Contents(NavigableMap<Bytes, Bytes> records) {
    this.records = records;
    forEach(Keys.family(KeyFamily.DESTINATION), this::addDestination);
    forEach(Keys.family(KeyFamily.SUBSCRIPTION), this::addSubscription);
    forEach(Keys.family(KeyFamily.TOPIC), this::addTopic);
    forEach(Keys.family(KeyFamily.COLLECTION), this::addCollection);
    forEach(Keys.branches(KeyFamily.BRANCH), this::addBranch);
  }

  Map<Object, Held> of(Owner owner) {
    return held.getOrDefault(owner, Map.of());
  }

  <T> T record(byte[] key, BiFunction<byte[], byte[], T> decoder) {
    return decoder.apply(key, records.get(Bytes.wrap(key)).toArray());
  }

  private void forEach(KeyRange keys, BiConsumer<byte[], byte[]> visitor) {
    records
        .subMap(Bytes.wrap(keys.first()), Bytes.wrap(keys.end()))
        .forEach((key, value) -> visitor.accept(key.toArray(), value.toArray()));
  }

  private Map<Object, Held> add(Kind kind, long id, String name) {
    names.put(new Owner(kind, id), name);
    return held.computeIfAbsent(new Owner(kind, id), owner -> new HashMap<>());
  }

  private void addDestination(byte[] nameKey, byte[] value) {
    int id = DestinationRecord.fromBytes(nameKey, value).id();
    Map<Object, Held> messages = add(Kind.DESTINATION, id, Keys.destinationOf(nameKey).toString());
    CountersRecord counters = record(Keys.counters(id), CountersRecord::fromBytes);
    addSchedule(id, counters.schedule().generation(), Keys.destinationOf(nameKey).toString());
    List<CountersRecord.Lane> lanes = counters.lanes();
    for (int lane = 0; lane < lanes.size(); lane++) {
      forEach(
          Keys.entries(id, lane, lanes.get(lane).low(), Long.MAX_VALUE),
          (key, stored) ->
              messages.put(Keys.sequenceOf(key), message(key, EntryRecord.fromBytes(key, stored))));
    }
  }

  private void addSchedule(int id, int generation, String name) {
    Map<Object, Held> jobs = add(Kind.DELAYED_JOB, id, name);
    forEach(
        DelayedEntryKeys.from(id, generation, Due.FIRST),
        (key, stored) -> {
          DelayedEntryKeys.retryOf(key).ifPresent(position -> retryKeys.put(position, key));
          DelayedEntryRecord.jobOf(key, stored)
              .ifPresent(job -> {
                Held message = message(key, job.entry());
                jobs.put(
                    Keys.dueOf(key),
                    new Held(List.of(job.lane(), message.content()), message.keys()));
              });
        });
  }

  private Held message(byte[] key, EntryRecord entry) {
    List<Bytes> keys = new ArrayList<>(List.of(Bytes.wrap(key)));
    List<Object> content =
        new ArrayList<>(
            List.of(entry.header(), entry.body(), entry.identity(), entry.expiresAtMillis()));
    for (int ordinal = 0; ordinal < entry.chunkCount(); ordinal++) {
      keys.add(Bytes.wrap(Keys.chunk(entry.contentId(), ordinal)));
      content.add(record(Keys.chunk(entry.contentId(), ordinal), ChunkRecord::fromBytes));
    }
    return new Held(content, keys);
  }

  private void addSubscription(byte[] key, byte[] value) {
    SubscriptionRecord record = SubscriptionRecord.fromBytes(key, value);
    Owner topic = new Owner(Kind.DESTINATION, Keys.idOf(key));
    int id = Keys.subscriptionOf(key);
    Map<Object, Held> pending =
        add(Kind.SUBSCRIPTION, id, record.name().toUtf8() + " on " + names.get(topic));
    of(topic)
        .forEach((sequence, message) -> {
          List<Bytes> keys = new ArrayList<>(message.keys());
          keys.add(Bytes.wrap(key));
          pending.put(sequence, new Held(message.content(), keys));
        });
    pending.keySet().removeIf(sequence -> (long) sequence <= record.settledThrough());
    forEach(
        KeyShapes.ofConsumer(KeyFamily.SETTLED, Keys.idOf(key), id),
        (rangeKey, stored) ->
            LongStream.rangeClosed(
                    Keys.firstOfSettled(rangeKey), SettledRecord.fromBytes(rangeKey, stored).last())
                .forEach(pending::remove));
  }

  private void addTopic(byte[] topicKey, byte[] value) {
    TopicRecord topic = TopicRecord.fromBytes(topicKey, value);
    int id = Keys.idOf(topicKey);
    if (topic.removed()) {
      return;
    }
    Map<Object, Held> messages = add(Kind.LOG_TOPIC, id, topic.name());
    forEach(
        Keys.packs(id, topic.first(), Long.MAX_VALUE),
        (key, stored) ->
            MessagePack.fromBytes(key, stored)
                .read(
                    topic.first(),
                    each -> messages.put(each.position(), logged(key, each.message())) == null));
    Map<Object, Held> delayed = add(Kind.DELAYED, id, topic.name());
    forEach(
        KeyShapes.ownedBy(KeyFamily.DELAYED, id),
        (key, stored) ->
            delayed.put(
                Keys.dueOf(key), logged(key, DelayedRecord.fromBytes(key, stored).message())));
  }

  private static Held logged(byte[] key, TopicMessage message) {
    return new Held(PackCopier.withoutIdentity(message), List.of(Bytes.wrap(key)));
  }

  private void addCollection(byte[] collectionKey, byte[] value) {
    CollectionRecord collection = CollectionRecord.fromBytes(collectionKey, value);
    int id = Keys.idOf(collectionKey);
    if (!collection.removed()) {
      Map<Object, Held> items = add(Kind.COLLECTION, id, collection.name());
      forEach(
          Keys.items(id, Bytes.EMPTY, Bytes.EMPTY),
          (key, stored) ->
              items.put(
                  Keys.userKeyOf(key), new Held(Bytes.wrap(stored), List.of(Bytes.wrap(key)))));
    }
  }

  /** Only prepared messages count as intact by themselves; other operations need their targets. */
  private void addBranch(byte[] branchKey, byte[] value) {
    long number = Keys.branchOf(branchKey);
    Map<Object, Held> operations =
        add(Kind.BRANCH, number, BranchRecord.fromBytes(branchKey, value).id().toString());
    forEach(
        KeyShapes.ofBranch(KeyFamily.PREPARED, number),
        (key, stored) -> {
          PreparedRecord send = PreparedRecord.fromBytes(key, stored);
          Held message = message(key, send.entry());
          operations.put(
              Bytes.wrap(key),
              new Held(List.of(send.dueAtMillis(), message.content()), message.keys()));
        });
    for (KeyFamily family : List.of(KeyFamily.HOLD, KeyFamily.PROMISE)) {
      forEach(
          KeyShapes.ofBranch(family, number),
          (key, stored) ->
              operations.put(Bytes.wrap(key), new Held(Bytes.wrap(stored), List.of())));
    }
  }
}
