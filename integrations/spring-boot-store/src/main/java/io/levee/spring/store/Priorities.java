package io.levee.spring.store;

import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;

/** Maps the priorities of jobs to the lanes of their queue. */
final class Priorities {

  private Priorities() {}

  static int lane(MessageStore store, Destination queue, JobOptions.Priority priority) {
    return 0;
  }

  static WorkQueue workQueue(MessageStore store, Destination queue, WorkQueueOptions options) {
    return store.workQueue(queue, options);
  }
}
