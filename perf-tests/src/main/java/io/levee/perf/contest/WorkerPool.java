package io.levee.perf.contest;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Idle peer JVMs that are kept for the next trial or sync delay, so that their compiled code is
 * reused.
 */
public final class WorkerPool implements AutoCloseable {

  private final List<WorkerProcess> idle = new ArrayList<>();

  /** Starts empty. */
  public WorkerPool() {}

  boolean has(String contestant) {
    return idle.stream().anyMatch(each -> each.contestant().equals(contestant));
  }

  /** Removes and returns a JVM in which this peer has run before. */
  Optional<WorkerProcess> take(String contestant) {
    Optional<WorkerProcess> found =
        idle.stream().filter(each -> each.contestant().equals(contestant)).findFirst();
    found.ifPresent(idle::remove);
    return found;
  }

  /** Stops the JVM's broker or store, and keeps the JVM. */
  void release(WorkerProcess process) throws IOException {
    idle.add(process); // first, so that close() ends it if stopping fails
    process.closeWork();
  }

  /** Ends the idle JVMs. */
  public void clear() throws IOException {
    for (WorkerProcess each : idle) {
      each.exit();
    }
    idle.clear();
  }

  @Override
  public void close() throws IOException {
    clear();
  }
}
