package io.levee.leveldb.commit;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.RoundTrips;
import io.levee.engine.WritePipeline;
import io.levee.engine.WritePipeline.PendingWrite;
import io.levee.leveldb.change.Image;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Marker;
import io.levee.leveldb.plan.draft.PendingView;
import io.levee.leveldb.topic.plan.TopicTrimmer;
import io.levee.leveldb.visible.Visible;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes a planned group as one batch and decides whether it is synced. No other class calls {@link
 * Engine#write}. Called under the writer lock; {@link #writes} may be read by any thread.
 */
final class BatchWriter {

  private static final PendingWrite CONFIRMED = () -> {};

  private final Engine engine;
  private final Optional<WritePipeline> pipeline;
  private final boolean remote;
  private final Image image;
  private final PendingView pending;
  private final FlushPolicy flushing;
  private final BatchStamps stamps;
  private final DueMessages due;
  private final Batch batch = new Batch();
  private boolean buffered = true; // the previous owner may have left unsynced writes
  private final AtomicLong writes = new AtomicLong();

  BatchWriter(
      Engine engine,
      Image image,
      PendingView pending,
      FlushPolicy flushing,
      BatchStamps stamps,
      DueMessages due) {
    this.due = due;
    this.stamps = stamps;
    this.engine = engine;
    this.image = image;
    this.pending = pending;
    this.flushing = flushing;
    this.pipeline = engine.pipeline();
    this.remote = engine.service(RoundTrips.class).isPresent();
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

  static void writeHead(Engine engine, HeadRecord head) {
    byte[] key = Keys.store(HeadRecord.NAME);
    Batch batch = new Batch();
    batch.put(key, head.toBytes(key));
    engine.write(batch, Durability.SYNC);
  }

  long writes() {
    return writes.get();
  }

  /** Whether the group asks for a sync, or the flush policy does. */
  boolean wantsSync(List<PlannedCommit> planned) {
    boolean sync = flushing.isDueWith(planned.size(), System.nanoTime());
    for (PlannedCommit each : planned) {
      sync |= each.commit().isSync();
    }
    return sync;
  }

  /** Whether such a write waits for a sync, on this machine or on others. */
  boolean waits(boolean sync) {
    return sync || remote;
  }

  /**
   * Writes what is pending. May turn entries of {@code planned} into refusals on a full disk.
   *
   * @param pipelined whether to leave the sync to the result's {@link CommitGroup.Written#write}
   */
  CommitGroup.Written write(List<PlannedCommit> planned, boolean sync, boolean pipelined) {
    if (pending.isEmpty() && !image.isTouched()) {
      return writeNothing(planned, sync, pipelined);
    }
    TopicTrimmer.run(image, pending);
    Image.Touched touched = image.writeTouched(pending);
    WrittenKeys keys = new WrittenKeys();
    stamps.stamp(batch, image.head().commitNumber());
    pending.drainTo(batch, keys::add);
    long begin = System.nanoTime();
    PendingWrite write = writeBatch(sync, pipelined);
    batch.clear(); // now, so that an idle store keeps no large buffer
    keys.forEach(image.outlines()::written);
    image.outlines().endBatch();
    keys.forEach(due::written);
    flushing.wrote(planned.size(), sync, begin);
    writes.incrementAndGet();
    return written(
        planned, touched, keys, write, waits(sync) ? OptionalLong.of(begin) : OptionalLong.empty());
  }

  /**
   * A result can depend on an unsynced write, such as a buffered acknowledgement, so a group that
   * changes nothing may still need a sync. On a full disk, the commits that need it are rejected.
   */
  private CommitGroup.Written writeNothing(
      List<PlannedCommit> planned, boolean sync, boolean pipelined) {
    PendingWrite write = CONFIRMED;
    try {
      write = sync ? syncBuffered(pipelined) : CONFIRMED;
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.DISK_FULL) {
        throw e;
      }
      planned.replaceAll(each ->
          each.refusal() == null && each.commit().isSync()
              ? new PlannedCommit(each.commit(), List.of(), EngineErrors.of(e))
              : each);
    }
    return written(planned, Image.Touched.NOTHING, new WrittenKeys(), write, OptionalLong.empty());
  }

  private CommitGroup.Written written(
      List<PlannedCommit> planned,
      Image.Touched touched,
      WrittenKeys keys,
      PendingWrite write,
      OptionalLong syncBegunNanos) {
    long commitNumber = image.head().commitNumber();
    return new CommitGroup.Written(
        planned, Visible.Update.of(touched), keys, commitNumber, !buffered, write, syncBegunNanos);
  }

  /** Syncs the buffered writes, if there are any. */
  void syncBuffered() {
    syncBuffered(false).confirm();
  }

  private PendingWrite syncBuffered(boolean pipelined) {
    stamps.restamp(batch);
    if (!buffered && batch.isEmpty()) {
      return CONFIRMED;
    }
    try {
      PendingWrite write = writeBatch(true, pipelined);
      flushing.wrote(0, true, System.nanoTime());
      return write;
    } finally {
      batch.clear();
    }
  }

  private PendingWrite writeBatch(boolean sync, boolean pipelined) {
    Durability durability = sync ? Durability.SYNC : Durability.BUFFERED;
    PendingWrite write = CONFIRMED;
    if (pipelined) {
      write = pipeline.orElseThrow().begin(batch, durability);
    } else {
      engine.write(batch, durability);
    }
    buffered = !sync;
    return write;
  }
}
