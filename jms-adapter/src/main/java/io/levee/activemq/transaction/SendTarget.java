package io.levee.activemq.transaction;

import io.levee.store.Destination;

/** The queue or topic that a transaction sends to. */
public interface SendTarget {

  /** The destination in the store. */
  Destination place();

  /** Called before messages are stored that the broker does not have yet. */
  void beforeStoring();
}
