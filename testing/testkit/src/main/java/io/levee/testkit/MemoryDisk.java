package io.levee.testkit;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;

/**
 * The storage of a {@link MemoryEngine}. It outlives the engine, so that a test can close or crash
 * one engine and open another on the same data.
 *
 * <p>It tracks which writes were synced, to simulate both a process crash and a power cut.
 * Thread-safe.
 */
public final class MemoryDisk {

  private SortedEntries written = SortedEntries.EMPTY;
  private SortedEntries synced = SortedEntries.EMPTY;
  private Object holder;
  private long capacityBytes = Long.MAX_VALUE;

  /** Creates an empty disk of unlimited capacity. */
  public MemoryDisk() {}

  /**
   * Simulates a process crash. The open engine loses the disk without a close, and all writes are
   * kept.
   */
  public synchronized void kill() {
    holder = null;
  }

  /** Simulates a power cut. It is like {@link #kill}, but writes since the last sync are lost. */
  public synchronized void cutPower() {
    holder = null;
    written = synced;
  }

  /**
   * Sets the capacity. A write that grows the data beyond it is refused with {@link
   * Code#DISK_FULL}.
   */
  public synchronized void setCapacityBytes(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  synchronized void take(Object newHolder) {
    if (holder != null) {
      throw new EngineException(Code.LOCKED, "another engine has this memory disk");
    }
    holder = newHolder;
  }

  synchronized void giveBack(Object oldHolder) {
    if (oldHolder.equals(holder)) {
      holder = null;
    }
  }

  synchronized SortedEntries entries(Object reader) {
    refuseUnlessHeldBy(reader);
    return written;
  }

  synchronized void write(Object writer, SortedEntries next, boolean sync) {
    refuseUnlessHeldBy(writer);
    if (next.bytes() > written.bytes() && next.bytes() > capacityBytes) {
      throw new EngineException(
          Code.DISK_FULL, next.bytes() + " bytes do not fit on a disk of " + capacityBytes);
    }
    written = next;
    if (sync) {
      synced = next;
    }
  }

  synchronized long usableBytes() {
    return Math.max(0, capacityBytes - written.bytes());
  }

  private void refuseUnlessHeldBy(Object caller) {
    if (!caller.equals(holder)) {
      throw new EngineException(Code.CLOSED, "the process of this engine has died");
    }
  }
}
