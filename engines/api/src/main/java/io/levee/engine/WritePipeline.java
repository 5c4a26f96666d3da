package io.levee.engine;

import java.util.Optional;

/**
 * Splits {@link Engine#write} in two, so that the next batch can be written and synced while the
 * sync of an earlier one is still running.
 *
 * <p>Batches are confirmed in the order in which they were begun. The engine's own {@code get} and
 * {@code scan} see a batch only once it is confirmed or, in a cluster, committed by a majority.
 * Those of this interface see it at once.
 */
public interface WritePipeline {

  /** A batch that is written, but neither synced nor visible yet. */
  @FunctionalInterface
  interface PendingWrite {

    /**
     * Syncs the batch if it asked for that, waits for the syncs of all earlier batches, and makes
     * the batch visible. Any thread may call it, once, and it ignores interrupts.
     *
     * @throws EngineException as a failed {@link Engine#write}, also if an earlier batch failed
     */
    void confirm();
  }

  /**
   * Writes {@code batch} without waiting for a sync. The caller may then reuse the batch.
   *
   * @throws EngineException as {@link Engine#write}
   */
  PendingWrite begin(Batch batch, Durability durability);

  /** Like {@link Engine#get}, but also sees unconfirmed batches. */
  Optional<byte[]> get(byte[] key);

  /** Like {@link Engine#scan}, but also sees unconfirmed batches. */
  boolean scan(KeyRange range, ScanVisitor visitor);
}
