package io.levee.leveldb.plan.draft;

import io.levee.engine.Batch;
import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.change.WriteSet;
import io.levee.store.Bytes;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Point reads that include the pending batch, so that a transaction sees the unwritten changes of
 * earlier ones in its group. Without it, two acknowledgements of one message in the same group
 * would both count.
 */
public final class PendingView implements WriteSet {

  /** Receives every key that is moved into a batch. */
  @FunctionalInterface
  public interface KeyObserver {
    /** One key, and whether it is deleted. */
    void written(byte[] key, boolean deleted);
  }

  private final Engine engine;
  private Map<Bytes, Optional<byte[]>> written = new LinkedHashMap<>();

  /** A view of {@code engine} with nothing pending. */
  public PendingView(Engine engine) {
    this.engine = engine;
  }

  /** The sealed value of {@code key} as the batch will leave it. */
  public Optional<byte[]> get(byte[] key) {
    Optional<byte[]> pending = written.get(Bytes.wrap(key));
    return pending != null ? pending : engine.get(key);
  }

  /** Whether any key of {@code range} is stored. Ignores the pending batch. */
  public boolean anyStored(KeyRange range) {
    return !engine.scan(range, (key, value) -> false);
  }

  /** Scans the stored keys. Ignores the pending batch. */
  public boolean scanStored(KeyRange range, ScanVisitor visitor) {
    return engine.scan(range, visitor);
  }

  /** Whether the batch puts or deletes {@code key}. */
  public boolean isChanged(byte[] key) {
    return written.containsKey(Bytes.wrap(key));
  }

  /** Searches the stored messages of a log topic. Ignores the pending batch. */
  public PackSearch packsOf(int topicId) {
    return new PackSearch(engine, topicId);
  }

  /** Takes over what one transaction writes. The caller must not use the map again. */
  public void absorb(Map<Bytes, Optional<byte[]>> writes) {
    if (written.isEmpty()) {
      written = writes;
    } else {
      written.putAll(writes);
    }
  }

  @Override
  public void put(byte[] key, byte[] sealed) {
    written.put(Bytes.wrap(key), Optional.of(sealed));
  }

  @Override
  public void delete(byte[] key) {
    written.put(Bytes.wrap(key), Optional.empty());
  }

  /** Whether there is nothing to write. */
  public boolean isEmpty() {
    return written.isEmpty();
  }

  /** Moves everything that is pending into {@code batch}, each key once. */
  public void drainTo(Batch batch, KeyObserver observer) {
    long size = 0;
    for (Map.Entry<Bytes, Optional<byte[]>> entry : written.entrySet()) {
      int keyLength = entry.getKey().size();
      Optional<byte[]> value = entry.getValue();
      size +=
          value.isPresent()
              ? Batch.bufferBytes(keyLength, value.get().length)
              : Batch.deleteBytes(keyLength);
    }
    batch.reserve(Math.toIntExact(size));
    Iterator<Map.Entry<Bytes, Optional<byte[]>>> entries = written.entrySet().iterator();
    while (entries.hasNext()) {
      Map.Entry<Bytes, Optional<byte[]>> entry = entries.next();
      byte[] key = entry.getKey().toArray();
      entry
          .getValue()
          .ifPresentOrElse(bytes -> batch.putShared(key, bytes), () -> batch.delete(key));
      observer.written(key, entry.getValue().isEmpty());
      entries.remove(); // so a large transaction is not in memory twice
    }
    written = new LinkedHashMap<>(); // clearing a map that was once large stays slow
  }
}
