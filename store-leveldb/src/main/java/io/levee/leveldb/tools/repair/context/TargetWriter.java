package io.levee.leveldb.tools.repair.context;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.key.Marker;
import io.levee.store.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Writes the records of the new store in large batches. Reads see only what was flushed. */
public final class TargetWriter {

  private static final int BATCH_BYTES = 1 << 20;

  private final Engine engine;
  private final Batch batch = new Batch();
  private final Set<Bytes> claimed = new HashSet<>();

  public TargetWriter(Engine engine) {
    this.engine = engine;
  }

  public void put(byte[] key, byte[] stored) {
    batch.put(key, stored);
    flushIfFull();
  }

  /** Puts the value that {@code encoder}, a record's {@code toBytes}, gives for the key. */
  public void put(byte[] key, UnaryOperator<byte[]> encoder) {
    put(key, encoder.apply(key));
  }

  /** Puts a fence or an index entry without a value. */
  public void mark(byte[] key) {
    put(key, Marker.toBytes(key));
  }

  /**
   * Puts a record unless the key was flushed or put by this method before. Returns whether it did.
   */
  public boolean putIfAbsent(byte[] key, UnaryOperator<byte[]> encoder) {
    boolean absent = !contains(key) && claimed.add(Bytes.wrap(key));
    if (absent) {
      put(key, encoder);
    }
    return absent;
  }

  public void delete(byte[] key) {
    batch.delete(key);
    flushIfFull();
  }

  public boolean contains(byte[] key) {
    return engine.get(key).isPresent();
  }

  public <T> Optional<T> find(byte[] key, BiFunction<byte[], byte[], T> decoder) {
    return engine.get(key).map(stored -> decoder.apply(key, stored));
  }

  /** Visits the keys of a range. The visitor must not write. */
  public void forEachKey(KeyRange range, Consumer<byte[]> visitor) {
    forEach(range, (key, stored) -> visitor.accept(key));
  }

  /** Visits the records of a range. The visitor must not write. */
  void forEach(KeyRange range, BiConsumer<byte[], byte[]> visitor) {
    engine.scan(
        range,
        (key, stored) -> {
          visitor.accept(key, stored);
          return true;
        });
  }

  public <T> Optional<T> first(KeyRange range, BiFunction<byte[], byte[], T> decoder) {
    List<T> found = new ArrayList<>(1);
    engine.scan(range, (key, stored) -> !found.add(decoder.apply(key, stored)));
    return found.stream().findFirst();
  }

  /** Deletes a range, and compacts it so that no tombstones remain. */
  void erase(KeyRange range) {
    flush();
    byte[][] from = {range.first()};
    boolean done = false;
    while (!done) {
      done =
          engine.scan(
              KeyRange.closedOpen(from[0], range.end()),
              (key, stored) -> {
                batch.delete(key);
                from[0] = key;
                return batch.sizeBytes() < BATCH_BYTES;
              });
      flush();
    }
    engine.compact(range);
  }

  public void flush() {
    write(Durability.BUFFERED);
  }

  public void sync() {
    write(Durability.SYNC);
  }

  private void flushIfFull() {
    if (batch.sizeBytes() >= BATCH_BYTES) {
      flush();
    }
  }

  private void write(Durability durability) {
    engine.write(batch, durability);
    batch.clear();
    claimed.clear();
  }
}
