package io.levee.faults.cluster.snapshot;

import io.levee.faults.cluster.ClusterCampaign;
import io.levee.faults.cluster.ClusterHealth;
import io.levee.faults.cluster.DamagedFiles;
import io.levee.faults.cluster.load.Load;
import io.levee.faults.harness.Run;
import io.levee.faults.system.Directories;
import io.levee.store.cluster.ClusterStatus;
import io.levee.store.cluster.ReplicaStatus;
import io.levee.system.ClusterFailure;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * A benchmark: a follower with a large backlog starts on damaged files, and heals while the clients
 * run at full speed. Each round compares their rate during the heal with the rate just before it.
 */
public final class HealCampaign implements ClusterCampaign {

  private static final Duration HEAL_LIMIT = Duration.ofMinutes(20);
  private static final long POLL_MILLIS = 500;

  private final String name;
  private final long waiting;

  /** The length of the warm-up, and of the measurement before each heal. */
  private final Duration baseline;

  private record Sample(long nanos, long confirmations) {
    static Sample of(Load load) {
      return new Sample(System.nanoTime(), load.confirmations());
    }

    double secondsSince(Sample start) {
      return (nanos - start.nanos) / 1e9;
    }

    double rateSince(Sample start) {
      return (confirmations - start.confirmations) / secondsSince(start);
    }
  }

  private HealCampaign(String name, long waiting, Duration baseline) {
    this.name = name;
    this.waiting = waiting;
    this.baseline = baseline;
  }

  /** 1 million messages of 1 KiB are waiting. */
  public static HealCampaign full() {
    return new HealCampaign("heal", 1_000_000, Duration.ofSeconds(45));
  }

  /** As {@link #full}, with 20,000 messages and a measurement too short to publish. */
  public static HealCampaign small() {
    return new HealCampaign("heal-small", 20_000, Duration.ofSeconds(5));
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public int fullRounds() {
    return 1;
  }

  @Override
  public String run(Run run) throws IOException, InterruptedException, JMSException {
    Backlog backlog = new Backlog();
    try (TestCluster cluster =
        TestCluster.in(run.directory())
            .defaultJvm()
            .adapter("electionTimeoutMillis", 3_000)
            .adapter("raftLogRetention", "4mb")
            .with(Setups.DUPLICATES_TO_DEAD_LETTERS)
            .build()) {
      backlog.seed(cluster.nodes().get(0), waiting, run.directory().resolve("seed"));
      run.out().println("  seeded node a with " + backlog.size() + " messages");
      cluster.launch();
      cluster.awaitCaughtUp();
      SplittableRandom random = new SplittableRandom(run.seed());
      List<String> heals = new ArrayList<>();
      String loadCounts;
      try (Load load = new Load(cluster)) {
        load.start(run.seed());
        load.throttle(false);
        Thread.sleep(baseline.toMillis());
        for (int round = 1; round <= run.rounds(); round++) {
          TestBroker follower = cluster.others(cluster.awaitActive()).get(random.nextInt(2));
          String heal = measure(cluster, load, follower);
          run.out().printf("  round %d, node %s: %s%n", round, follower, heal);
          heals.add(heal);
        }
        loadCounts = load.finish();
      }
      // Equal replicas and an intact backlog on one of them show that the copies are complete.
      cluster.verify();
      backlog.consume(cluster.awaitActive(), backlog.size());
      return "waiting=%d %s %s".formatted(waiting, heals, loadCounts);
    }
  }

  private String measure(TestCluster cluster, Load load, TestBroker follower)
      throws IOException, InterruptedException {
    Sample first = Sample.of(load);
    Thread.sleep(baseline.toMillis());
    double before = Sample.of(load).rateSince(first);
    follower.kill();
    damage(follower);
    long setAside = DamagedFiles.setAsideMillis(follower);
    Sample start = Sample.of(load);
    follower.launch();
    awaitHeal(cluster, () -> DamagedFiles.setAsideMillis(follower) > setAside);
    Sample end = Sample.of(load);
    DamagedFiles.requireAtMostOneSet(follower.directory());
    load.awaitProgress();
    return String.format(
        Locale.ROOT,
        "heal-seconds=%.1f rate-before=%.0f/s rate-during=%.0f/s ratio=%.2f",
        end.secondsSince(start),
        before,
        end.rateSince(start),
        end.rateSince(start) / before);
  }

  /** Empties the index's tables and manifest, so that the start notices and needs a whole copy. */
  private static void damage(TestBroker node) throws IOException {
    Path store = node.directory().resolve("store");
    for (Path file : Directories.list(store)) {
      if (file.toString().matches("\\d+\\.sst|MANIFEST-\\d+")) {
        Files.write(store.resolve(file), new byte[0]);
      }
    }
  }

  /** The commit index keeps moving, so the node must reach that of the previous poll. */
  private static void awaitHeal(TestCluster cluster, BooleanSupplier hasSetFilesAside)
      throws InterruptedException {
    long start = System.nanoTime();
    long committed = Long.MAX_VALUE;
    while (true) {
      cluster.checkNotCrashed();
      ClusterStatus status = cluster.admin().status();
      if (hasSetFilesAside.getAsBoolean() && ClusterHealth.isHealthy(status, committed)) {
        return;
      }
      if (System.nanoTime() - start > HEAL_LIMIT.toNanos()) {
        throw new ClusterFailure(
            "No heal within %d minutes:%s"
                .formatted(HEAL_LIMIT.toMinutes(), ClusterHealth.describe(status)));
      }
      committed = status.leader().map(ReplicaStatus::commitIndex).orElse(Long.MAX_VALUE);
      Thread.sleep(POLL_MILLIS);
    }
  }
}
