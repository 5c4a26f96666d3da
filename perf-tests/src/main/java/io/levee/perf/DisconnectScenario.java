package io.levee.perf;

import io.levee.perf.work.Done;
import io.levee.perf.work.RemoteLoad;
import io.levee.store.cluster.ClusterStatus;
import io.levee.system.TestCluster;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Checks that the short inactivity timeout of a cluster drops no client under load or in outages.
 */
@Command(name = "disconnects", description = "Counts disconnects from a cluster at full load.")
final class DisconnectScenario extends NetworkScenario {

  private static final double MAX_ROUND_SECONDS = 30;
  private static final RemoteLoad.Shape FLOW = new RemoteLoad.Shape("flow", 64, 8, 0, 1024);
  private static final RemoteLoad.Shape BATCH = new RemoteLoad.Shape("batch", 8, 8, 100, 1024);

  @Option(names = "--seconds", description = "Length of the load.", defaultValue = "600")
  private double seconds;

  @Option(
      names = "--outages",
      split = ",",
      paramLabel = "SECONDS",
      description = "Network outages of these lengths instead of the load. Needs root.")
  private List<Integer> outages;

  @Mixin private BrokerOptions brokers;

  @Override
  public Integer call() throws Exception {
    return outages == null ? super.call() : callInNamespace();
  }

  @Override
  void measure(Workplace workplace) throws Exception {
    if (outages != null) {
      require(outages.stream().allMatch(length -> length > 0), "--outages must be positive.");
      new Outages(this, brokers, outages).measure(workplace);
      return;
    }
    require(seconds > 0, "--seconds must be positive.");
    try (TestCluster cluster = brokers.replicated(workplace.fresh("cluster")).build()) {
      try {
        measure(cluster);
      } catch (Exception e) {
        BrokerOptions.printLogs(cluster);
        throw e;
      }
      if (!allHeld()) {
        BrokerOptions.printLogs(cluster);
      }
    }
  }

  /** The two loads take turns, so there are idle connections too, which live on keep-alives. */
  private void measure(TestCluster cluster) throws Exception {
    cluster.launch();
    cluster.awaitCaughtUp();
    long firstTerm = term(cluster);
    String url = RecommendedUrl.of(cluster, "tcp");
    int rounds = (int) Math.ceil(seconds / (2 * MAX_ROUND_SECONDS));
    try (RemoteLoad flow = new RemoteLoad(url, FLOW);
        RemoteLoad batch = new RemoteLoad(url, BATCH)) {
      long messages = 0;
      for (int round = 0; round < rounds; round++) {
        for (RemoteLoad load : List.of(flow, batch)) {
          Done done = load.run(seconds / (2 * rounds));
          messages += done.operations();
          print(
              "  %,d messages, %d disconnects", messages, flow.disconnects() + batch.disconnects());
        }
      }
      metric("messages", (double) messages, "messages");
      metric("elections", (double) (term(cluster) - firstTerm), "terms");
      atMost("disconnects", (double) (flow.disconnects() + batch.disconnects()), 0, "times");
    }
  }

  private static long term(TestCluster cluster) {
    return cluster
        .status()
        .flatMap(ClusterStatus::leader)
        .orElseThrow(() -> new IllegalStateException("The cluster has no leader."))
        .term();
  }
}
