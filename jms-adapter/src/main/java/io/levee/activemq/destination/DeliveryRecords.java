package io.levee.activemq.destination;

import io.levee.store.Bytes;

/** The stored delivery counts, which end with their destination or subscription. */
public interface DeliveryRecords {

  void remove(int destinationId);

  void remove(int topicId, Bytes subscription);

  /** Submits the final records. Call after the last acknowledgement is written. */
  void close();
}
