package io.levee.store;

import io.levee.store.topic.Settlement;
import io.levee.store.worker.ConsumerLog;

/** Processes the messages of a {@link QueueConsumer}. All its workers call the same handler. */
@FunctionalInterface
public interface QueueHandler {

  /**
   * Processes one message. If it returns {@link Settlement#ACKNOWLEDGE}, its writes to {@code
   * transaction} commit together with the acknowledgement. After any other result or an exception
   * they are discarded, and the attempt counts as failed. The bodies that were begun during the
   * call are then freed, if they were streamed on this thread or passed to {@code transaction}. The
   * handler must not commit or roll back.
   *
   * <p>Effects outside the transaction happen at least once. The handler is also called again if
   * its commit fails with {@code CONFLICT}.
   *
   * @return what to do with the message
   */
  Settlement handle(QueueDelivery delivery, StoreTransaction transaction) throws Exception;

  /**
   * Called when {@link #handle} threw or ran too long, or its commit was refused. By default it
   * logs {@code cause} and returns {@link Settlement#RETRY}. If the message becomes a dead letter,
   * {@code cause} is the reason. The lease is renewed while this method runs, and an exception from
   * it ends the consumer.
   *
   * @return what to do with the message
   */
  default Settlement failed(QueueDelivery delivery, Throwable cause) {
    ConsumerLog.warn(
        "Attempt %d at message %s of %s failed: %s"
            .formatted(delivery.attempt(), delivery.position(), delivery.queue(), cause),
        cause);
    return Settlement.RETRY;
  }

  /**
   * Called once if the consumer stops by itself, after the last handler has returned. By default it
   * logs {@code reason}.
   *
   * @param reason what {@link #failed} threw, a {@link VirtualMachineError}, or a {@link
   *     StoreException} such as {@code STORE_CLOSED} or {@code UNKNOWN_DESTINATION}
   */
  default void ended(Destination queue, Throwable reason) {
    ConsumerLog.stopped("The consumer of " + queue, reason);
  }
}
