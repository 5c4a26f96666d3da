package io.levee.leveldb.commit;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Marker;
import io.levee.leveldb.plan.PendingView;
import io.levee.leveldb.plan.Trimming;
import io.levee.store.CommitDurability;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes a planned group as one batch and decides whether it is synced. No other class calls {@link
 * Engine#write}. Called under the committer's lock; the two counters may be read by any thread.
 */
final class BatchWriter {

  private final Engine engine;
  private final Image image;
  private final PendingView pending;
  private final FlushPolicy flushing;
  private final WrittenKeys writtenKeys;
  private final Batch batch = new Batch();
  private boolean buffered = true; // the previous owner may have left unsynced writes
  private volatile long commitNumber;
  private final AtomicLong writes = new AtomicLong();

  BatchWriter(
      Engine engine,
      Image image,
      PendingView pending,
      FlushPolicy flushing,
      WrittenKeys writtenKeys) {
    this.engine = engine;
    this.image = image;
    this.pending = pending;
    this.flushing = flushing;
    this.writtenKeys = writtenKeys;
    this.commitNumber = image.head().commitNumber();
  }

  /** Writes the first batch of a new store. */
  static void writeFirst(Engine engine, FormatRecord format) {
    Batch first = new Batch();
    byte[] formatKey = Keys.store(FormatRecord.NAME);
    first.put(formatKey, format.toBytes(formatKey));
    byte[] headKey = Keys.store(HeadRecord.NAME);
    first.put(headKey, HeadRecord.FIRST.toBytes(headKey));
    List<byte[]> fences = new ArrayList<>(List.of(Keys.entriesFence(), Keys.expiryFence()));
    fences.addAll(Keys.branchFences());
    fences.forEach(fence -> first.put(fence, Marker.toBytes(fence)));
    engine.write(first, Durability.SYNC);
  }

  long commitNumber() {
    return commitNumber;
  }

  long writes() {
    return writes.get();
  }

  /** Whether everything written so far has been synced. */
  boolean isDurable() {
    return !buffered;
  }

  /** Writes what is pending. May turn entries of {@code planned} into refusals on a full disk. */
  Image.Touched write(List<PlannedCommit> planned) {
    long now = System.nanoTime();
    boolean sync = flushing.isDueWith(planned.size(), now);
    for (PlannedCommit each : planned) {
      sync |= each.commit().durability() == CommitDurability.SYNC;
    }
    if (pending.isEmpty() && !image.isTouched()) {
      syncOrRefuse(planned, sync);
      return Image.Touched.NOTHING;
    }
    Trimming.run(image, pending);
    Image.Touched touched = image.writeTouched(pending);
    pending.drainTo(batch, writtenKeys::add);
    engine.write(batch, sync ? Durability.SYNC : Durability.BUFFERED);
    batch.clear(); // now, so that an idle store keeps no large buffer
    writtenKeys.forEach(image.outlines()::written);
    image.outlines().endBatch();
    buffered = !sync;
    flushing.wrote(planned.size(), sync, now);
    commitNumber = image.head().commitNumber();
    writes.incrementAndGet();
    return touched;
  }

  /** On a full disk nothing is lost that was not written: who asked for a sync is refused it. */
  private void syncOrRefuse(List<PlannedCommit> planned, boolean sync) {
    try {
      syncWhatIsBuffered(sync);
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.DISK_FULL) {
        throw e;
      }
      planned.replaceAll(
          each ->
              each.refusal() == null && each.commit().durability() == CommitDurability.SYNC
                  ? new PlannedCommit(each.commit(), List.of(), Errors.of(e))
                  : each);
    }
  }

  /**
   * Nothing was changed, but an answer that has to survive a power cut may rest on writes that do
   * not yet: that a message is absent, on a buffered acknowledgement.
   */
  void syncWhatIsBuffered(boolean sync) {
    if (sync && buffered) {
      engine.write(new Batch(), Durability.SYNC);
      buffered = false;
      flushing.wrote(0, true, System.nanoTime());
    }
  }
}
