package io.levee.store.worker;

import io.levee.store.topic.Delivery;

/** A consumer group whose store looks for messages that kill the process. */
public interface TrackedGroup {

  /** Returns the tracker for a delivery that a consumer has polled and not yet run. */
  TrackedDelivery track(Delivery delivery);

  /** Returns the delivery count without the deliveries that do not count towards the limit. */
  int attempt(Delivery delivery);
}
