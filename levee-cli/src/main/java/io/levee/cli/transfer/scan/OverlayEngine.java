package io.levee.cli.transfer.scan;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Keeps writes in memory on top of a read-only engine, so that the store's own code can complete XA
 * branches without changing a file. Scans must not run during a write.
 */
final class OverlayEngine implements Engine {

  private final Engine base;

  /** An empty value is a deleted key. */
  private final NavigableMap<byte[], Optional<byte[]>> written =
      new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

  OverlayEngine(Engine base) {
    this.base = base;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return written.containsKey(key) ? written.get(key).map(byte[]::clone) : base.get(key);
  }

  @Override
  public boolean scan(KeyRange range, ScanVisitor visitor) {
    Merge merge = new Merge(written.subMap(range.first(), range.end()), visitor);
    return base.scan(
            range,
            (key, value) ->
                merge.visitThrough(key) && (written.containsKey(key) || visitor.visit(key, value)))
        && merge.visitThrough(range.end());
  }

  /** Interleaves the written entries with those of the base. */
  private static final class Merge {
    private final Iterator<Map.Entry<byte[], Optional<byte[]>>> entries;
    private final ScanVisitor visitor;
    private Map.Entry<byte[], Optional<byte[]>> next;

    Merge(Map<byte[], Optional<byte[]>> written, ScanVisitor visitor) {
      this.entries = written.entrySet().iterator();
      this.visitor = visitor;
      advance();
    }

    private void advance() {
      next = entries.hasNext() ? entries.next() : null;
    }

    boolean visitThrough(byte[] key) {
      for (; next != null && Arrays.compareUnsigned(next.getKey(), key) <= 0; advance()) {
        Optional<byte[]> value = next.getValue();
        if (value.isPresent() && !visitor.visit(next.getKey().clone(), value.get().clone())) {
          return false;
        }
      }
      return true;
    }
  }

  @Override
  public void write(Batch batch, Durability durability) {
    for (Batch.Cursor each = batch.cursor(); each.next(); ) {
      written.put(each.key(), each.isPut() ? Optional.of(each.value()) : Optional.empty());
    }
  }

  /** Does nothing: there is no space to reclaim. */
  @Override
  public void compact(KeyRange range) {}

  @Override
  public long approximateSizeBytes(KeyRange range) {
    return base.approximateSizeBytes(range);
  }

  @Override
  public long diskBytes() {
    return base.diskBytes();
  }

  /** Writes take no disk space, so a full or read-only disk must not refuse them. */
  @Override
  public long usableDiskBytes() {
    return Long.MAX_VALUE / 2;
  }

  /** Does nothing: a second store opens on the overlay, and the caller owns the base. */
  @Override
  public void close() {}
}
