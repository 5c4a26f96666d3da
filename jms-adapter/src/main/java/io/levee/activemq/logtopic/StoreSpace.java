package io.levee.activemq.logtopic;

import jakarta.jms.ResourceAllocationException;
import java.io.IOException;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.usage.StoreUsage;
import org.apache.activemq.usage.SystemUsage;

/**
 * The limit of the store, for messages that are kept. The broker looks at it for queues and durable
 * subscriptions only, and does there what its {@code systemUsage} says; this does the same.
 */
final class StoreSpace {

  private static final long LOOK_AGAIN_MILLIS = 1_000;

  private StoreSpace() {}

  /** Returns when there is room; senders are refused where the broker is configured so. */
  static void await(ConnectionContext context, String topic)
      throws IOException, InterruptedException, ResourceAllocationException {
    SystemUsage usage = context.getBroker().getBrokerService().getSystemUsage();
    StoreUsage store = usage.getStoreUsage();
    if (!store.isFull()) {
      return;
    }
    boolean mayRefuse = !context.isNetworkConnection();
    if (mayRefuse && usage.isSendFailIfNoSpace()) {
      throw refusal(topic);
    }
    long timeout = mayRefuse ? usage.getSendFailIfNoSpaceAfterTimeout() : 0;
    if (timeout == 0) {
      awaitOpenly(context, store);
    } else if (!store.waitForSpace(timeout)) {
      throw refusal(topic);
    }
  }

  private static void awaitOpenly(ConnectionContext context, StoreUsage store)
      throws IOException, InterruptedException {
    while (!store.waitForSpace(LOOK_AGAIN_MILLIS)) {
      if (context.getStopping().get()) {
        throw new IOException("The connection closed while a send was blocked by the store limit.");
      }
    }
  }

  private static ResourceAllocationException refusal(String topic) {
    return new ResourceAllocationException(
        "Persistent store is Full: cannot append to log topic " + topic);
  }
}
