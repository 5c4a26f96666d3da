package io.levee.store.topic;

import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.worker.ConsumerLog;

/**
 * Processes the messages of a {@link TopicConsumer}. All its workers call the same handler, each
 * with one message at a time.
 */
@FunctionalInterface
public interface DeliveryHandler {

  /**
   * Processes one message. If it returns {@link Settlement#ACKNOWLEDGE}, its writes to {@code
   * transaction} commit together with the acknowledgement. After any other result or an exception
   * they are discarded, with its streamed bodies as in {@link io.levee.store.QueueHandler#handle}.
   * The handler must not commit or roll back.
   *
   * <p>Effects outside the transaction happen at least once: the message may be redelivered, and
   * the handler is called again after a conflict, as in {@link MessageStore#transact}.
   *
   * <p>The consumer extends the delivery's deadline while the handler runs, up to {@link
   * io.levee.store.ConsumerOptions#maxRunMillis}. If the message is redelivered anyway, for example
   * after a pause of the JVM, this commit fails with {@code DELIVERY_LAPSED}.
   *
   * @return what to do with the message
   */
  Settlement handle(Delivery delivery, StoreTransaction transaction);

  /**
   * Called when {@link #handle} threw or ran too long, or its commit was refused. By default it
   * logs {@code cause} and returns {@link Settlement#RETRY}, so the group redelivers the message
   * until its delivery limit. An exception from this method ends the consumer.
   *
   * @param cause the failure. A throwable that is not a {@code RuntimeException} is wrapped in one,
   *     and so is the {@link java.util.concurrent.TimeoutException} after the maximum run time
   * @return what to do with the message
   */
  default Settlement failed(Delivery delivery, RuntimeException cause) {
    ConsumerLog.warn(
        "Delivery %d of message %d of topic %s to group %s failed: %s"
            .formatted(
                delivery.deliveries(),
                delivery.position(),
                delivery.topic(),
                delivery.group(),
                cause),
        cause);
    return Settlement.RETRY;
  }

  /**
   * Called when a message is damaged and cannot be read. By default it logs {@code damage}.
   *
   * <p>The message stays in flight. The group redelivers it after its deadline, and gives up on it
   * at the delivery limit, if there is one. Other messages are still processed, but if unreadable
   * messages fill the group's in-flight limit, the consumer {@linkplain #ended ends}.
   */
  default void unreadable(StoreException damage) {
    ConsumerLog.warn(
        "A topic consumer skipped an unreadable message. " + damage.getMessage(), damage);
  }

  /**
   * Called with the number of messages that were removed from the topic before the group could
   * deliver them. By default it logs the number.
   */
  default void lapsed(long messages) {
    ConsumerLog.warn(
        "A topic consumer missed %d messages that retention had already removed."
            .formatted(messages));
  }

  /**
   * Called if the consumer stops by itself, after the last handler has returned. No more messages
   * follow. By default it logs {@code reason}.
   *
   * @param reason what {@link #failed} threw, or why no more messages can be delivered, such as a
   *     {@link StoreException} with {@code STORE_CLOSED} or {@code NOT_A_GROUP}
   */
  default void ended(Throwable reason) {
    ConsumerLog.stopped("A topic consumer", reason);
  }
}
