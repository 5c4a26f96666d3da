package io.levee.leveldb.damage;

import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.key.DelayedEntryRecord;
import io.levee.leveldb.key.DelayedIdentityRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.IdentityRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PositionRecord;
import io.levee.leveldb.key.PreparedRecord;
import io.levee.store.Bytes;
import io.levee.store.NameResolver;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the records that point to an unreadable one: an index entry with its id, or the message of
 * a chunk. No index leads that way, so each search is a scan. Not thread-safe.
 */
final class ReverseLookups {

  /** Damage often hits a run of messages, so one search covers this many of them. */
  private static final int WINDOW = 10_000;

  /** The cost of reading one message, in the byte budget of a bounded search. */
  private static final int LOOKUP_BYTES = 4096;

  final MessageIds ids;

  private final SurvivingRecords records;

  private final long searchBytes;

  /** The result of the last search: {@code IDENTITY} keys by the key of their message. */
  private Map<Bytes, byte[]> identities = Map.of();

  private Predicate<byte[]> searched = key -> false;
  private Map<Long, Optional<byte[]>> owners = Map.of();

  ReverseLookups(SurvivingRecords records, NameResolver resolver, long searchBytes) {
    this.records = records;

    this.searchBytes = searchBytes;
    this.ids = new MessageIds(records, resolver, searchBytes / LOOKUP_BYTES);
  }

  void prefetch(Collection<byte[]> keys) {
    Set<Bytes> unreadable =
        Stream.of(KeyFamily.ENTRY, KeyFamily.DELAYED_ENTRY)
            .flatMap(family -> ofFamily(keys, family).stream())
            .filter(key -> records.find(key).isEmpty())
            .map(Bytes::wrap)
            .collect(Collectors.toSet());
    if (!unreadable.isEmpty()) {
      searchIdentities(key -> unreadable.contains(Bytes.wrap(key)));
    }
    searchOwners(ofFamily(keys, KeyFamily.CHUNK).stream().map(Keys::contentOf).toList());
  }

  private static List<byte[]> ofFamily(Collection<byte[]> keys, KeyFamily family) {
    return keys.stream().filter(key -> KeyFamily.of(key).equals(Optional.of(family))).toList();
  }

  /** Returns the id of the message or delayed job under a key. */
  Optional<String> messageId(byte[] entryKey) {
    Optional<EntryRecord> entry = ids.find(entryKey);
    if (entry.isPresent()) {
      return ids.of(entry.get());
    }
    if (!searched.test(entryKey)) {
      searchIdentities(key ->
          key[0] == entryKey[0]
              && Keys.idOf(key) == Keys.idOf(entryKey)
              && Arrays.compareUnsigned(key, entryKey) >= 0);
    }
    return Optional.ofNullable(identities.get(Bytes.wrap(entryKey)))
        .flatMap(ids::ofIdentity)
        .or(() -> ids.noted(entryKey));
  }

  /** Finds the identities of the first {@link #WINDOW} wanted keys. */
  private void searchIdentities(Predicate<byte[]> wanted) {
    NavigableMap<Bytes, byte[]> found = new TreeMap<>();
    scan(
        Keys.family(KeyFamily.IDENTITY),
        (key, value) -> {
          byte[] entryKey = MessageIds.messageKey(key, IdentityRecord.fromBytes(key, value));
          if (wanted.test(entryKey)) {
            found.put(Bytes.wrap(entryKey), key);
          }
          if (found.size() > WINDOW) {
            found.pollLastEntry();
          }
          return true;
        });
    identities = found;
    searched =
        found.size() < WINDOW
            ? wanted
            : wanted.and(key -> Bytes.wrap(key).compareTo(found.lastKey()) <= 0);
  }

  /** Returns the key of the stored, prepared or delayed message that has this chunk. */
  Optional<byte[]> ownerOfChunk(byte[] chunkKey) {
    long content = Keys.contentOf(chunkKey);
    if (!owners.containsKey(content)) {
      searchOwners(List.of(content));
    }
    return owners.get(content);
  }

  private void searchOwners(List<Long> contents) {
    Map<Long, Optional<byte[]>> found = new HashMap<>();
    contents.forEach(content -> found.put(content, Optional.empty()));
    Set<Long> open = new HashSet<>(contents);
    BiFunction<byte[], EntryRecord, Boolean> note =
        (key, entry) -> {
          if (open.remove(entry.contentId())) {
            found.put(entry.contentId(), Optional.of(key));
          }
          return !open.isEmpty();
        };
    if (!open.isEmpty()) {
      scan(
          Keys.branches(KeyFamily.PREPARED),
          (key, value) -> note.apply(key, PreparedRecord.fromBytes(key, value).entry()));
    }
    if (!open.isEmpty()) {
      scan(
          Keys.family(KeyFamily.ENTRY),
          (key, value) ->
              Keys.sequenceOf(key) == Keys.FENCE
                  || note.apply(key, EntryRecord.fromBytes(key, value)));
    }
    if (!open.isEmpty()) {
      scan(
          Keys.family(KeyFamily.DELAYED_ENTRY),
          (key, value) ->
              DelayedEntryRecord.jobOf(key, value)
                  .map(job -> note.apply(key, job.entry()))
                  .orElse(true));
    }
    owners = found;
  }

  Optional<String> loggedId(int topicId, long position) {
    return first(
        KeyShapes.ownedBy(KeyFamily.TOPIC_IDENTITY, topicId),
        (key, value) ->
            Optional.of(Keys.nameOf(key))
                .filter(any -> PositionRecord.fromBytes(key, value).position() == position));
  }

  Optional<String> delayedId(byte[] delayedKey) {
    return first(
        KeyShapes.ownedBy(KeyFamily.TOPIC_IDENTITY, Keys.idOf(delayedKey)),
        (key, value) ->
            Optional.of(Keys.nameOf(key))
                .filter(any ->
                    DelayedIdentityRecord.fromBytes(key, value)
                        .due()
                        .equals(Keys.dueOf(delayedKey))));
  }

  private Optional<String> first(KeyRange range, BiFunction<byte[], byte[], Optional<String>> id) {
    String[] found = {null};
    scan(
        range,
        (key, value) -> {
          found[0] = id.apply(key, value).orElse(null);
          return found[0] == null;
        });
    return Optional.ofNullable(found[0]);
  }

  private void scan(KeyRange range, ScanVisitor visitor) {
    long[] bytes = {0};
    records.scan(
        range,
        (key, value) -> {
          bytes[0] += key.length + value.length;
          return (!KeyShapes.isWellFormed(key) || visitor.visit(key, value))
              && bytes[0] < searchBytes;
        });
  }
}
