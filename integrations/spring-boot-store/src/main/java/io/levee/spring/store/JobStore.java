package io.levee.spring.store;

import io.levee.store.PlainText;
import io.levee.store.QueueConsumer;
import java.util.List;
import java.util.Optional;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;

/** Keeps the jobs: as rows of the application's database, or in the store alone. */
interface JobStore {

  String READ_ONLY = "is read-only. Remove readOnly, or use REQUIRES_NEW.";
  String FOREIGN =
      "belongs to another transaction manager, so the job would not commit with it."
          + " Use the primary manager, or a @TransactionalEventListener.";

  /** See {@link QueueTemplate#enqueue(String, Object, JobOptions)}. */
  boolean enqueue(OutgoingJob job);

  /** See {@link QueueTemplate#cancel}. */
  boolean cancel(String queue, String key);

  /** Announces, before the start, the queues that have a listener, also one that is not started. */
  default void declare(List<String> queues) {}

  /** Announces the listeners that run or are about to, or none once they have stopped. */
  default void listening(List<ListenerMethod> listeners) {}

  QueueConsumer consume(ListenerMethod listener);

  /** Returns the manager whose transactions the jobs commit with. */
  PlatformTransactionManager transactionManager();

  /** Returns the value of {@code levee_jobs.owner} for this instance's jobs, once it has one. */
  default Optional<String> owner() {
    return Optional.empty();
  }

  /** Returns why jobs cannot be enqueued or run at present. Does not block. */
  default Optional<String> problem() {
    return Optional.empty();
  }

  static IllegalTransactionStateException refusal(String queue, String reason) {
    return new IllegalTransactionStateException(
        "Cannot enqueue or cancel a job of '%s': the current transaction %s"
            .formatted(PlainText.of(queue), reason));
  }
}
