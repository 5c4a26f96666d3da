package io.levee.perf.baseline;

import io.levee.perf.process.Build;
import io.levee.perf.work.StoredFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Runs workloads in child JVMs, in order, and deletes each store after its last use. */
final class Runner {

  /** The workloads of a chain share one store: each starts from what the previous one left. */
  private static final List<List<Workload>> CHAINS =
      List.of(
          List.of(
              Workload.FILL_1,
              Workload.OPEN_CLEAN,
              Workload.WRITE_UNTIL_KILLED,
              Workload.OPEN_KILLED,
              Workload.DRAIN),
          List.of(Workload.PLAIN_FILE),
          List.of(Workload.FILL_100, Workload.COLD_DRAIN),
          List.of(Workload.TRANSACTIONS),
          List.of(Workload.LARGE_BODIES),
          List.of(Workload.ONE_CLIENT),
          List.of(Workload.XA),
          List.of(Workload.TOPIC_APPEND, Workload.TOPIC_REPLAY),
          List.of(Workload.JSON_FILL, Workload.JSON_DRAIN));

  private final Map<Side, Build> builds;
  private final Set<Workload> wanted;
  private final Scale scale;
  private final Path root;
  private final Results results = new Results();

  Runner(Map<Side, Build> builds, Set<Workload> wanted, Scale scale, Path root) {
    this.builds = builds;
    this.wanted = wanted;
    this.scale = scale;
    this.root = root;
  }

  Results run(int rounds) throws IOException, InterruptedException {
    for (int round = 0; round < rounds; round++) {
      for (List<Workload> chain : CHAINS) {
        for (Side side : Side.order(round)) {
          // The plain file does not depend on the build, so it runs once per round.
          if (side == Side.CURRENT || !chain.contains(Workload.PLAIN_FILE)) {
            runChain(side, chain);
          }
        }
      }
    }
    runDiskReclaim();
    if (wanted.contains(Workload.BACKLOG_FILL) || wanted.contains(Workload.BACKLOG_LARGE)) {
      runBacklog(rounds);
    }
    return results;
  }

  /** Stops after the last wanted workload. */
  private void runChain(Side side, List<Workload> chain) throws IOException, InterruptedException {
    Path store = store(side, chain.get(0));
    List<Workload> left = chain;
    while (left.stream().anyMatch(wanted::contains)) {
      if (!runChild(side, left.get(0), store)) {
        left.forEach(workload -> results.fail(side, workload));
        break;
      }
      left = left.subList(1, left.size());
    }
    StoredFiles.delete(store.getParent());
  }

  /** Each child starts when the previous one is idle, so that the idle waits overlap. */
  private void runDiskReclaim() throws IOException, InterruptedException {
    List<IdleChild> children = new ArrayList<>();
    try {
      for (Workload workload : List.of(Workload.DISK_1_IN_100, Workload.DISK_1_IN_1000)) {
        if (wanted.contains(workload)) {
          for (Side side : Side.order(children.size() / 2)) {
            ChildJvm child = new ChildJvm(builds.get(side), workload, store(side, workload), scale);
            children.add(new IdleChild(side, workload, child));
            child.awaitReady(); // A failure is recorded below, from the exit status.
          }
        }
      }
      for (IdleChild idle : children) {
        collect(idle.side(), idle.workload(), idle.jvm().awaitResult());
        StoredFiles.delete(store(idle.side(), idle.workload()).getParent());
      }
    } finally {
      children.forEach(idle -> idle.jvm().close());
    }
  }

  /** Fills the large backlog once. Sending and consuming leave its size unchanged. */
  private void runBacklog(int rounds) throws IOException, InterruptedException {
    Path large = store(Side.CURRENT, Workload.BACKLOG_LARGE);
    boolean completed = runChild(Side.CURRENT, Workload.BACKLOG_FILL, large);
    for (int round = 0; completed && round < rounds; round++) {
      for (Side position : Side.order(round)) {
        if (position == Side.BASELINE) {
          runChain(Side.CURRENT, List.of(Workload.BACKLOG_SMALL));
        } else {
          completed = runChild(Side.CURRENT, Workload.BACKLOG_LARGE, large);
        }
      }
    }
    if (!completed) {
      results.fail(Side.CURRENT, Workload.BACKLOG_FILL);
    }
    StoredFiles.delete(large.getParent());
  }

  private boolean runChild(Side side, Workload workload, Path store)
      throws IOException, InterruptedException {
    try (ChildJvm child = new ChildJvm(builds.get(side), workload, store, scale)) {
      if (workload == Workload.WRITE_UNTIL_KILLED) {
        return child.awaitReady();
      }
      return collect(side, workload, child.awaitResult());
    }
  }

  /** Records and logs the outcome. A failure does not end the run: the other rows are useful. */
  private boolean collect(Side side, Workload workload, Optional<Map<Metric, Double>> outcome) {
    outcome.ifPresentOrElse(
        metrics -> results.add(side, workload, metrics), () -> results.fail(side, workload));
    String summary = outcome.map(Runner::summary).orElse("failed");
    System.err.printf("%-8s %-14s %s%n", side, workload.label(), summary);
    return outcome.isPresent();
  }

  private static String summary(Map<Metric, Double> metrics) {
    return metrics.entrySet().stream()
        .map(entry -> entry.getKey().format(entry.getValue()))
        .collect(Collectors.joining(", "));
  }

  /** The parent directory also holds the child's warm-up store and temporary files. */
  private Path store(Side side, Workload workload) {
    return root.resolve(side + "-" + workload.label()).resolve("store");
  }

  private record IdleChild(Side side, Workload workload, ChildJvm jvm) {}
}
