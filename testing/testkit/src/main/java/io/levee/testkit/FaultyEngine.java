package io.levee.testkit;

import static java.util.Objects.requireNonNull;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import java.util.Optional;

/**
 * An engine whose writes fail on demand. As with a real disk, the caller does not learn whether a
 * failed write was applied. Afterwards every call except {@link #close} is refused, as {@link
 * Engine} requires.
 *
 * <p>Test both outcomes: {@link #failBefore} drops the batch, and {@link #failAfter} applies it. To
 * fail each write of a scenario in turn, pass 1, 2, 3 … until a run ends with {@link #hasFailed}
 * still {@code false}. Thread-safe.
 */
public final class FaultyEngine implements Engine {

  private final Engine engine;
  private int writesUntilFailure;
  private boolean applied;
  private boolean diskFull;
  private volatile boolean failed; // read without the lock, which a write holds while it waits
  private int writes;

  /** Wraps {@code engine}, and forwards all calls until a failure is requested. */
  public FaultyEngine(Engine engine) {
    this.engine = requireNonNull(engine, "engine");
  }

  /** Makes the {@code nth} write from now, counted from 1, fail without being applied. */
  public synchronized void failBefore(int nth) {
    arm(nth, false);
  }

  /** Makes the {@code nth} write from now, counted from 1, fail after it is fully applied. */
  public synchronized void failAfter(int nth) {
    arm(nth, true);
  }

  /** Sets whether writes are refused with {@link Code#DISK_FULL}. That does not stop the engine. */
  public synchronized void setDiskFull(boolean full) {
    diskFull = full;
  }

  /** Returns whether the requested failure has happened. */
  public boolean hasFailed() {
    return failed;
  }

  /** Returns the number of writes that the wrapped engine has applied. */
  public synchronized int writes() {
    return writes;
  }

  @Override
  public synchronized void write(Batch batch, Durability durability) {
    refuseAfterFailure();
    if (diskFull) {
      throw new EngineException(Code.DISK_FULL, "the disk is full, as armed");
    }
    boolean fails = writesUntilFailure > 0 && --writesUntilFailure == 0;
    if (!fails || applied) {
      engine.write(batch, durability);
      writes++;
    }
    if (fails) {
      failed = true;
      throw new EngineException(
          Code.FAILED, "the write failed " + (applied ? "after" : "before") + " it was applied");
    }
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    refuseAfterFailure();
    return engine.get(key);
  }

  @Override
  public boolean scan(KeyRange range, ScanVisitor visitor) {
    refuseAfterFailure();
    return engine.scan(range, visitor);
  }

  @Override
  public void compact(KeyRange range) {
    refuseAfterFailure();
    engine.compact(range);
  }

  @Override
  public long approximateSizeBytes(KeyRange range) {
    refuseAfterFailure();
    return engine.approximateSizeBytes(range);
  }

  @Override
  public long diskBytes() {
    refuseAfterFailure();
    return engine.diskBytes();
  }

  @Override
  public long usableDiskBytes() {
    refuseAfterFailure();
    return engine.usableDiskBytes();
  }

  @Override
  public void close() {
    engine.close();
  }

  private void arm(int nth, boolean afterApplying) {
    if (nth < 1) {
      throw new IllegalArgumentException("writes are counted from 1, not from " + nth);
    }
    writesUntilFailure = nth;
    applied = afterApplying;
  }

  private void refuseAfterFailure() {
    if (failed) {
      throw new EngineException(Code.FAILED, "an earlier write failed, as armed");
    }
  }
}
