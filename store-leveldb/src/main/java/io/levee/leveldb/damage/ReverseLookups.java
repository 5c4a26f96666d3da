package io.levee.leveldb.damage;

import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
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
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the records that point to an unreadable one: an index entry with its id, or the message of
 * a chunk. No index leads that way, so each search is a scan. Not thread-safe.
 */
final class ReverseLookups {

  /** Damage often hits a run of messages, so one search covers this many sequence numbers. */
  private static final int WINDOW = 10_000;

  /** What reading one message counts for in a bounded search. */
  private static final int LOOKUP_BYTES = 4096;

  final MessageIds ids;

  private final SurvivingRecords records;

  private final long searchBytes;

  /** The result of the last search: {@code IDENTITY} keys by {@code ENTRY} key. */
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
        ofFamily(keys, KeyFamily.ENTRY).stream()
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

  Optional<String> messageId(byte[] entryKey) {
    Optional<EntryRecord> entry = records.find(entryKey, EntryRecord::fromBytes);
    if (entry.isPresent()) {
      return ids.of(entry.get());
    }
    if (!searched.test(entryKey)) {
      int id = Keys.idOf(entryKey);
      long from = Keys.sequenceOf(entryKey);
      searchIdentities(
          key ->
              Keys.idOf(key) == id
                  && Keys.sequenceOf(key) >= from
                  && Keys.sequenceOf(key) < from + WINDOW);
    }
    return Optional.ofNullable(identities.get(Bytes.wrap(entryKey))).flatMap(ids::ofIdentity);
  }

  private void searchIdentities(Predicate<byte[]> wanted) {
    Map<Bytes, byte[]> found = new HashMap<>();
    scan(
        Keys.family(KeyFamily.IDENTITY),
        (key, value) -> {
          byte[] entryKey = MessageIds.entryKey(key, IdentityRecord.fromBytes(key, value));
          if (wanted.test(entryKey)) {
            found.put(Bytes.wrap(entryKey), key);
          }
          return true;
        });
    identities = found;
    searched = wanted;
  }

  /** Returns the {@code ENTRY} or {@code PREPARED} key of the message that has this chunk. */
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
                .filter(
                    any ->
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
