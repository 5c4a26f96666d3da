package io.levee.load;

import io.levee.load.Scenario.Work;
import java.util.List;

/** A work item while it runs. */
final class Task {

  final Work work;

  /** All items of the step, including this one. */
  final List<Task> step;

  /** Whether the item has the long timeout: the reference completed it, or it must complete. */
  final boolean required;

  /** The count at which the reference stalled, or {@link Scenario#ALL}. */
  final int cutoff;

  final Outcome outcome = new Outcome();
  volatile long lastProgress = System.nanoTime();

  /** Set once a consumer has subscribed. The fills of its step wait for that. */
  volatile boolean ready;

  volatile boolean cancelled;

  /** Ends a call that does not see {@link #cancelled}. */
  volatile Runnable interrupter = () -> {};

  volatile boolean finished;

  /** Set if the item ended with an exception. */
  volatile boolean failed;

  /** {@code reference} is null in the run of the reference itself. */
  Task(Work work, List<Task> step, Outcome reference, boolean promised) {
    this.work = work;
    this.step = step;
    outcome.promised = promised;
    required =
        promised || work instanceof Scenario.Audit || (reference != null && reference.completed);
    cutoff = reference == null || required ? Scenario.ALL : reference.count;
  }

  void progress() {
    lastProgress = System.nanoTime();
  }
}
