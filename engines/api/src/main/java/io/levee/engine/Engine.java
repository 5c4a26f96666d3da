package io.levee.engine;

import java.nio.file.Path;
import java.util.Optional;

/**
 * A durable, sorted map from byte keys to byte values, used by one process. Keys are ordered as
 * unsigned bytes.
 *
 * <p>All methods are thread-safe, even during and after {@link #close}: a call that comes too late
 * throws {@link EngineException.Code#CLOSED} and never has undefined behaviour. No method returns a
 * handle of the storage library, so nothing can be used after it is released.
 *
 * <p>A failed write has an unknown outcome and stops the engine. Until the engine is reopened,
 * every call except {@link #close}, {@link #service} and {@link #pipeline} throws {@link
 * EngineException.Code#FAILED}, or {@link EngineException.Code#TAKEN_OVER} if that was the cause.
 */
public interface Engine extends AutoCloseable {

  /**
   * Returns the value of {@code key}, or empty if it has none. The caller owns the returned array.
   */
  Optional<byte[]> get(byte[] key);

  /**
   * Passes the entries of {@code range} to {@code visitor} in key order, until the visitor returns
   * {@code false} or the range ends. The scan reads a snapshot taken at the start of the call.
   *
   * <p>The snapshot keeps deleted data on disk until the call returns, so a visitor must read a
   * bounded page and stop. It may call {@link #get} and {@link #scan}. Writing, compacting,
   * checkpointing or closing from a visitor throws {@link EngineException.Code#MISUSE}.
   *
   * @return {@code true} if the range was exhausted, {@code false} if the visitor ended the scan
   */
  boolean scan(KeyRange range, ScanVisitor visitor);

  /**
   * Applies {@code batch} atomically.
   *
   * <p>Concurrent calls are safe, but one caller is enough for full throughput. An empty batch is
   * not written, but with {@link Durability#SYNC} all earlier writes are durable when the call
   * returns.
   *
   * @throws EngineException {@link EngineException.Code#DISK_FULL} if free disk space is below the
   *     engine's minimum; nothing was written and the engine keeps running. {@link
   *     EngineException.Code#FAILED} if the write failed; its outcome is unknown
   */
  void write(Batch batch, Durability durability);

  /**
   * Returns a pipeline that overlaps syncs, or empty if this engine confirms one write at a time. A
   * {@link ForwardingEngine} does not forward this call, so that its {@link #write} sees every
   * batch.
   */
  default Optional<WritePipeline> pipeline() {
    return Optional.empty();
  }

  /**
   * Compacts {@code range} to reclaim the disk space of deleted entries. This can take seconds.
   * Reads and writes continue, and {@link #close} waits for it.
   *
   * @throws EngineException {@link EngineException.Code#DISK_FULL} if there is too little space to
   *     start; the engine keeps running. {@link EngineException.Code#FAILED} if the engine can no
   *     longer write
   */
  void compact(KeyRange range);

  /**
   * Asks the engine to free what it can in the background for the next few seconds, even where that
   * copies much live data. Returns at once. By default it does nothing.
   */
  default void reclaimSpace() {}

  /**
   * Writes a consistent copy of the engine into {@code directory}, which must be missing or empty.
   * The copy has every write that returned before the call, and no partial batch. Reads and writes
   * continue, and {@link #close} waits for it.
   *
   * @throws EngineException {@link EngineException.Code#DIRECTORY} or {@link
   *     EngineException.Code#DISK_FULL} if the copy cannot be written; the engine keeps running
   * @throws UnsupportedOperationException if this engine has no files to copy
   */
  default void checkpointTo(Path directory) {
    throw new UnsupportedOperationException(getClass().getName() + " cannot write a checkpoint");
  }

  /**
   * Returns the approximate size of {@code range} on disk. The most recent writes may not be
   * included.
   */
  long approximateSizeBytes(KeyRange range);

  /**
   * Returns the size of the engine's files on disk. Cheap enough to call often: it does not list
   * the directory on every call.
   */
  long diskBytes();

  /** Returns the free space that the engine can use on its disk, in bytes. */
  long usableDiskBytes();

  /**
   * Returns an optional service of this engine, such as its scrubber, or empty if it has none of
   * that type. Also works on a failed or closed engine.
   */
  default <T> Optional<T> service(Class<T> type) {
    return Optional.empty();
  }

  /**
   * Waits for running calls, releases all resources and refuses later calls. Closing again has no
   * effect. Must not be called from within a {@link #scan}.
   */
  @Override
  void close();
}
