package io.levee.leveldb.plan.draft;

import io.levee.engine.Batch;
import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.change.WriteSet;
import io.levee.leveldb.key.PendingValue;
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
  private Map<Bytes, PendingValue> written = new LinkedHashMap<>();

  /** A view of {@code engine} with nothing pending. */
  public PendingView(Engine engine) {
    this.engine = engine;
  }

  /** The sealed value of {@code key} as the batch will leave it. */
  public Optional<byte[]> get(byte[] key) {
    PendingValue pending = written.get(Bytes.wrap(key));
    return pending != null ? pending.read() : engine.get(key);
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
  void absorb(Map<Bytes, PendingValue> writes) {
    if (written.isEmpty()) {
      written = writes;
    } else {
      written.putAll(writes);
    }
  }

  @Override
  public void put(byte[] key, PendingValue value) {
    written.put(Bytes.wrap(key), value);
  }

  @Override
  public void delete(byte[] key) {
    written.put(Bytes.wrap(key), PendingValue.DELETED);
  }

  /** Whether there is nothing to write. */
  public boolean isEmpty() {
    return written.isEmpty();
  }

  /** Moves everything that is pending into {@code batch}, each key once. */
  public void drainTo(Batch batch, KeyObserver observer) {
    long size = 0;
    for (Map.Entry<Bytes, PendingValue> entry : written.entrySet()) {
      size += entry.getValue().bufferBytes(entry.getKey().size());
    }
    batch.reserve(Math.toIntExact(size));
    Iterator<Map.Entry<Bytes, PendingValue>> entries = written.entrySet().iterator();
    while (entries.hasNext()) {
      Map.Entry<Bytes, PendingValue> entry = entries.next();
      byte[] key = entry.getKey().toArray();
      entry.getValue().addTo(batch, key);
      observer.written(key, entry.getValue().isDeleted());
      entries.remove(); // so a large transaction is not in memory twice
    }
    written = new LinkedHashMap<>(); // clearing a map that was once large stays slow
  }
}
