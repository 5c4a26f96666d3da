package io.levee.store;

import io.levee.store.worker.Transactor;
import java.time.Duration;

/**
 * Runs a handler for the messages of a queue on its own threads. Each message comes with the
 * transaction that acknowledges it, so what the handler writes there happens exactly once.
 *
 * <pre>{@code
 * QueueConsumer consumer = QueueConsumer.start(store, orders, 4, (order, tx) -> {
 *   tx.enqueue(invoices, Message.of(Bytes.EMPTY, order.readBody()));
 *   return Settlement.ACKNOWLEDGE;
 * });
 * }</pre>
 *
 * <p>The consumer renews a message's lease while its handler runs, and interrupts the handler after
 * {@link ConsumerOptions#maxRunMillis}. A message never occupies two of its workers.
 *
 * <p>A temporary refusal by the store, such as a full disk, is retried and does not count as a
 * failed attempt. Thread-safe. {@link io.levee.store.topic.TopicConsumer} does the same for log
 * topics. To commit each message together with a database, start the consumer with {@code
 * Narayana.consume} of {@code levee-narayana}.
 */
public final class QueueConsumer implements AutoCloseable {

  private final QueueWorkers workers;

  private QueueConsumer(QueueWorkers workers) {
    this.workers = workers;
  }

  /**
   * Starts consuming {@code queue} with the {@linkplain WorkQueueOptions#DEFAULT default} options.
   *
   * @throws StoreException as {@link MessageStore#workQueue(Destination)}
   */
  public static QueueConsumer start(
      MessageStore store, Destination queue, int workers, QueueHandler handler) {
    return start(store, store.workQueue(queue), workers, handler);
  }

  /**
   * Starts consuming {@code queue}.
   *
   * @param queue a work queue of {@code store}
   * @param workers how many messages are handled at once, at least 1
   */
  public static QueueConsumer start(
      MessageStore store, WorkQueue queue, int workers, QueueHandler handler) {
    return start(store, queue, workers, ConsumerOptions.DEFAULT, handler);
  }

  /** Starts consuming {@code queue} with another maximum run time or thread factory. */
  public static QueueConsumer start(
      MessageStore store,
      WorkQueue queue,
      int workers,
      ConsumerOptions options,
      QueueHandler handler) {
    // Drops a failed transaction. A rollback would end the lease before the message is settled.
    Transactor local =
        work -> {
          StoreTransaction transaction = store.begin();
          work.accept(transaction);
          transaction.commit();
        };
    return start(store, queue, workers, options, local, handler);
  }

  /** Not API: {@code levee-narayana} and the store starter start their consumers with it. */
  @Internal
  public static QueueConsumer start(
      MessageStore store,
      WorkQueue queue,
      int workers,
      ConsumerOptions options,
      Transactor transactor,
      QueueHandler handler) {
    QueueWorkers pool = new QueueWorkers(store, queue, workers, options, transactor, handler);
    pool.start();
    return new QueueConsumer(pool);
  }

  /**
   * Returns whether the consumer has neither been closed nor {@linkplain QueueHandler#ended ended}.
   */
  public boolean isRunning() {
    return workers.isRunning();
  }

  /**
   * Handles messages until none is available and no handler is running, and then closes the
   * consumer. It does not wait for retries or {@linkplain StoreTransaction#enqueueAt delayed jobs}
   * that are not due; they stay in the store. A temporary refusal by the store {@linkplain
   * QueueHandler#ended ends} the consumer instead of being retried.
   */
  public void drain() {
    workers.drain();
  }

  /**
   * Stops receiving and waits for running handlers, without interrupting them. It does not wait if
   * a handler calls it, or once the calling thread is interrupted, or for a handler that has called
   * {@code System.exit}. Must not be called on the committing thread (see {@link
   * StoreTransaction#beforeVisible}).
   */
  @Override
  public void close() {
    workers.close();
  }

  /**
   * Stops receiving and waits up to {@code timeout} for running handlers. Then it interrupts them
   * and returns without waiting for them, after an unsynced commit for each that the store has
   * marked as running. If such a handler throws, its message is available again at once, and no
   * attempt is counted. If it returns a result, that is applied.
   *
   * @return whether all workers had ended in time; {@code false} if a handler calls it, which
   *     interrupts nothing
   */
  public boolean close(Duration timeout) {
    return workers.close(timeout);
  }
}
