package io.levee.ratis.node;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;
import io.levee.engine.RawEngine;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.engine.ClusterFormat;
import io.levee.ratis.log.Command;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The engine of the leader's store. A write goes through the Raft log, and a read goes to the local
 * engine. One batch is in flight at a time, while the committer collects the next group.
 */
final class ReplicatedEngine implements RawEngine {

  private final Engine local;
  private final Lease lease;
  private final LongSupplier followersUsableBytes;
  private final ClusterFormat format;
  private volatile long diskBytes;
  private volatile long usableDiskBytes;

  ReplicatedEngine(
      Engine local, Lease lease, LongSupplier followersUsableBytes, ClusterFormat format) {
    this.local = local;
    this.lease = lease;
    this.followersUsableBytes = followersUsableBytes;
    this.format = format;
    this.diskBytes = local.diskBytes();
    this.usableDiskBytes = local.usableDiskBytes();
  }

  /** Every write is synced on a majority, so an empty one has nothing left to sync. */
  @Override
  public void write(Batch batch, Durability durability) {
    if (batch.isEmpty()) {
      lease.requireValid();
      return;
    }
    ByteBuffer bytes = batch.view();
    for (int offset = 0; offset < bytes.remaining(); ) {
      Command.Part part = Command.Part.of(lease.term(), bytes, offset);
      lease.commit(part);
      offset = part.end();
    }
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
    lease.requireValid();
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
    return type == ClusterFormat.class ? Optional.of(type.cast(format)) : local.service(type);
  }

  @Override
  public void close() {
    lease.end("its store was closed");
  }
}
