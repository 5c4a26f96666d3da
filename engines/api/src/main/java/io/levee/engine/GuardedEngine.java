package io.levee.engine;

import static java.util.Objects.requireNonNull;

import io.levee.engine.EngineException.Code;
import io.levee.engine.WritePipeline.PendingWrite;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

/**
 * Wraps a {@link RawEngine} and enforces the {@link Engine} contract. Native storage libraries
 * crash the process if they are used during or after their close, so the guard ensures that:
 *
 * <ul>
 *   <li>{@link #close} waits for running calls, and no later call reaches the library. Every call
 *       holds a read lock, and the close takes the write lock.
 *   <li>A scan visitor that writes or closes is refused instead of deadlocking.
 *   <li>Writes run one at a time, and the first failed write stops the engine permanently.
 *       Otherwise a write could be acknowledged although it follows a record that never reached the
 *       disk.
 * </ul>
 *
 * <p>An interrupt never ends a wait, and the thread keeps its interrupt status.
 */
public final class GuardedEngine implements Engine {

  private final RawEngine raw;
  private final ReentrantReadWriteLock gate = new ReentrantReadWriteLock();
  private final ReentrantLock writing = new ReentrantLock();
  private boolean closed; // guarded by gate
  private volatile Throwable failure;

  /** Creates a guard for {@code raw}, which must not be used directly afterwards. */
  public GuardedEngine(RawEngine raw) {
    this.raw = requireNonNull(raw, "raw");
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    requireNonNull(key, "key");
    gate.readLock().lock();
    try {
      requireUsable();
      return raw.get(key);
    } finally {
      gate.readLock().unlock();
    }
  }

  @Override
  public boolean scan(KeyRange range, ScanVisitor visitor) {
    requireNonNull(range, "range");
    requireNonNull(visitor, "visitor");
    return pass(() -> raw.scan(range, visitor));
  }

  @Override
  public void write(Batch batch, Durability durability) {
    requireNonNull(durability, "durability");
    lockForWrite(batch);
    try {
      raw.write(batch, durability);
    } catch (RuntimeException | Error e) {
      throw failed(batch.operations(), e);
    } finally {
      unlockAfterWrite();
    }
  }

  @Override
  public Optional<WritePipeline> pipeline() {
    return raw.pipeline().map(GuardedPipeline::new);
  }

  /** Holds no lock if it throws. */
  private void lockForWrite(Batch batch) {
    requireNonNull(batch, "batch");
    refuseWithinScan("write");
    gate.readLock().lock();
    try {
      writing.lock();
      requireUsable();
    } catch (RuntimeException | Error e) {
      unlockAfterWrite();
      throw e;
    }
  }

  private void unlockAfterWrite() {
    if (writing.isHeldByCurrentThread()) { // not if waiting for it ran out of memory
      writing.unlock();
    }
    gate.readLock().unlock();
  }

  @Override
  public void compact(KeyRange range) {
    requireNonNull(range, "range");
    refuseWithinScan("compact");
    pass(() -> {
      raw.compact(range);
      return null;
    });
  }

  @Override
  public void reclaimSpace() {
    pass(() -> {
      raw.reclaimSpace();
      return null;
    });
  }

  @Override
  public void checkpointTo(Path directory) {
    requireNonNull(directory, "directory");
    refuseWithinScan("checkpointTo");
    pass(() -> {
      raw.checkpointTo(directory);
      return null;
    });
  }

  @Override
  public long approximateSizeBytes(KeyRange range) {
    requireNonNull(range, "range");
    return pass(() -> raw.approximateSizeBytes(range));
  }

  @Override
  public long diskBytes() {
    return pass(raw::diskBytes);
  }

  @Override
  public long usableDiskBytes() {
    return pass(raw::usableDiskBytes);
  }

  @Override
  public <T> Optional<T> service(Class<T> type) {
    return raw.service(requireNonNull(type, "type"));
  }

  @Override
  public void close() {
    refuseWithinScan("close");
    gate.writeLock().lock();
    try {
      if (!closed) {
        closed = true; // first: a close that fails is not tried again on half-released handles
        raw.close();
      }
    } finally {
      gate.writeLock().unlock();
    }
  }

  private <T> T pass(Supplier<T> call) {
    gate.readLock().lock();
    try {
      requireUsable();
      return call.get();
    } finally {
      gate.readLock().unlock();
    }
  }

  /** Stops the engine unless {@code e} is a refusal, and returns what the caller is told. */
  private EngineException failed(long operations, Throwable e) {
    if (e instanceof EngineException refusal
        && (refusal.code() == Code.DISK_FULL || refusal.code() == Code.READ_ONLY)) {
      return refusal;
    }
    if (failure == null) {
      failure = e;
    }
    if (isTakenOver(e)) {
      return (EngineException) e;
    }
    return new EngineException(
        Code.FAILED,
        ("A write of %d operations failed and may or may not have been applied. Close"
                + " and reopen the engine. Cause: %s")
            .formatted(operations, e.getMessage()),
        e);
  }

  private void requireUsable() {
    if (closed) {
      throw new EngineException(Code.CLOSED, "The engine is closed. Open it again.");
    }
    Throwable earlier = failure;
    if (earlier != null) {
      if (isTakenOver(earlier)) {
        throw new EngineException(Code.TAKEN_OVER, ((EngineException) earlier).detail(), earlier);
      }
      throw new EngineException(
          Code.FAILED,
          "An earlier write failed. Close and reopen the engine. Cause: " + earlier.getMessage(),
          earlier);
    }
  }

  /** To open the engine again would take it back from its new owner. */
  private static boolean isTakenOver(Throwable failure) {
    return failure instanceof EngineException e && e.code() == Code.TAKEN_OVER;
  }

  private void refuseWithinScan(String call) {
    if (gate.getReadHoldCount() > 0) {
      throw new EngineException(
          Code.MISUSE,
          "Cannot call " + call + " from a scan visitor. Call it after the scan returns.");
    }
  }

  private final class GuardedPipeline implements WritePipeline {
    private final WritePipeline pipeline;

    GuardedPipeline(WritePipeline pipeline) {
      this.pipeline = pipeline;
    }

    @Override
    public PendingWrite begin(Batch batch, Durability durability) {
      requireNonNull(durability, "durability");
      lockForWrite(batch);
      long operations = batch.operations();
      PendingWrite pending;
      try {
        pending = pipeline.begin(batch, durability);
      } catch (RuntimeException | Error e) {
        throw failed(operations, e);
      } finally {
        unlockAfterWrite();
      }
      return () -> confirm(pending, operations);
    }

    private void confirm(PendingWrite pending, long operations) {
      gate.readLock().lock();
      try {
        requireUsable();
        try {
          pending.confirm();
        } catch (RuntimeException | Error e) {
          throw failed(operations, e);
        }
      } finally {
        gate.readLock().unlock();
      }
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      requireNonNull(key, "key");
      return pass(() -> pipeline.get(key));
    }

    @Override
    public boolean scan(KeyRange range, ScanVisitor visitor) {
      requireNonNull(range, "range");
      requireNonNull(visitor, "visitor");
      return pass(() -> pipeline.scan(range, visitor));
    }
  }
}
