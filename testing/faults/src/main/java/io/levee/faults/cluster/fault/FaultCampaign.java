package io.levee.faults.cluster.fault;

import io.levee.faults.cluster.ClusterCampaign;
import io.levee.faults.cluster.load.Load;
import io.levee.faults.harness.Run;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.SubscriptionInfo;
import io.levee.system.ClusterBuilder;
import io.levee.system.ClusterFailure;
import io.levee.system.Setups;
import io.levee.system.TestCluster;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Injects a fault again and again into one cluster under one {@link Load}. After each round all
 * clients must make progress and all nodes must catch up.
 */
public final class FaultCampaign implements ClusterCampaign {

  private final String name;
  private final int fullRounds;
  private final Supplier<Fault> faults;

  FaultCampaign(String name, int fullRounds, Supplier<Fault> faults) {
    this.name = name;
    this.fullRounds = fullRounds;
    this.faults = faults;
  }

  /** Returns a campaign for each fault. */
  public static List<ClusterCampaign> all() {
    return List.of(
        new FaultCampaign("leader-kill", 100, LeaderKill::new),
        new FaultCampaign("leader-pause", 30, LeaderPause::new),
        new FaultCampaign("partition", 30, Partition::bothWays),
        new FaultCampaign("one-way-partition", 30, Partition::oneWay),
        new FaultCampaign("all-kill", 20, AllKill::new),
        new FaultCampaign("power-cut", 20, PowerCut::new));
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public int fullRounds() {
    return fullRounds;
  }

  @Override
  public void checkPrerequisites() throws IOException {
    try (Fault fault = faults.get()) {
      fault.checkPrerequisites();
    }
  }

  @Override
  public String run(Run run) throws IOException, InterruptedException, JMSException {
    ClusterBuilder builder =
        TestCluster.in(run.directory())
            .with(Setups.DUPLICATES_TO_DEAD_LETTERS)
            // With a short log, the faults also meet snapshots and purges.
            .adapter("raftLogRetention", "4mb");
    try (Fault fault = faults.get()) {
      fault.prepare(builder, run.directory());
      try (TestCluster cluster = builder.build();
          Load load = new Load(cluster)) {
        cluster.launch();
        load.start(run.seed());
        cluster.awaitCaughtUp();
        Map<String, Integer> variants = runRounds(run, fault, cluster, load);
        return "rounds=%d %s %s".formatted(run.rounds(), variants, finish(cluster, load));
      }
    }
  }

  /** Consumes the backlogs, checks the history and the replicas, and kills the nodes. */
  public static String finish(TestCluster cluster, Load load)
      throws InterruptedException, JMSException {
    // The first comparison includes the backlogs.
    long keys = cluster.verify().nodes().get(0).digest().orElseThrow().keys();
    String counts = load.finish();
    cluster.verify();
    requireNothingLeft(cluster);
    return counts + " equal-keys=" + keys;
  }

  /** The broker silently skips the second copy of a topic's message, so no client would see it. */
  private static void requireNothingLeft(TestCluster cluster) {
    cluster.kill();
    Path directory = cluster.nodes().get(0).directory().resolve("store");
    try (MessageStore store = LevelDbMessageStore.openReadOnly(directory, StoreOptions.DEFAULT)) {
      for (DestinationInfo info : store.destinations()) {
        long left =
            info.destination().kind() == Destination.Kind.TOPIC
                ? store.subscriptions().list(info.destination()).stream()
                    .mapToLong(SubscriptionInfo::pendingCount)
                    .sum()
                : info.messageCount();
        if (left > 0) {
          throw new ClusterFailure(
              "%s still has %d messages after the consumers got all that was sent"
                  .formatted(info.destination(), left));
        }
      }
    }
  }

  private static Map<String, Integer> runRounds(
      Run run, Fault fault, TestCluster cluster, Load load)
      throws IOException, InterruptedException, JMSException {
    Map<String, Integer> variants = new TreeMap<>();
    SplittableRandom random = new SplittableRandom(run.seed());
    for (int number = 1; number <= run.rounds(); number++) {
      long start = System.nanoTime();
      String title = "round " + number;
      cluster.nodes().forEach(node -> node.note(title));
      String variant = fault.inject(new Round(number, cluster, load, random.split()));
      cluster.awaitCaughtUp();
      load.awaitProgress();
      variants.merge(variant, 1, Integer::sum);
      run.out()
          .printf(
              Locale.ROOT, "  %s: %s, %.1f s%n", title, variant, (System.nanoTime() - start) / 1e9);
    }
    return variants;
  }
}
