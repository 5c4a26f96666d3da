package io.levee.faults.cluster.swarm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.levee.faults.archive.ArchiveFault;
import io.levee.faults.archive.ArchiveOracle;
import io.levee.faults.archive.ArchiveVolume;
import io.levee.faults.archive.DamagedFile;
import io.levee.faults.history.Finding;
import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.system.ClusterBuilder;
import io.levee.system.ClusterFailure;
import io.levee.system.TestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The archive that all nodes share. Every second round has a fault on its disk, and after each
 * round it must catch up and restore what the clients have recorded.
 */
final class SharedArchive implements ClusterSwarm.Rounds {

  private static final long DISK_BYTES = 4L << 30;

  /** A few rounds, so that leaders write bases and prune what their predecessors wrote. */
  private static final long RETENTION_MILLIS = 45_000;

  /** The leader archives once a second. */
  private static final long STALL_MILLIS = 1_200;

  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(30);
  private static final int RANDOM_RESTORES = 2;
  private static final Pattern GAP = Pattern.compile(" has a gap, because ");
  private static final Pattern SNAPSHOT = Pattern.compile(" has copied \\d+ bytes from ");

  private final ArchiveVolume volume;
  private final ArchiveOptions options;
  private final Path restored;
  private final SplittableRandom random;
  private final List<ArchiveFault> deck = new ArrayList<>();
  private Rig rig;
  private ArchiveOracle oracle;
  private int rounds;
  private long reportedGaps;

  SharedArchive(ClusterBuilder cluster, Path directory, long seed) throws IOException {
    volume = ArchiveVolume.mounted(directory.resolve("archive-disk"), DISK_BYTES);
    options = ArchiveOptions.of(volume.archive()).withRetentionMillis(RETENTION_MILLIS);
    restored = directory.resolve("restored");
    random = new SplittableRandom(~seed);
    cluster
        .adapter("archiveDirectory", volume.archive().toAbsolutePath())
        .adapter("archiveRetentionMillis", RETENTION_MILLIS);
  }

  @Override
  public void begin(Rig aged) throws IOException, InterruptedException {
    rig = aged;
    oracle =
        new ArchiveOracle(
            options,
            restored,
            rig.load()::compare,
            result -> rig.tally().add("archive-" + result, 1));
    try {
      check(false);
    } catch (Finding.Failure e) {
      throw failure(e);
    }
  }

  @Override
  public void run(Plan plan, SwarmRound round) throws IOException, InterruptedException {
    // The damage can hit commits that are not archived yet.
    boolean mayReportGap =
        plan.disk() == DiskFault.STORE_RUNNING || plan.disk() == DiskFault.STORE_STOPPED;
    if (mayReportGap) {
      oracle.allowLoss();
    }
    try {
      if (++rounds % 2 == 1) {
        round.run();
      } else {
        ArchiveFault fault = deal();
        rig.tally().add(fault.toString(), 1);
        // A leader that cannot read its archive takes it for lost.
        mayReportGap |= fault != ArchiveFault.FULL && fault != ArchiveFault.HUNG;
        if (fault == ArchiveFault.DAMAGE) {
          damage(round);
        } else {
          long snapshots = countInLogs(SNAPSHOT);
          outage(fault, round);
          // A snapshot has no backlog, and a full disk gives it up. That node may lead next.
          if (countInLogs(SNAPSHOT) > snapshots || plan.disk() == DiskFault.FULL) {
            oracle.allowLoss();
            mayReportGap = true;
          }
        }
      }
      check(mayReportGap);
    } catch (Finding.Failure e) {
      throw failure(e);
    }
  }

  private static ClusterFailure failure(Finding.Failure e) {
    return new ClusterFailure(e.finding() + ": " + e.getMessage(), e);
  }

  private ArchiveFault deal() {
    if (deck.isEmpty()) {
      deck.addAll(EnumSet.range(ArchiveFault.FULL, ArchiveFault.DAMAGE));
    }
    return deck.remove(random.nextInt(deck.size()));
  }

  private void outage(ArchiveFault fault, SwarmRound round)
      throws IOException, InterruptedException {
    TestBroker leader = rig.cluster().awaitActive();
    rig.report(leader, fault.toString());
    volume.interrupt(fault, leader.handle(), random);
    try {
      commit();
      Thread.sleep(STALL_MILLIS);
      if (fault.holdsThreads()) { // so the round's kills and pauses have to wait
        commit();
        transferLeadership();
        commit();
        volume.resume();
      }
      round.run();
      commit();
    } finally {
      volume.resume();
    }
  }

  private void damage(SwarmRound round) throws IOException, InterruptedException {
    TestBroker leader = rig.cluster().awaitActive();
    DamagedFile file = volume.damage(leader.handle(), ArchiveFault.DAMAGE, random);
    rig.report(leader, "in the archive, " + file);
    oracle.checkDamage(file);
    oracle.restoreNewest();
    volume.remove(file);
    round.run();
  }

  private void commit() throws InterruptedException {
    rig.burst(COMMIT_LIMIT);
    rig.idle();
  }

  private void transferLeadership() throws InterruptedException {
    TestBroker successor = rig.cluster().others(rig.cluster().awaitActive()).get(random.nextInt(2));
    rig.cluster().admin().transfer(successor.id(), Recovery.LIMIT);
  }

  private void check(boolean mayReportGap) throws IOException, InterruptedException {
    Instant recovered = Instant.now();
    rig.burst(Recovery.LIMIT);
    rig.idle();
    oracle.settle(range -> range.lastTime().isAfter(recovered), Recovery.LIMIT);
    oracle.restoreNewest();
    for (int i = 0; i < RANDOM_RESTORES; i++) {
      oracle.restoreAtRandom(random);
    }
    long before = reportedGaps;
    reportedGaps = countInLogs(GAP);
    rig.tally().add("archive-reported-gaps", Math.toIntExact(reportedGaps - before));
    if (reportedGaps > before && !mayReportGap) {
      throw Finding.ARCHIVE_GAP.failure("a node's log says that the archive has a gap");
    }
  }

  private long countInLogs(Pattern event) throws IOException {
    long count = 0;
    for (TestBroker node : rig.cluster().nodes()) {
      try (Stream<String> lines = Files.lines(node.log(), ISO_8859_1)) {
        count += lines.filter(event.asPredicate()).count();
      }
    }
    return count;
  }

  @Override
  public void close() throws IOException {
    volume.close();
  }
}
