package io.levee.spring.store;

import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.PriorityLanes;

/**
 * Maps the priorities of jobs to the lanes of their queue. Normal jobs use lane 0, like every other
 * way into a queue. A queue gets its {@link PriorityLanes} with its first job of another priority.
 */
final class Priorities {

  private Priorities() {}

  /** In a queue that the application has declared with lanes, lane 0 is already the first. */
  static int lane(MessageStore store, Destination queue, JobOptions.Priority priority) {
    if (priority == JobOptions.Priority.NORMAL) {
      return 0;
    }
    DestinationInfo info = store.find(queue).filter(it -> it.options().lanes() > 1).orElse(null);
    if (info == null) {
      store.addPriorityLanes(queue);
      return lane(store, queue, priority);
    }
    if (priority == JobOptions.Priority.LOW) {
      return info.options().lanes() - 1;
    }
    return PriorityLanes.wereAdded(store, info) ? PriorityLanes.HIGH : 0;
  }
}
