package io.levee.spring.store;

import java.time.Duration;
import java.time.Instant;

/**
 * Enqueues jobs in the current Spring transaction. Without a transaction, or in an {@code
 * AFTER_COMMIT} listener, each call commits by itself. A missing queue is declared. Thread-safe.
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
}
