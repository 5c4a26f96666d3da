package io.levee.engine;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The interface that a binding to a storage library implements: the calls of an {@link Engine}
 * without its safety guarantees. Wrap it in a {@link GuardedEngine}.
 *
 * <p>A raw engine need not detect misuse, and may crash the process if it is misused. It can rely
 * on the guard for the following:
 *
 * <ul>
 *   <li>No call is made during or after {@link #close}.
 *   <li>At most one {@link #write} runs at a time, and none after a failed one.
 *   <li>A visitor never writes, compacts or closes. It may read, on the thread of the scan.
 *   <li>No argument is {@code null}.
 * </ul>
 *
 * <p>All other calls may run concurrently, on any threads. A raw engine must report every failure
 * of the library as an {@link EngineException}.
 */
public interface RawEngine {

  /** Implements {@link Engine#get}. */
  Optional<byte[]> get(byte[] key);

  /** Implements {@link Engine#scan}. Must release its snapshot even if the visitor throws. */
  boolean scan(KeyRange range, ScanVisitor visitor);

  /**
   * Implements {@link Engine#write}. Throwing {@link EngineException.Code#DISK_FULL} or {@link
   * EngineException.Code#READ_ONLY} means that nothing was written. After any other exception the
   * outcome is unknown.
   */
  void write(Batch batch, Durability durability);

  /**
   * Implements {@link Engine#pipeline}. The guard treats {@link WritePipeline#begin} as a write,
   * but lets confirmations run concurrently.
   */
  default Optional<WritePipeline> pipeline() {
    return Optional.empty();
  }

  /** Implements {@link Engine#compact}. */
  void compact(KeyRange range);

  /** Implements {@link Engine#reclaimSpace}. */
  default void reclaimSpace() {}

  /** Implements {@link Engine#checkpointTo}. */
  default void checkpointTo(Path directory) {
    throw new UnsupportedOperationException(getClass().getName() + " cannot write a checkpoint");
  }

  /** Implements {@link Engine#approximateSizeBytes}. */
  long approximateSizeBytes(KeyRange range);

  /** Implements {@link Engine#diskBytes}. */
  long diskBytes();

  /** Implements {@link Engine#usableDiskBytes}. */
  long usableDiskBytes();

  /**
   * Implements {@link Engine#service}. Unlike the other calls, it may overlap or follow the close.
   */
  default <T> Optional<T> service(Class<T> type) {
    return Optional.empty();
  }

  /** Releases all resources. Called once, when no other call is running. */
  void close();
}
