package io.levee.faults.cluster.snapshot;

import io.levee.faults.cluster.ClusterCampaign;
import io.levee.faults.cluster.load.Load;
import io.levee.faults.harness.Run;
import io.levee.store.cluster.Verification;
import io.levee.system.ClusterFailure;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * In each round a follower is down until the Raft log has moved on without it. Its snapshot install
 * is interrupted once. Then the replicas must be equal, and the new copy must serve the backlog.
 */
public final class SnapshotCampaign implements ClusterCampaign {

  private static final long MIB = 1 << 20;
  private static final List<Interruption> INTERRUPTIONS = List.of(Interruption.values());

  /** Purging is periodic and removes whole segments, so the log overshoots its retention. */
  private static final int MAX_LOG_IN_RETENTIONS = 5;

  /** A node that has sent a snapshot does not purge for this long, so the receiver can catch up. */
  private static final Duration PURGE_DELAY = Duration.ofSeconds(60);

  private static final int MISSED_IN_RETENTIONS = 10;

  private final String name;
  private final long waiting;
  private final long retentionBytes;

  /** Sent while the follower is down, and consumed from the new copy. */
  private final long missed;

  private SnapshotCampaign(String name, long waiting, long retentionBytes) {
    this.name = name;
    this.waiting = waiting;
    this.retentionBytes = retentionBytes;
    this.missed = MISSED_IN_RETENTIONS * retentionBytes / Backlog.BODY_BYTES;
  }

  /** At least 1 million messages of 1 KiB are waiting during every install. */
  public static SnapshotCampaign full() {
    return new SnapshotCampaign("snapshot", 1_000_000, 8 * MIB);
  }

  /** As {@link #full}, with 100,000 messages. */
  public static SnapshotCampaign small() {
    return new SnapshotCampaign("snapshot-small", 100_000, 4 * MIB);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public int fullRounds() {
    return INTERRUPTIONS.size();
  }

  @Override
  public String run(Run run) throws Exception {
    Backlog backlog = new Backlog();
    try (TestCluster cluster =
        TestCluster.in(run.directory())
            .defaultJvm() // without C2, hashing gigabytes for verify takes minutes
            .adapter("electionTimeoutMillis", 3_000)
            .adapter("raftLogRetention", retentionBytes)
            .with(Setups.DUPLICATES_TO_DEAD_LETTERS)
            .build()) {
      backlog.seed(cluster.nodes().get(0), waiting, run.directory().resolve("seed"));
      run.out().println("  seeded node a with " + backlog.size() + " messages");
      cluster.launch();
      cluster.awaitCaughtUp();
      SplittableRandom random = new SplittableRandom(run.seed());
      LongSummaryStatistics logBytes = new LongSummaryStatistics();
      String loadCounts;
      try (Load load = new Load(cluster)) {
        load.start(run.seed());
        for (int round = 0; round < run.rounds(); round++) {
          load.awaitProgress();
          TestBroker follower = cluster.others(cluster.awaitActive()).get(random.nextInt(2));
          leaveBehind(cluster, follower, backlog, logBytes);
          Interruption interruption = INTERRUPTIONS.get(round % INTERRUPTIONS.size());
          String install = install(cluster, follower, interruption, random);
          cluster.admin().transfer(follower.id(), TestCluster.TIMEOUT);
          backlog.consume(cluster.awaitActiveAmong(List.of(follower)), missed);
          run.out().printf("  %d node %s, %s: %s%n", round, follower, interruption, install);
        }
        loadCounts = load.finish();
      }
      backlog.consume(cluster.awaitActive(), backlog.size());
      cluster.verify();
      return "installs=%d waiting=%d largest-log-mib=%d %s"
          .formatted(run.rounds(), waiting, logBytes.getMax() / MIB, loadCounts);
    }
  }

  private void leaveBehind(
      TestCluster cluster, TestBroker follower, Backlog backlog, LongSummaryStatistics logBytes)
      throws Exception {
    follower.kill();
    Thread.sleep(PURGE_DELAY.toMillis());
    List<TestBroker> running = cluster.others(follower);
    backlog.append(
        cluster.awaitActive(),
        missed,
        () -> running.forEach(node -> logBytes.accept(NodeFiles.raftLogBytes(node))));
    if (logBytes.getMax() > MAX_LOG_IN_RETENTIONS * retentionBytes) {
      throw new ClusterFailure(
          "A Raft log grew to %d bytes while node %s was down. The retention is %d bytes."
              .formatted(logBytes.getMax(), follower, retentionBytes));
    }
  }

  private String install(
      TestCluster cluster, TestBroker follower, Interruption interruption, SplittableRandom random)
      throws Exception {
    long bytes = (long) (waiting * Backlog.BODY_BYTES * random.nextDouble(0.1, 0.6));
    follower.launch();
    cluster.await(
        "node " + follower + " to receive " + bytes + " bytes of a snapshot",
        () -> NodeFiles.incomingBytes(follower) >= bytes);
    interruption.inject(cluster, follower);
    long start = System.nanoTime();
    cluster.awaitCaughtUp();
    long caughtUp = System.nanoTime();
    Verification.Digest digest = cluster.verify().nodes().get(0).digest().orElseThrow();
    return "interrupted at %d MiB, caught up in %d s, equal in %d keys and %d MiB after %d s"
        .formatted(
            bytes / MIB,
            TimeUnit.NANOSECONDS.toSeconds(caughtUp - start),
            digest.keys(),
            digest.bytes() / MIB,
            TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - caughtUp));
  }
}
