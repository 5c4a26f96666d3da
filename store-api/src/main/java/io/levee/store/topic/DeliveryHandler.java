package io.levee.store.topic;

import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.worker.ConsumerLog;

/** Works off the messages of a group, one at a time on each thread of its {@link TopicConsumer}. */
@FunctionalInterface
public interface DeliveryHandler {

  /**
   * Works off a message. What it writes in {@code transaction} is committed together with the
   * acknowledgement, when it answers {@link Settlement#ACKNOWLEDGE}; after every other answer, and
   * when it throws, nothing of it happens. What it does elsewhere happens at least once: the same
   * message may be handed over again, also as {@link MessageStore#transact} does work again. It
   * leaves the end of the transaction to the consumer.
   *
   * <p>It has as long as the group's deadline; {@link ConsumerGroup#extend} takes more. Later the
   * message is somebody else's, and the commit is refused with {@code DELIVERY_LAPSED}.
   *
   * @return what becomes of the message
   */
  Settlement handle(Delivery delivery, StoreTransaction transaction);

  /**
   * Is told that {@link #handle} threw, or that its commit was refused, and answers what becomes of
   * the message. By default it logs {@code cause}, and the group redelivers the message until its
   * delivery limit. What this throws ends the consumer.
   *
   * @param cause what it was; around a throwable that is no such exception there is one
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
   * Is told that a message cannot be read. It stays with the group, which hands it out again after
   * its deadline, and in the end gives up on it, as its options say. The others go on; but where
   * the group has no more in flight than such messages, the consumer {@linkplain #ended ends}. By
   * default it logs {@code damage}.
   */
  default void unreadable(StoreException damage) {
    ConsumerLog.warn(
        "A topic consumer skipped an unreadable message. " + damage.getMessage(), damage);
  }

  /**
   * Is told how many messages the topic did not hold any more when it was their turn. By default it
   * logs the number.
   */
  default void lapsed(long messages) {
    ConsumerLog.warn(
        "A topic consumer missed %d messages that retention had already removed."
            .formatted(messages));
  }

  /**
   * Nothing more will come, and nothing is being handled. By default it logs {@code reason}.
   *
   * @param reason what {@link #failed} threw, or why there are no more messages, such as a {@link
   *     StoreException} with {@code STORE_CLOSED} or {@code NOT_A_GROUP}
   */
  default void ended(Throwable reason) {
    ConsumerLog.stopped("A topic consumer", reason);
  }
}
