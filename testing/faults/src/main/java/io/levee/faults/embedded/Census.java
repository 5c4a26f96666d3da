package io.levee.faults.embedded;

import io.levee.faults.embedded.RawFiles.Kind;
import io.levee.faults.embedded.child.Names;
import io.levee.faults.system.Damage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Which stored copies belong to which name. It follows {@code docs/internals/key-schema.md}. */
final class Census {

  record Position(int destination, int lane, long sequence) {}

  private static final HexFormat HEX = HexFormat.of();
  private static final String ENTRY = "20";
  private static final String CHUNK = "21";
  private static final String DELAYED_ENTRY = "28";
  private static final String BRANCH = "40";
  private static final String PREPARED = "42";
  private static final String ITEM = "50";
  private static final int ENTRY_FIXED_BYTES = 22;
  private static final Comparator<Copy> LOG_ORDER =
      Comparator.comparing(Copy::file).thenComparingInt(Copy::start);

  private final NavigableMap<String, List<Copy>> byKey = new TreeMap<>();

  /** The keys of each message that has joined its queue: its entry, then its chunks. */
  private final Map<String, List<String>> keys = new HashMap<>();

  /** The keys of each name in any form, such as prepared or delayed. */
  private final Map<String, Set<String>> related = new HashMap<>();

  private final boolean tornIndexWrite;

  Census(RawFiles files) {
    this(files.copies(), files.hasTornIndexWrite());
  }

  Census(List<Copy> copies, boolean tornIndexWrite) {
    this.tornIndexWrite = tornIndexWrite;
    copies.forEach(copy -> byKey.computeIfAbsent(copy.key(), key -> new ArrayList<>()).add(copy));
    for (Copy copy : copies) {
      List<String> parts = keysOf(copy);
      Optional<String> name =
          Names.find(copy.value())
              .or(() ->
                  copy.key().startsWith(BRANCH)
                      ? Names.findBranch(copy.value())
                      : Names.find(HEX.parseHex(copy.key())))
              .or(() -> parts.size() > 1 ? findName(parts.get(1)) : Optional.empty());
      if (name.isPresent()) {
        related.computeIfAbsent(name.get(), first -> new HashSet<>()).addAll(parts);
        if (copy.key().startsWith(ENTRY)) {
          keys.put(name.get(), parts);
        }
      }
    }
  }

  private Optional<String> findName(String key) {
    return copies(key, Copy.Type.VALUE).stream()
        .flatMap(copy -> Names.find(copy.value()).stream())
        .findFirst();
  }

  private List<String> keysOf(Copy copy) {
    List<String> parts = new ArrayList<>(List.of(copy.key()));
    if (copy.value().length < ENTRY_FIXED_BYTES) { // a fence has only a seal
      return parts;
    }
    ByteBuffer value = ByteBuffer.wrap(copy.value());
    switch (copy.key().substring(0, 2)) {
      case ENTRY -> addChunks(value, parts);
      case DELAYED_ENTRY -> addChunks(value.position(1).slice(), parts);
      case PREPARED -> addChunks(value.position(value.get(4) < 0 ? 13 : 5).slice(), parts);
      case BRANCH -> {
        for (String family : List.of(PREPARED, "43", "44")) {
          String prefix = family + copy.key().substring(2);
          byKey
              .subMap(prefix, prefix + "g")
              .values()
              .forEach(all -> all.forEach(each -> parts.addAll(keysOf(each))));
        }
      }
      default -> {}
    }
    return parts;
  }

  private static void addChunks(ByteBuffer entry, List<String> keys) {
    int flags = entry.get(1);
    long bodySize = entry.getLong(6);
    int at = ENTRY_FIXED_BYTES + ((flags & 1) == 0 ? 0 : 8);
    at += (flags & 2) == 0 ? 0 : 4 + entry.getInt(at) + 8;
    if ((flags & 4) != 0) {
      for (int chunk = 0; (long) chunk * entry.getInt(at + 8) < bodySize; chunk++) {
        keys.add(CHUNK + HEX.toHexDigits(entry.getLong(at)) + HEX.toHexDigits(chunk));
      }
    }
  }

