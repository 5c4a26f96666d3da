package io.levee.leveldb.damage;

import io.levee.leveldb.key.CollectionRecord;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.DelayedEntryRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.IdentityRecord;
import io.levee.leveldb.key.ItemRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.store.Bytes;
import io.levee.store.MessageIdentity;
import io.levee.store.NameResolver;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Derives the ids of messages from records that pass their checksum. Not thread-safe. */
public final class MessageIds {

  private static final int MAX_CACHED_PRODUCERS = 1_000;

  private final SurvivingRecords records;
  private final NameResolver resolver;
  private final long maxLookups;
  private final Map<Bytes, Optional<Bytes>> producers = new HashMap<>();

  /** The id of {@link DamagedMessages#SET_ASIDE}, or 0 until it is found. */
  private int setAside;

  /** {@code maxLookups} limits how many messages are read to find the name of one producer. */
  public MessageIds(SurvivingRecords records, NameResolver resolver, long maxLookups) {
    this.records = records;
    this.resolver = resolver;
    this.maxLookups = maxLookups;
  }

  /** Returns the id in the message's header, or else its identity. */
  public Optional<String> of(EntryRecord entry) {
    return resolver.messageIdOf(entry.header()).or(() -> entry.identity().map(MessageIds::text));
  }

  /**
   * Returns the id that an {@code IDENTITY} key stands for. The key has only a hash of the
   * producer's name, so the name must come from another message of that producer.
   */
  public Optional<String> ofIdentity(byte[] key) {
    Bytes hash = Bytes.wrap(KeyShapes.producerOfIdentity(key));
    if (producers.size() == MAX_CACHED_PRODUCERS && !producers.containsKey(hash)) {
      producers.clear();
    }
    return producers
        .computeIfAbsent(hash, unknown -> findProducer(key))
        .map(name -> text(new MessageIdentity(name, KeyShapes.sequenceOfIdentity(key))));
  }

  /** Returns the id that was noted when the record under {@code key} was set aside. */
  public Optional<String> noted(byte[] key) {
    return note(key).filter(id -> !id.isEmpty());
  }

  /** As {@link #noted}, but the empty string for a record that was set aside without an id. */
  Optional<String> note(byte[] key) {
    if (setAside == 0) {
      records.scan(
          Keys.family(KeyFamily.COLLECTION),
          (at, value) -> {
            if (CollectionRecord.fromBytes(at, value).name().equals(DamagedMessages.SET_ASIDE)) {
              setAside = Keys.idOf(at);
            }
            return setAside == 0;
          });
    }
    return Optional.of(setAside)
        .filter(id -> id > 0)
        .flatMap(id -> records.find(Keys.item(id, Bytes.wrap(key)), ItemRecord::fromBytes))
        .map(item -> item.value().toUtf8());
  }

  private Optional<Bytes> findProducer(byte[] identityKey) {
    EntryRecord[] sibling = {null};
    long[] lookups = {0};
    records.scan(
        KeyShapes.identitiesOfProducer(identityKey),
        (key, value) -> {
          sibling[0] =
              find(messageKey(key, IdentityRecord.fromBytes(key, value)))
                  .filter(entry -> entry.identity().filter(id -> hasKey(id, key)).isPresent())
                  .orElse(null);
          return sibling[0] == null && ++lookups[0] < maxLookups;
        });
    // A producer that chooses its own ids, as an AMQP client does, has them only in the headers.
    return Optional.ofNullable(sibling[0])
        .filter(entry -> of(entry).equals(entry.identity().map(MessageIds::text)))
        .flatMap(EntryRecord::identity)
        .map(MessageIdentity::producer);
  }

  /** Returns the intact message under an {@code ENTRY} key or the key of a delayed job. */
  public Optional<EntryRecord> find(byte[] key) {
    return key[0] == KeyFamily.ENTRY.tag()
        ? records.find(key, EntryRecord::fromBytes)
        : records.find(key, DelayedEntryRecord::fromBytes).map(DelayedEntryRecord::entry);
  }

  /** Returns the key of the message or delayed job that an {@code IDENTITY} record points to. */
  public static byte[] messageKey(byte[] identityKey, IdentityRecord record) {
    int id = Keys.destinationOfIdentity(identityKey);
    return record
        .dueIn(record.generation())
        .map(due -> DelayedEntryKeys.key(id, record.generation(), due))
        .orElseGet(() -> Keys.entry(id, record.lane(), record.sequence()));
  }

  private static boolean hasKey(MessageIdentity identity, byte[] key) {
    return Arrays.equals(key, Keys.identity(identity, Keys.destinationOfIdentity(key)));
  }

  private static String text(MessageIdentity identity) {
    return identity.producer().toUtf8() + ":" + identity.sequence();
  }
}
