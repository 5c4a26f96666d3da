package io.levee.faults.check;

import io.levee.faults.harness.Check;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload;
import io.levee.faults.history.Finding;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Requires that each client of each workload commits again after each round. */
public record Progress(Duration limit) implements Check<Object> {
  public static final Progress EVENTUALLY = new Progress(Run.LIMIT);

  /** The first of these can belong to transactions that began before the fault. */
  private static final int COMMITS = 5;

  @Override
  public void afterRound(Run run, Object topology) throws Exception {
    await(run);
  }

  /** Waits until each client has had new confirmations. A fault can call it too. */
  public void await(Run run) throws Exception {
    Map<String, Long> behind = new TreeMap<>();
    for (Workload workload : run.workloads()) {
      workload
          .clients()
          .forEach(client -> behind.put(client, run.history().commits(client) + COMMITS));
    }
    run.reaches(
        limit,
        () -> {
          behind
              .entrySet()
              .removeIf(client -> run.history().commits(client.getKey()) >= client.getValue());
          return behind.isEmpty();
        });
    Finding.STALLED.unless(
        behind.isEmpty(),
        "The clients %s did not resume within %d s".formatted(behind.keySet(), limit.toSeconds()));
  }

  /** Returns the commits of all clients so far. */
  public static long commits(Run run) {
    return run.workloads().stream()
        .flatMap(each -> each.clients().stream())
        .mapToLong(run.history()::commits)
        .sum();
  }
}
