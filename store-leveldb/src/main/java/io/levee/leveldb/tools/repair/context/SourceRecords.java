package io.levee.leveldb.tools.repair.context;

import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Seal;
import io.levee.store.StoreException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/** Decodes the records of a damaged store, and knows in which key ranges writes may be lost. */
public final class SourceRecords {

  /** Receives an intact record, decoded and as it is stored. */
  public interface Visitor<T> {
    void visit(byte[] key, T record, byte[] stored);
  }

  private final Engine engine;
  private final NavigableMap<byte[], byte[]> uncertain = new TreeMap<>(Arrays::compareUnsigned);

  public SourceRecords(Engine engine, List<KeyRange> uncertainRanges) {
    this.engine = engine;
    uncertainRanges.stream()
        .filter(range -> !Arrays.equals(range.first(), range.end()))
        .sorted(Comparator.comparing(KeyRange::first, Arrays::compareUnsigned))
        .forEach(this::addUncertain);
  }

  private void addUncertain(KeyRange range) {
    Map.Entry<byte[], byte[]> last = uncertain.lastEntry();
    if (last == null || Arrays.compareUnsigned(last.getValue(), range.first()) < 0) {
      uncertain.put(range.first(), range.end());
    } else if (Arrays.compareUnsigned(last.getValue(), range.end()) < 0) {
      uncertain.put(last.getKey(), range.end());
    }
  }

  /** Whether the record under {@code key} may be missing, outdated, or one that was deleted. */
  public boolean isUncertain(byte[] key) {
    Map.Entry<byte[], byte[]> range = uncertain.floorEntry(key);
    return range != null && Arrays.compareUnsigned(key, range.getValue()) < 0;
  }

  /** Whether any key in {@code keys} is uncertain. */
  public boolean isUncertain(KeyRange keys) {
    Map.Entry<byte[], byte[]> range = uncertain.lowerEntry(keys.end());
    return range != null && Arrays.compareUnsigned(keys.first(), range.getValue()) < 0;
  }

  /** Whether {@code key} is there, with a readable value or not. */
  public boolean contains(byte[] key) {
    return engine.get(key).isPresent();
  }

  /** The record under {@code key}; empty if it is missing or damaged. */
  public <T> Optional<T> find(byte[] key, BiFunction<byte[], byte[], T> decoder) {
    return engine.get(key).flatMap(stored -> decode(key, stored, decoder));
  }

  /** Visits the intact records of a range, and returns how many are damaged. */
  public <T> long scan(KeyRange range, BiFunction<byte[], byte[], T> decoder, Visitor<T> intact) {
    return scan(range, decoder, intact, key -> {});
  }

  /** As above, and passes the keys of damaged records to {@code damaged}. */
  public <T> long scan(
      KeyRange range,
      BiFunction<byte[], byte[], T> decoder,
      Visitor<T> intact,
      Consumer<byte[]> damaged) {
    long[] count = {0};
    engine.scan(
        range,
        (key, stored) -> {
          if (KeyShapes.isWellFormed(key)) {
            Optional<T> record = decode(key, stored, decoder);
            if (record.isPresent()) {
              intact.visit(key, record.get(), stored);
            } else {
              count[0]++;
              damaged.accept(key);
            }
          }
          return true;
        });
    return count[0];
  }

  /** Visits the intact records of a range for as long as {@code visitor} returns true. */
  public <T> void scanWhile(
      KeyRange range, BiFunction<byte[], byte[], T> decoder, BiPredicate<byte[], T> visitor) {
    engine.scan(
        range,
        (key, stored) ->
            !KeyShapes.isWellFormed(key)
                || decode(key, stored, decoder)
                    .map(record -> visitor.test(key, record))
                    .orElse(true));
  }

  /** Up to {@code limit} intact records from the start of a range, each mapped by the decoder. */
  public <T> List<T> first(KeyRange range, int limit, BiFunction<byte[], byte[], T> decoder) {
    List<T> found = new ArrayList<>();
    scanWhile(range, decoder, (key, record) -> found.add(record) && found.size() < limit);
    return found;
  }

  /** The first key of a range, whatever its value. */
  public Optional<byte[]> firstKey(KeyRange range) {
    List<byte[]> found = new ArrayList<>(1);
    engine.scan(range, (key, stored) -> !(KeyShapes.isWellFormed(key) && found.add(key)));
    return found.stream().findFirst();
  }

  /** The first key of a range whose seal holds. */
  public Optional<byte[]> firstIntactKey(KeyRange range) {
    List<byte[]> found = new ArrayList<>(1);
    scanWhile(range, Seal::isIntact, (key, intact) -> !(intact && found.add(key)));
    return found.stream().findFirst();
  }

  /** The ids that have keys in a family, found with one seek each. */
  public SortedSet<Integer> owners(KeyFamily family) {
    SortedSet<Integer> ids = new TreeSet<>();
    byte[] end = KeyShapes.ownedBy(family, Integer.MAX_VALUE).end();
    byte[] from = KeyShapes.ownedBy(family, 1).first();
    Optional<byte[]> key = firstKey(KeyRange.closedOpen(from, end));
    while (key.isPresent()) {
      int id = Keys.idOf(key.get());
      ids.add(id);
      key = firstKey(KeyRange.closedOpen(KeyShapes.ownedBy(family, id).end(), end));
    }
    return ids;
  }

  /** How many intact records belong to no known family. */
  public long countUnknown() {
    long[] count = {0};
    for (int tag = 0; tag < 0xFF; tag++) {
      byte[] prefix = {(byte) tag};
      if (KeyFamily.of(prefix).isEmpty()) {
        engine.scan(
            KeyRange.prefix(prefix),
            (key, stored) -> {
              count[0] += Seal.isIntact(key, stored) ? 1 : 0;
              return true;
            });
      }
    }
    return count[0];
  }

  private static <T> Optional<T> decode(
      byte[] key, byte[] stored, BiFunction<byte[], byte[], T> decoder) {
    if (stored.length == 0) {
      return Optional.empty(); // an unreadable value; a lost segment leaves too many to throw for
    }
    try {
      return Optional.of(decoder.apply(key, stored));
    } catch (StoreException e) {
      if (e.code() != StoreException.Code.CORRUPT) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
