package io.levee.leveldb.engine;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.engine.ReadViews.View;
import io.levee.leveldb.engine.index.IndexReader;
import io.levee.leveldb.engine.log.DamagedSegmentException;
import io.levee.leveldb.engine.log.SegmentFiles;
import io.levee.leveldb.engine.log.ValueReader;
import io.levee.leveldb.engine.migration.Format1Values;
import io.levee.leveldb.engine.session.SessionSource;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

/** The read path: merges the overlays with the index and follows pointers into the log. */
final class MergedReads {

  private final StoreLocation location;
  private final ReadViews views;
  private final IndexReader index;
  private final SegmentFiles segments;
  private final boolean unconfirmed;

  MergedReads(StoreLocation location, ReadViews views, IndexReader index, SegmentFiles segments) {
    this(location, views, index, segments, false);
  }

  private MergedReads(
      StoreLocation location,
      ReadViews views,
      IndexReader index,
      SegmentFiles segments,
      boolean unconfirmed) {
    this.unconfirmed = unconfirmed;
    this.location = location;
    this.views = views;
    this.index = index;
    this.segments = segments;
  }

  /** Reads that also see the batches whose sync is still running. */
  MergedReads withUnconfirmed() {
    return new MergedReads(location, views, index, segments, true);
  }

  Optional<byte[]> get(byte[] key) {
    try (View view = views.enter()) {
      Overlay.Version version = view.active().get(key, unconfirmed);
      if (version == null) {
        version = view.frozen().get(key);
      }
      byte[] stored = version != null ? copy(version.stored()) : index.get(key);
      return stored == null || Checkpoint.isReserved(key)
          ? Optional.empty()
          : Optional.of(value(key, stored, null));
    }
  }

  /** The value as of the last checkpoint. The caller must keep checkpoints out meanwhile. */
  Optional<byte[]> getIndexed(byte[] key) {
    return Optional.ofNullable(index.get(key)).map(stored -> value(key, stored, null));
  }

  boolean scan(KeyRange range, ScanVisitor visitor) {
    while (true) {
      try (View view = views.enter();
          IndexReader.Cursor indexed = index.cursor(range)) {
        Overlay.Cursor active = view.active().cursor(range, unconfirmed);
        // After a freeze, the index snapshot could contain writes that this view does not know.
        if (views.isCurrent(view)) {
          indexed.seek(range.first());
          return merge(active, view.frozen().cursor(range), indexed, null, visitor);
        }
      }
    }
  }

  /** Takes a snapshot for several scans. */
  SessionSource.View snapshot() {
    while (true) {
      View view = views.enter();
      IndexReader.Cursor indexed = null;
      SessionSource.View snapshot = null;
      try {
        indexed = index.cursor(EngineOptions.ALL_KEYS);
        int batch = view.active().visibleBatch();
        if (views.isCurrent(view)) { // as in scan()
          snapshot = new Snapshot(view, batch, indexed);
          return snapshot;
        }
      } finally {
        if (snapshot == null) {
          release(view, indexed);
        }
      }
    }
  }

  private static void release(View view, IndexReader.Cursor indexed) {
    try (view) {
      if (indexed != null) {
        indexed.close();
      }
    }
  }

  private final class Snapshot implements SessionSource.View {
    private final View view;
    private final int batch;
    private final int frozenBatch;
    private final IndexReader.Cursor indexed;

    Snapshot(View view, int batch, IndexReader.Cursor indexed) {
      this.view = view;
      this.batch = batch;
      this.frozenBatch = view.frozen().visibleBatch();
      this.indexed = indexed;
    }

    @Override
    public boolean scan(KeyRange range, ScanVisitor visitor) {
      indexed.seek(range.first());
      Overlay.Cursor active = view.active().cursorAt(range, batch);
      Overlay.Cursor frozen = view.frozen().cursorAt(range, frozenBatch);
      return merge(active, frozen, indexed, range.end(), visitor);
    }

    @Override
    public void close() {
      release(view, indexed);
    }
  }

  /**
   * Steps only after the visitor asks for more: a step may cross many deleted index keys.
   *
   * @param end null if the cursors end by themselves
   */
  private boolean merge(
      Overlay.Cursor active,
      Overlay.Cursor frozen,
      IndexReader.Cursor indexed,
      byte[] end,
      ScanVisitor visitor) {
    ValueReader values = segments.newReader();
    while (true) {
      byte[] key = lowest(active.key(), lowest(frozen.key(), indexed.key()));
      if (key == null || (end != null && Arrays.compareUnsigned(key, end) >= 0)) {
        return true;
      }
      boolean inActive = Arrays.equals(key, active.key());
      boolean inFrozen = Arrays.equals(key, frozen.key());
      boolean inIndex = Arrays.equals(key, indexed.key());
      byte[] stored =
          inActive ? copy(active.stored()) : inFrozen ? copy(frozen.stored()) : indexed.value();
      if (stored != null
          && !Checkpoint.isReserved(key)
          && !ReplicaKey.is(key)
          && !visit(key, stored, values, visitor)) {
        return false;
      }
      if (inActive) {
        active.next();
      }
      if (inFrozen) {
        frozen.next();
      }
      if (inIndex) {
        indexed.next();
      }
    }
  }

  private boolean visit(byte[] key, byte[] stored, ValueReader values, ScanVisitor visitor) {
    byte[] value;
    try {
      value = value(key, stored, values);
    } catch (EngineException e) {
      return visitor.unreadable(e.key().orElseThrow(() -> e), e);
    }
    return visitor.visit(key.clone(), value);
  }

  private static byte[] lowest(byte[] one, byte[] other) {
    return one == null || (other != null && Arrays.compareUnsigned(other, one) < 0) ? other : one;
  }

  private static byte[] copy(byte[] stored) {
    return stored == null ? null : stored.clone();
  }

  /** With a null {@code values}, a reader is created only if it is needed. */
  private byte[] value(byte[] key, byte[] stored, ValueReader values) {
    try {
      if (StoredValues.isPointer(stored)) {
        ValueReader reader = values != null ? values : segments.newReader();
        return reader.read(key, StoredValues.pointer(stored));
      }
      return Format1Values.isPlace(stored)
          ? Format1Values.read(location.fencedPath(), stored)
          : StoredValues.value(stored);
    } catch (DamagedSegmentException | Format1Values.Damaged e) {
      String message = "a value cannot be read: " + location.plain(e);
      throw location.explain(EngineException.unreadableValue(key, message, e));
    } catch (IOException e) {
      throw location.failure(Code.FAILED, "a value cannot be read, open the store again: ", e);
    }
  }
}
