package io.levee.ratis.node;

import io.levee.engine.Batch;
import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The local store as it will be after the batches in flight. A batch stays here until it is
 * confirmed, so the result is the same whether or not the store has applied it yet. Thread-safe.
 */
final class UnconfirmedBatches {

  /** A copy of one batch. Most are never read, so it is indexed at the first read. */
  static final class Copy {
    private final Batch batch;
    private NavigableMap<byte[], Optional<ByteBuffer>> changes;

    private Copy(Batch original) {
      batch = Batch.fromParts(List.of(original.view()), 0);
    }

    private synchronized NavigableMap<byte[], Optional<ByteBuffer>> changes() {
      if (changes == null) {
        NavigableMap<byte[], Optional<ByteBuffer>> index = new TreeMap<>(Arrays::compareUnsigned);
        for (Batch.Cursor cursor = batch.cursor(); cursor.next(); ) {
          index.put(
              cursor.key(), cursor.isPut() ? Optional.of(cursor.valueView()) : Optional.empty());
        }
        changes = index;
      }
      return changes;
    }
  }

  private final Engine local;
  private volatile List<Copy> batches = List.of(); // oldest first

  UnconfirmedBatches(Engine local) {
    this.local = local;
  }

  synchronized Copy add(Batch batch) {
    Copy copy = new Copy(batch);
    List<Copy> more = new ArrayList<>(batches);
    more.add(copy);
    batches = more;
    return copy;
  }

  /** Also drops the earlier batches, which would hide the applied changes of this one. */
  synchronized void dropThrough(Copy applied) {
    batches = List.copyOf(batches.subList(batches.indexOf(applied) + 1, batches.size()));
  }

  synchronized void dropAll() {
    batches = List.of();
  }

  Optional<byte[]> get(byte[] key) {
    List<Copy> current = batches;
    for (int i = current.size() - 1; i >= 0; i--) {
      Optional<ByteBuffer> change = current.get(i).changes().get(key);
      if (change != null) {
        return change.map(UnconfirmedBatches::toArray);
      }
    }
    return local.get(key);
  }

  boolean scan(KeyRange range, ScanVisitor visitor) {
    NavigableMap<byte[], Optional<ByteBuffer>> changes = new TreeMap<>(Arrays::compareUnsigned);
    for (Copy batch : batches) {
      changes.putAll(batch.changes().subMap(range.first(), range.end()));
    }
    return local.scan(
            range,
            (key, value) -> {
              boolean replaced = changes.containsKey(key);
              return drain(changes.headMap(key, true), visitor)
                  && (replaced || visitor.visit(key, value));
            })
        && drain(changes, visitor);
  }

  /** Visits and removes the changes. Returns false if the visitor ended the scan. */
  private static boolean drain(
      NavigableMap<byte[], Optional<ByteBuffer>> changes, ScanVisitor visitor) {
    while (!changes.isEmpty()) {
      Map.Entry<byte[], Optional<ByteBuffer>> change = changes.pollFirstEntry();
      Optional<ByteBuffer> value = change.getValue();
      if (value.isPresent() && !visitor.visit(change.getKey().clone(), toArray(value.get()))) {
        return false;
      }
    }
    return true;
  }

  private static byte[] toArray(ByteBuffer value) {
    byte[] bytes = new byte[value.remaining()];
    value.get(value.position(), bytes);
    return bytes;
  }
}
