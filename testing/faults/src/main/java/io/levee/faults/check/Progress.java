package io.levee.faults.check;

import io.levee.faults.harness.Check;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Requires that each client of each workload commits again after each round. */
public record Progress(Duration limit) implements Check<Object> {
  public static final Progress EVENTUALLY = new Progress(Run.LIMIT);

  /** The first of these can belong to transactions that began before the fault. */
  private static final int COMMITS = 5;

  /** Returns the one among the campaign's checks, or else {@link #EVENTUALLY}. */
  public static Progress of(Run run) {
    return run.check(Progress.class).orElse(EVENTUALLY);
  }

  @Override
  public void afterRound(Run run, Object topology) throws Exception {
    await(run);
  }

  @Override
  public void atEnd(Run run, Object topology) {}

  /** Waits until each client has had new confirmations. A fault can call it too. */
  public void await(Run run) throws InterruptedException {
    await(run.history(), clients(run), run::requireAlive);
  }

  /** For a test outside a campaign. The wait keeps calling {@code watch}, which may throw. */
  public void await(History history, List<String> clients, Runnable watch)
      throws InterruptedException {
    long start = System.nanoTime();
    Map<String, Long> behind = new TreeMap<>();
    clients.forEach(client -> behind.put(client, history.commits(client) + COMMITS));
    while (!behind.isEmpty()) {
      watch.run();
      if (System.nanoTime() - start > limit.toNanos()) {
        throw Finding.STALLED.failure(
            "The clients %s did not resume within %d s"
                .formatted(behind.keySet(), limit.toSeconds()));
      }
      Thread.sleep(20);
      behind.entrySet().removeIf(client -> history.commits(client.getKey()) >= client.getValue());
    }
  }

  /** Returns the commits of all clients so far. */
  public static long commits(Run run) {
    return clients(run).stream().mapToLong(run.history()::commits).sum();
  }

  private static List<String> clients(Run run) {
    return run.workloads().stream().flatMap(each -> each.clients().stream()).toList();
  }
}
