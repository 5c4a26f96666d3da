package io.levee.store;

/**
 * A message leased to one worker by {@link WorkQueue#receive}. The delivery is valid until it is
 * settled, the message is removed, or another receive takes over its expired lease. It is not valid
 * after the store is reopened. Thread-safe, and implemented only by stores.
 */
public interface QueueDelivery {

  /** Returns the queue that holds the message. */
  Destination queue();

  /** Returns the message as it was when it was received. */
  StoredMessage message();

  /** Returns the whole body, whatever its size; see {@link MessageStore#readBody}. */
  Bytes readBody();

  /** Returns the position of the message. */
  default Position position() {
    return message().position();
  }

  /** Returns the number of this attempt: 1 plus the number of attempts that have failed. */
  default int attempt() {
    return message().redeliveries() + 1;
  }
}
