package io.levee.engine;

/**
 * Which failures a write survives once it has returned. There is no default; every write states it.
 */
public enum Durability {
  /** The batch is on stable storage before the call returns, and survives a power failure. */
  SYNC,
  /**
   * The batch survives a process crash. Until the next sync, a power failure can lose it together
   * with all later batches.
   */
  BUFFERED
}
