package io.levee.store.topic;

import io.levee.store.ConsumerOptions;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import java.time.Duration;

/**
 * Runs a handler for the messages of a consumer group on its own threads. Each message comes with
 * the transaction that acknowledges it, so what the handler writes there happens exactly once, even
 * across a crash.
 *
 * <p>The consumer extends a message's deadline while its handler runs, and interrupts the handler
 * after {@link ConsumerOptions#maxRunMillis}. A message never occupies two of its workers.
 *
 * <p>A message whose handler was running at two crashes in a row runs alone, while the store's
 * other consumers wait. Only a crash during such a run counts towards the delivery limit.
 *
 * <p>If the group has neither a backoff nor a delivery limit, a failing message gets ten deliveries
 * at once, and then the backoff of {@link io.levee.store.WorkQueueOptions#DEFAULT}.
 *
 * <p>A temporary refusal by the store, such as a full disk or a key that a prepared branch holds,
 * is retried. It does not count as another delivery unless the consumer ends meanwhile.
 * Thread-safe.
 */
public final class TopicConsumer implements AutoCloseable {

  private final GroupWorkers workers;

  private TopicConsumer(GroupWorkers workers) {
    this.workers = workers;
  }

  /**
   * Starts consuming for {@code group}.
   *
   * @param group a group of {@code store}
   * @param workers how many messages are handled at once, at least 1. The group's {@link
   *     GroupOptions#maxInFlight} also limits that; a limit of 1 keeps the topic's order
   */
  public static TopicConsumer start(
      MessageStore store, ConsumerGroup group, int workers, DeliveryHandler handler) {
    return start(store, group, workers, ConsumerOptions.DEFAULT, handler);
  }

  /** Starts consuming for {@code group} with another maximum run time or thread factory. */
  public static TopicConsumer start(
      MessageStore store,
      ConsumerGroup group,
      int workers,
      ConsumerOptions options,
      DeliveryHandler handler) {
    GroupWorkers pool = new GroupWorkers(store, group, workers, options, handler);
    pool.start();
    return new TopicConsumer(pool);
  }

  /**
   * Returns whether the consumer has neither been closed nor {@linkplain DeliveryHandler#ended
   * ended}.
   */
  public boolean isRunning() {
    return workers.isRunning();
  }

  /**
   * Handles messages until none is available and no handler is running, and then closes the
   * consumer. It does not return while others keep appending; {@link #close()} ends it sooner. A
   * temporary refusal by the store {@linkplain DeliveryHandler#ended ends} the consumer instead of
   * being retried, and the group keeps the messages.
   *
   * <p>It does not wait for a message that waits for a retry, or that another worker has. If such
   * messages fill {@link GroupOptions#maxInFlight}, no later message is available either.
   */
  public void drain() {
    workers.drain();
  }

  /**
   * Stops receiving and waits for running handlers, without interrupting them. It does not wait if
   * a handler calls it, or once the calling thread is interrupted. Must not be called on the
   * committing thread, for which the handlers wait (see {@link StoreTransaction#beforeVisible} and
   * {@link StoreTransaction#commitAsync}).
   */
  @Override
  public void close() {
    workers.close();
  }

  /**
   * Stops receiving and waits up to {@code timeout} for running handlers. Then it interrupts them
   * and returns without waiting further. If such a handler throws, its message is available again
   * at once. If it returns a result, that is applied.
   *
   * <p>The group counts that delivery. A handler whose message has reached {@link
   * GroupOptions#maxDeliveries} is therefore not interrupted, if the group has a dead-letter topic.
   *
   * @return whether all workers had ended in time; {@code false} if a handler calls it, which
   *     interrupts nothing
   */
  public boolean close(Duration timeout) {
    return workers.close(timeout);
  }
}
