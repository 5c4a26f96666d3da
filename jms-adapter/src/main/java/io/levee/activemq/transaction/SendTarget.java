package io.levee.activemq.transaction;

import io.levee.store.Destination;
import io.levee.store.MessageStore;

/** The queue or topic that a transaction sends to or acknowledges on. */
public interface SendTarget {

  /** The destination in the store. */
  Destination storeDestination();

  /**
   * Whether a write is left out because this destination was removed. One that is created later
   * under the same name is another destination. Call while {@link #storeDestination} is locked.
   */
  boolean skipsWrites();

  /** Whether a message that is stored now could ever be consumed. Takes no lock. */
  default boolean hasReaders(MessageStore store) {
    return true;
  }

  /** Called before messages are stored that the broker does not have yet. */
  void beforeStoring();
}
