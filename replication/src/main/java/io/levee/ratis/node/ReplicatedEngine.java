package io.levee.ratis.node;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;
import io.levee.engine.RawEngine;
import io.levee.engine.RoundTrips;
import io.levee.engine.ScanVisitor;
import io.levee.engine.ValueStaging;
import io.levee.engine.WritePipeline;
import io.levee.ratis.log.Command;
import io.levee.ratis.log.StagedValues;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The engine of the leader's store. A write goes through the Raft log, and a read goes to the local
 * engine, which has only committed batches.
 *
 * <p>A batch is planned on top of those in flight, so it must not commit unless they do. Raft
 * ensures that for the entries that one term has appended, and a batch is void in any other term.
 * But Ratis can refuse an entry and accept the next, as when a transfer of leadership fails. So
 * nothing is submitted after a refusal.
 */
final class ReplicatedEngine implements RawEngine {

  /**
   * A follower syncs each request on its own, one after another. So one batch can travel while
   * another is synced, and a third would only queue. {@link StartCheck} relies on this limit, also
   * in the entries of another release.
   */
  static final int MAX_IN_FLIGHT = 2;

  private final Engine local;
  private final TermLease lease;
  private final LongSupplier followersUsableBytes;
  private final StagedValues staged;
  private final Pipeline pipeline;
  private volatile long diskBytes;
  private volatile long usableDiskBytes;

  ReplicatedEngine(
      Engine local, TermLease lease, LongSupplier followersUsableBytes, IntSupplier format) {
    this.local = local;
    this.lease = lease;
    this.followersUsableBytes = followersUsableBytes;
    this.staged = new StagedValues(format);
    this.pipeline = new Pipeline();
    this.diskBytes = local.diskBytes();
    this.usableDiskBytes = local.usableDiskBytes();
  }

  /** Every write is synced on a majority, so an empty one has nothing left to sync. */
  @Override
  public void write(Batch batch, Durability durability) {
    pipeline.drain();
    if (batch.isEmpty()) {
      lease.requireValid();
      return;
    }
    ByteBuffer bytes = staged.encode(batch);
    for (int offset = 0; offset < bytes.remaining(); ) {
      Command.Part part = Command.Part.of(lease.term(), bytes, offset);
      lease.commit(part);
      offset = part.end();
    }
  }

  @Override
  public Optional<WritePipeline> pipeline() {
    return Optional.of(pipeline);
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return read(() -> local.get(key));
  }

  @Override
  public boolean scan(KeyRange range, ScanVisitor visitor) {
    return read(() -> local.scan(range, visitor));
  }

  /** The lease ends before another leader's batch is applied, so a valid one proves the result. */
  private <T> T read(Supplier<T> call) {
    lease.requireValid();
    try {
      return call.get();
    } finally {
      lease.requireValid();
    }
  }

  /** A compaction is optional, so a deposed leader leaves it out. */
  @Override
  public void compact(KeyRange range) {
    try {
      lease.commit(new Command.Compact(lease.term(), range));
      local.compact(range);
    } catch (EngineException e) {
      if (lease.isValid()) {
        throw e;
      }
    }
  }

  @Override
  public void reclaimSpace() {
    try {
      local.reclaimSpace();
    } catch (EngineException e) {
      if (lease.isValid()) {
        throw e;
      }
    }
  }

  @Override
  public void checkpointTo(Path directory) {
    lease.commit(new Command.Probe(lease.term())); // a deposed leader may not know it yet
    local.checkpointTo(directory);
  }

  // The local engine may close when the lease has ended, but the store still asks as it closes.

  @Override
  public long approximateSizeBytes(KeyRange range) {
    return current(() -> local.approximateSizeBytes(range), 0);
  }

  @Override
  public long diskBytes() {
    diskBytes = current(local::diskBytes, diskBytes);
    return diskBytes;
  }

  @Override
  public long usableDiskBytes() {
    usableDiskBytes = current(local::usableDiskBytes, usableDiskBytes);
    return Math.min(usableDiskBytes, followersUsableBytes.getAsLong());
  }

  private long current(Supplier<Long> size, long last) {
    try {
      return size.get();
    } catch (EngineException e) {
      if (lease.isValid()) {
        throw e;
      }
      return last;
    }
  }

  @Override
  public <T> Optional<T> service(Class<T> type) {
    if (type == RoundTrips.class) {
      return Optional.of(type.cast(new RoundTrips(MAX_IN_FLIGHT)));
    }
    if (type == ValueStaging.class) {
      return Optional.of(type.cast(staged));
    }
    return local.service(type);
  }

  @Override
  public void close() {
    lease.end("its store was closed");
  }

  /** The guard runs one {@link #begin} or {@link #write} at a time, which protects the fields. */
  private final class Pipeline implements WritePipeline {
    private final UnconfirmedBatches unconfirmed = new UnconfirmedBatches(local);

    /** Completes after all batches so far. A failure waits for the earlier ones, too. */
    private CompletableFuture<Long> allApplied = CompletableFuture.completedFuture(0L);

    private boolean refused;

    /** Precedes a write that bypasses the pipeline, whose changes older copies would hide. */
    void drain() {
      lease.await(allApplied);
      unconfirmed.dropAll();
    }

    @Override
    public PendingWrite begin(Batch batch, Durability durability) {
      if (batch.sizeBytes() > Command.MAX_PART_BYTES) {
        write(batch, durability); // part by part, so that its size adds no memory here or in Ratis
        return () -> {};
      }
      lease.requireValid();
      UnconfirmedBatches.Copy copy = unconfirmed.add(batch);
      if (!batch.isEmpty() && !refused) {
        CompletableFuture<Long> reply =
            lease.submit(Command.Part.of(lease.term(), batch.view(), 0));
        refused = reply.isCompletedExceptionally();
        allApplied = allApplied.thenCompose(earlier -> reply);
      }
      CompletableFuture<Long> applied = allApplied;
      return () -> {
        lease.await(applied);
        unconfirmed.dropThrough(copy);
      };
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      return read(() -> unconfirmed.get(key));
    }

    @Override
    public boolean scan(KeyRange range, ScanVisitor visitor) {
      return read(() -> unconfirmed.scan(range, visitor));
    }
  }

  /**
   * The local store as it will be after the batches in flight. A batch stays here until it is
   * confirmed, so the result is the same whether or not the store has applied it yet. Thread-safe.
   */
  private static final class UnconfirmedBatches {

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
}
