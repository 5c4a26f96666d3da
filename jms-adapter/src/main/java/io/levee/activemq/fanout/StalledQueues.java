package io.levee.activemq.fanout;

import io.levee.activemq.limit.DestinationSettings;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.activemq.broker.region.Destination;

/**
 * The queues in which a droppable copy has timed out, until a later copy finds room there. Sends
 * that have waited behind that copy for as long do not wait again. Thread-safe.
 */
final class StalledQueues {

  private final Set<Destination> queues =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  void timedOut(Destination queue) {
    queues.add(queue);
  }

  void hasRoom(Destination queue) {
    queues.remove(queue);
  }

  /** Whether a send that has waited since {@code sinceMillis} has used up the queue's timeout. */
  boolean isOverdue(Destination queue, long sinceMillis) {
    long timeout = DestinationSettings.timeoutMillis(queue);
    return timeout > 0
        && queues.contains(queue)
        && System.currentTimeMillis() - sinceMillis >= timeout;
  }
}
