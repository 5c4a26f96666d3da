package io.levee.store.topic;

import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;

/**
 * Has a handler work off the messages of a group, on threads of its own. Each message comes with
 * the transaction that acknowledges it: so what the handler writes there happens exactly once for
 * each message, whoever fails or dies meanwhile.
 *
 * <p>What the store cannot do for now, because its disk is full or a prepared branch holds a key,
 * is no fault of the message: it is tried again, and does not count as another delivery unless the
 * consumer ends meanwhile. For any thread.
 */
public final class TopicConsumer implements AutoCloseable {

  private final GroupWorkers workers;

  private TopicConsumer(GroupWorkers workers) {
    this.workers = workers;
  }

  /**
   * Begins to hand messages to {@code handler}.
   *
   * @param group a group of {@code store}
   * @param workers how many messages are handled at once, at least 1; no more than the group
   *     {@linkplain GroupOptions#maxInFlight holds}. One that holds one keeps the topic's order
   */
  public static TopicConsumer start(
      MessageStore store, ConsumerGroup group, int workers, DeliveryHandler handler) {
    GroupWorkers pool = new GroupWorkers(store, group, workers, handler);
    pool.start();
    return new TopicConsumer(pool);
  }

  /** Whether it was not closed and has not ended by itself. */
  public boolean isRunning() {
    return workers.isRunning();
  }

  /**
   * Ends it when the group has nothing to hand out any more: not while others keep appending, nor
   * while a message fails that the group does not give up on. {@link #close} ends it sooner, and so
   * does what the store cannot do for now: the handler is told that it has {@linkplain
   * DeliveryHandler#ended ended}, and the group keeps the messages.
   */
  public void drain() {
    workers.drain();
  }

  /**
   * Ends it, and waits for the messages that are being handled. It does not wait when a handler
   * calls it, and no longer when the thread is interrupted. Never called on the committing thread
   * ({@link StoreTransaction#beforeVisible}, or what follows a commit that nobody waits for): the
   * handlers wait for that one.
   */
  @Override
  public void close() {
    workers.close();
  }
}
