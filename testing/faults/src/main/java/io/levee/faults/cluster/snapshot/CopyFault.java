package io.levee.faults.cluster.snapshot;

import io.levee.faults.check.Progress;
import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.DamagedFiles;
import io.levee.faults.cluster.Recovery;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Option;
import io.levee.faults.harness.Round;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload.Pace;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Directories;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** The faults after which a follower needs a copy of the {@link Backlog}. */
public enum CopyFault implements Fault<Brokers> {
  /** A follower is down until the Raft log has moved on. It is killed during its install. */
  FOLLOWER_KILLED,
  LEADER_KILLED,
  FOLLOWER_PAUSED,

  /**
   * A follower starts on damaged files, and heals while the clients run at full speed. This is a
   * benchmark too: it compares their rate during the heal with the rate just before it.
   */
  DAMAGED;

  /** The length of a warm-up, and of the measurement before each heal. */
  public static final Option BASELINE =
      Option.count("--baseline-seconds", 45, "of the measurement before each heal");

  /** Longer than the 30 s after which the sender gives up a stalled transfer. */
  private static final Duration PAUSE = Duration.ofSeconds(40);

  /** A node that has sent a snapshot does not purge for this long, so the receiver can catch up. */
  private static final Duration PURGE_DELAY = Duration.ofSeconds(60);

  private static final Duration HEAL_LIMIT = Duration.ofMinutes(20);

  /** Purging is periodic and removes whole segments, so the log overshoots its retention. */
  private static final int MAX_LOG_IN_RETENTIONS = 5;

  @Override
  public Heal inject(Round<? extends Brokers> round) throws Exception {
    TestCluster cluster = round.topology().cluster();
    TestBroker follower = cluster.others(cluster.awaitActive()).get(round.random().nextInt(2));
    if (this == DAMAGED) {
      damage(round, cluster, follower);
    } else {
      interruptInstall(round, cluster, follower);
    }
    return Heal.NONE;
  }

  private void interruptInstall(
      Round<? extends Brokers> round, TestCluster cluster, TestBroker follower) throws Exception {
    Run run = round.run();
    Backlog backlog = run.workload(Backlog.class);
    long bytes = (long) (backlog.size() * Backlog.BODY_BYTES * round.random().nextDouble(0.1, 0.6));
    long missed = leaveBehind(run, cluster, follower, backlog);
    File incoming = follower.directory().resolve("incoming").toFile();
    follower.launch();
    run.await(
        "node " + follower + " to receive " + bytes + " bytes of a snapshot",
        () -> size(incoming) >= bytes);
    TestBroker victim = this == LEADER_KILLED ? cluster.awaitActive() : follower;
    victim.pause(); // the follower deletes its partial copy as soon as the stream fails
    Finding.FAILED.unless(
        incoming.exists(), "Node " + follower + " had its snapshot before the interruption");
    if (this == FOLLOWER_PAUSED) {
      Thread.sleep(PAUSE.toMillis());
      victim.resume();
    } else {
      victim.kill();
    }
    long start = System.nanoTime();
    round.topology().recover();
    run.print(
        "node %s: interrupted at %d MiB, caught up in %.0f s"
            .formatted(follower, bytes >> 20, secondsSince(start)));
    round.topology().verify();
    cluster.admin().transfer(follower.id(), TestCluster.TIMEOUT);
    backlog.consume(cluster.awaitActiveAmong(List.of(follower)), missed);
  }

  /** Returns the number of messages that were sent while the follower was down. */
  private static long leaveBehind(
      Run run, TestCluster cluster, TestBroker follower, Backlog backlog) throws Exception {
    follower.kill();
    Thread.sleep(PURGE_DELAY.toMillis());
    long missed = 10 * backlog.retentionBytes / Backlog.BODY_BYTES;
    backlog.append(
        cluster.awaitActive(),
        missed,
        () -> {
          for (TestBroker node : cluster.others(follower)) {
            long bytes = size(node.directory().resolve("raft").toFile());
            run.tally().max("raft log", "largest-mib", bytes >> 20);
            Finding.SPACE_NOT_FREED.unless(
                bytes <= MAX_LOG_IN_RETENTIONS * backlog.retentionBytes,
                "A Raft log grew to %d bytes while node %s was down. The retention is %d bytes."
                    .formatted(bytes, follower, backlog.retentionBytes));
          }
        });
    return missed;
  }

  private static void damage(Round<?> round, TestCluster cluster, TestBroker follower)
      throws Exception {
    Run run = round.run();
    int seconds = run.options().number(BASELINE);
    run.setPace(Pace.FULL);
    TimeUnit.SECONDS.sleep(round.number() == 0 ? seconds : 0);
    long commits = Progress.commits(run);
    TimeUnit.SECONDS.sleep(seconds);
    double before = (double) (Progress.commits(run) - commits) / seconds;
    follower.kill();
    // Without the index's tables and manifest, the start notices and needs a whole copy.
    Path store = follower.directory().resolve("store");
    for (Path file : Directories.list(store)) {
      if (file.toString().matches("\\d+\\.sst|MANIFEST-\\d+")) {
        Files.write(store.resolve(file), new byte[0]);
      }
    }
    long setAside = DamagedFiles.setAsideMillis(follower);
    long start = System.nanoTime();
    commits = Progress.commits(run);
    follower.launch();
    new Recovery(cluster)
        .awaitHealthy(
            HEAL_LIMIT,
            () -> DamagedFiles.setAsideMillis(follower) > setAside ? "" : "no files are set aside");
    double during = (Progress.commits(run) - commits) / secondsSince(start);
    run.print(
        String.format(
            Locale.ROOT,
            "heal-seconds=%.1f rate-before=%.0f/s rate-during=%.0f/s ratio=%.2f",
            secondsSince(start),
            before,
            during,
            during / before));
    DamagedFiles.requireAtMostOneSet(follower.directory());
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  /** Unlike {@code Files.walk}, this tolerates files that the node deletes meanwhile. */
  private static long size(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Arrays.stream(children).mapToLong(CopyFault::size).sum();
  }
}
