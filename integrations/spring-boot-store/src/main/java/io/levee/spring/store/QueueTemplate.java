package io.levee.spring.store;

import java.time.Duration;
import java.time.Instant;

/**
 * Enqueues and cancels jobs in the current Spring transaction. Without a transaction, or in an
 * {@code AFTER_COMMIT} listener, each call commits by itself. A missing queue is declared.
 * Thread-safe.
 *
 * <p>The methods throw {@link org.springframework.transaction.IllegalTransactionStateException} in
 * a read-only transaction or if only another transaction manager has one, and {@link
 * IllegalArgumentException} if the {@linkplain PayloadConverter payload} cannot be written.
 */
public interface QueueTemplate {

  /** Enqueues a job that is due at the commit. */
  void enqueue(String queue, Object payload);

  /** Enqueues a job that is due {@code delay} after the commit. The delay must not be negative. */
  void enqueueAfter(String queue, Object payload, Duration delay);

  /** Enqueues a job that is due at {@code time}, or at the commit if that is later. */
  void enqueueAt(String queue, Object payload, Instant time);

  /**
   * Enqueues a job with a key, a priority, headers or a due time.
   *
   * @return false if the job was dropped, because a job of this queue with the same key is waiting
   */
  default boolean enqueue(String queue, Object payload, JobOptions options) {
    throw new UnsupportedOperationException(getClass().getName() + " takes no JobOptions");
  }

  /**
   * Removes the job with this {@linkplain JobOptions#key key}, if it is waiting, is delayed or
   * waits for a retry.
   *
   * @return whether there was such a job
   */
  default boolean cancel(String queue, String key) {
    throw new UnsupportedOperationException(getClass().getName() + " cannot cancel jobs");
  }
}
