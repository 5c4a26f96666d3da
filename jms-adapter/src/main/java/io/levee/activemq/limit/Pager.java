package io.levee.activemq.limit;

import java.io.IOException;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.usage.MemoryUsage;

/**
 * A queue or durable subscription that pages messages in. Its queries take no lock, because {@link
 * MemoryCeiling} calls them under its own.
 */
public interface Pager {

  /** The usage of the destination. Its parent is the broker's. */
  MemoryUsage usage();

  /** Whether a consumer has room for a message. A browser does not count. */
  boolean hasWaitingConsumer();

  boolean holdsNothing();

  /** Whether the calling thread removes each message that it gets. */
  default boolean isPurgedByCaller() {
    return false;
  }

  /** Makes it page again. */
  void wake() throws IOException;

  /** A durable subscription, in the topic that has {@code usage}. */
  record OfSubscription(DurableTopicSubscription subscription, MemoryUsage usage) implements Pager {
    @Override
    public boolean hasWaitingConsumer() {
      return !subscription.isFull();
    }

    @Override
    public boolean holdsNothing() {
      return subscription.getDispatchedQueueSize() == 0;
    }

    @Override
    public void wake() throws IOException {
      subscription.dispatchPending();
    }
  }
}
