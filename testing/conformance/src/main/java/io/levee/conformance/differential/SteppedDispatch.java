package io.levee.conformance.differential;

import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.thread.Task;
import org.apache.activemq.thread.TaskRunner;
import org.apache.activemq.thread.TaskRunnerFactory;

/**
 * Runs the dispatch tasks of queues on request and in name order, instead of on a thread pool.
 * Paging, priorities and competing consumers then give the same result in every run.
 */
final class SteppedDispatch extends TaskRunnerFactory {

  private final Map<String, Task> pending = new ConcurrentSkipListMap<>();

  private final Deque<Runnable> usageEvents = new ConcurrentLinkedDeque<>();
  private volatile boolean freeRunning;

  /** Changes of memory usage wake queues and spill cursors to disk, so they are deferred too. */
  ThreadPoolExecutor usageExecutor() {
    return new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>()) {
      @Override
      public void execute(Runnable event) {
        if (freeRunning) {
          super.execute(event);
        } else {
          usageEvents.add(event);
        }
      }
    };
  }

  void setFreeRunning(boolean free) {
    freeRunning = free;
  }

  @Override
  public TaskRunner createTaskRunner(Task task, String name) {
    if (!(task instanceof Queue queue) || queue.getName().equals(Burst.QUEUE)) {
      return super.createTaskRunner(task, name);
    }
    return new TaskRunner() {
      private volatile boolean stopped;

      @Override
      public void wakeup() {
        if (!stopped) {
          pending.put(name, task);
        }
      }

      @Override
      public void shutdown() {
        stopped = true;
        pending.remove(name, task);
      }

      @Override
      public void shutdown(long timeout) {
        shutdown();
      }
    };
  }

  /** Returns whether any queue had work to do. */
  boolean runPending() {
    boolean events = !usageEvents.isEmpty();
    while (!usageEvents.isEmpty()) {
      usageEvents.remove().run();
    }
    List<String> names = List.copyOf(pending.keySet());
    for (String name : names) {
      Task task = pending.remove(name);
      boolean more = task != null;
      while (more) {
        more = task.iterate();
      }
    }
    return events || !names.isEmpty();
  }
}