  private List<Copy> copies(String key, Copy.Type type) {
    return byKey.getOrDefault(key, List.of()).stream().filter(copy -> copy.type() == type).toList();
  }

  /** Returns the values, pointers and deletions of a name in any form. */
  List<Copy> copiesOf(String name) {
    return related.getOrDefault(name, Set.of()).stream()
        .sorted()
        .flatMap(key -> byKey.getOrDefault(key, List.of()).stream())
        .toList();
  }

  /** Returns whether every part of a message has a copy that is {@code usable}. */
  boolean isComplete(String name, Predicate<Copy> usable) {
    return keys.containsKey(name) && hasValues(keys.get(name), usable);
  }

  /** Returns whether the records that identify a message are {@code usable}. */
  boolean hasHeader(String name, Predicate<Copy> usable) {
    List<String> parts = keys.getOrDefault(name, List.of());
    return !parts.isEmpty()
        && hasValues(parts.subList(0, findName(parts.get(0)).isPresent() ? 1 : 2), usable);
  }

  private boolean hasValues(List<String> parts, Predicate<Copy> usable) {
    return parts.stream().allMatch(key -> copies(key, Copy.Type.VALUE).stream().anyMatch(usable));
  }

  /**
   * Returns whether the proof that a name was removed has survived. After a compaction has dropped
   * the deletion, the proof is that the index lacks the key. After a torn write, only the manifest
   * shows that no table is missing or damaged.
   */
  boolean isDeletionIntact(String name, Damage damage) {
    String file = damage.file().toString();
    boolean indexIntact =
        !Kind.TABLE.matches(file)
            && !Kind.INDEX_LOG.matches(file)
            && !(tornIndexWrite && Kind.MANIFEST.matches(file));
    List<String> forms =
        related.getOrDefault(name, Set.of()).stream()
            .filter(key -> Stream.of(ENTRY, DELAYED_ENTRY, BRANCH, ITEM).anyMatch(key::startsWith))
            .toList();
    return forms.isEmpty()
        ? indexIntact
        : forms.stream()
            .map(key -> deletions(key, name, damage))
            .allMatch(all ->
                all.isEmpty() ? indexIntact : !all.stream().allMatch(copy -> copy.isHitBy(damage)));
  }

  /** Branches share keys, so an intact deletion in the commit log must follow this one's record. */
  private List<Copy> deletions(String key, String name, Damage damage) {
    Optional<Copy> record =
        copies(key, Copy.Type.VALUE).stream()
            .filter(copy -> Kind.SEGMENT.matches(copy.file()))
            .filter(copy -> Names.findBranch(copy.value()).equals(Optional.of(name)))
            .min(LOG_ORDER);
    return copies(key, Copy.Type.DELETION).stream()
        .filter(copy ->
            !key.startsWith(BRANCH)
                || !(Kind.SEGMENT.matches(copy.file()) || Kind.SPARE.matches(copy.file()))
                || record.map(own -> LOG_ORDER.compare(own, copy) < 0).orElse(copy.isHitBy(damage)))
        .toList();
  }

  /** Returns whether any entry of the destination, or a pointer to one, is {@code usable}. */
  boolean hasEntries(int destination, Predicate<Copy> usable) {
    String prefix = ENTRY + HEX.toHexDigits(destination);
    return byKey.subMap(prefix, prefix + "g").values().stream()
        .flatMap(List::stream)
        .anyMatch(copy -> copy.type() != Copy.Type.DELETION && usable.test(copy));
  }

  Optional<Position> position(String name) {
    return Optional.ofNullable(keys.get(name))
        .map(parts -> ByteBuffer.wrap(HEX.parseHex(parts.get(0))))
        .map(key -> new Position(key.getInt(1), key.get(5), key.getLong(6)));
  }
}
