package io.levee.faults.swarm;

import io.levee.faults.swarm.RawFiles.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;

/** Which stored copies belong to which message. It follows {@code docs/internals/key-schema.md}. */
final class Census {

  record Position(int destination, int lane, long sequence) {}

  private static final HexFormat HEX = HexFormat.of();
  private static final String ENTRY = HEX.toHexDigits((byte) RawFiles.ENTRY);
  private static final String CHUNK = HEX.toHexDigits((byte) RawFiles.CHUNK);
  private static final int ENTRY_FIXED_BYTES = 22;

  private final Map<String, List<Copy>> byKey = new HashMap<>();

  /** The keys of each message: its entry, then its chunks. */
  private final Map<Integer, List<String>> keys = new HashMap<>();

  Census(List<Copy> copies) {
    copies.forEach(copy -> byKey.computeIfAbsent(copy.key(), key -> new ArrayList<>()).add(copy));
    for (Copy copy : copies) {
      // A fence has only a seal.
      if (copy.key().startsWith(ENTRY) && copy.value().length >= ENTRY_FIXED_BYTES) {
        List<String> parts = keysOf(copy);
        OptionalInt id = Bodies.findId(copy.value());
        if (id.isEmpty() && parts.size() > 1) {
          id = findId(parts.get(1));
        }
        id.ifPresent(found -> keys.put(found, parts));
      }
    }
  }

  private OptionalInt findId(String key) {
    return copies(key, Copy.Type.VALUE).stream()
        .flatMapToInt(copy -> Bodies.findId(copy.value()).stream())
        .findFirst();
  }

  private static List<String> keysOf(Copy entry) {
    List<String> keys = new ArrayList<>(List.of(entry.key()));
    ByteBuffer in = ByteBuffer.wrap(entry.value());
    int flags = in.get(1);
    long bodySize = in.getLong(6);
    int at = ENTRY_FIXED_BYTES + ((flags & 1) == 0 ? 0 : 8);
    at += (flags & 2) == 0 ? 0 : 4 + in.getInt(at) + 8;
    if ((flags & 4) != 0) {
      for (int chunk = 0; (long) chunk * in.getInt(at + 8) < bodySize; chunk++) {
        keys.add(CHUNK + HEX.toHexDigits(in.getLong(at)) + HEX.toHexDigits(chunk));
      }
    }
    return keys;
  }

  private List<Copy> copies(String key, Copy.Type type) {
    return byKey.getOrDefault(key, List.of()).stream().filter(copy -> copy.type() == type).toList();
  }

  /** Returns the values of a message and the pointers to them. */
  List<Copy> copiesOf(int id) {
    return keys.getOrDefault(id, List.of()).stream()
        .flatMap(key -> byKey.getOrDefault(key, List.of()).stream())
        .toList();
  }

  /** Returns whether every part of a message has a copy that is {@code usable}. */
  boolean isComplete(int id, Predicate<Copy> usable) {
    return keys.containsKey(id) && hasValues(keys.get(id), usable);
  }

  /** Returns whether the records that identify a message are {@code usable}. */
  boolean hasHeader(int id, Predicate<Copy> usable) {
    List<String> parts = keys.getOrDefault(id, List.of());
    return !parts.isEmpty()
        && hasValues(parts.subList(0, findId(parts.get(0)).isPresent() ? 1 : 2), usable);
  }

  private boolean hasValues(List<String> parts, Predicate<Copy> usable) {
    return parts.stream().allMatch(key -> copies(key, Copy.Type.VALUE).stream().anyMatch(usable));
  }

  /**
   * Returns whether the proof that a message was consumed has survived. After a compaction has
   * dropped the deletion, the proof is that the index lacks the key.
   */
  boolean isDeletionIntact(int id, FileDamage damage) {
    List<Copy> deletions =
        keys.containsKey(id) ? copies(keys.get(id).get(0), Copy.Type.DELETION) : List.of();
    if (deletions.isEmpty()) {
      return !Kind.TABLE.matches(damage.file()) && !Kind.INDEX_LOG.matches(damage.file());
    }
    return !deletions.stream().allMatch(damage::touches);
  }

  /** Returns whether any entry of the destination, or a pointer to one, is {@code usable}. */
  boolean hasEntries(int destination, Predicate<Copy> usable) {
    String prefix = ENTRY + HEX.toHexDigits(destination);
    return byKey.values().stream()
        .flatMap(List::stream)
        .anyMatch(
            copy ->
                copy.key().startsWith(prefix)
                    && copy.type() != Copy.Type.DELETION
                    && usable.test(copy));
  }

  Optional<Position> position(int id) {
    return Optional.ofNullable(keys.get(id))
        .map(parts -> ByteBuffer.wrap(HEX.parseHex(parts.get(0))))
        .map(key -> new Position(key.getInt(1), key.get(5), key.getLong(6)));
  }
}
