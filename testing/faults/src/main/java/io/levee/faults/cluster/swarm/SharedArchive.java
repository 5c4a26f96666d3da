package io.levee.faults.cluster.swarm;

import io.levee.faults.archive.ArchiveOracle;
import io.levee.faults.archive.ArchiveVolume;
import io.levee.faults.archive.ArchiveVolume.ArchiveFault;
import io.levee.faults.archive.DamagedFile;
import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.Recovery;
import io.levee.faults.cluster.load.Queues;
import io.levee.faults.harness.Campaign;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Round;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload;
import io.levee.faults.history.Finding;
import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The archive that all brokers share. After each round it must catch up, and restore what the
 * clients of {@link Queues} have recorded.
 */
public final class SharedArchive implements Workload {

  /** A fault on the archive's disk, which lasts through the round's other faults if it can. */
  public record DiskOutage(ArchiveFault fault) implements Fault<Brokers> {
    @Override
    public Heal inject(Round<? extends Brokers> round) throws Exception {
      return round.run().workload(SharedArchive.class).inject(fault, round);
    }

    @Override
    public String toString() {
      return fault.toString();
    }
  }

  private static final List<ArchiveFault> FAULTS =
      List.copyOf(EnumSet.range(ArchiveFault.FULL, ArchiveFault.DAMAGE));
  private static final long DISK_BYTES = 4L << 30;

  /** A few rounds, so that brokers write bases and prune what their predecessors wrote. */
  private static final long RETENTION_MILLIS = 45_000;

  /** A broker archives once a second. */
  private static final long STALL_MILLIS = 1_200;

  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(30);
  private static final Pattern GAP = Pattern.compile(" has a gap, because ");
  private static final Pattern SNAPSHOT = Pattern.compile(" has copied \\d+ bytes from ");

  private final Run run;
  private final Brokers brokers;
  private final ArchiveVolume volume;
  private final ArchiveOracle oracle;
  private final SplittableRandom random;
  private boolean mayReportGap;
  private long reportedGaps;

  /** Its snapshots during an outage can lose commits; -1 in a round without one. */
  private long snapshotsBeforeOutage = -1;

  public SharedArchive(Run run, Brokers brokers) throws IOException {
    this.run = run;
    this.brokers = brokers;
    random = run.random();
    volume = ArchiveVolume.mounted(run.directory().resolve("archive-disk"), DISK_BYTES);
    oracle =
        new ArchiveOracle(
            ArchiveOptions.of(volume.archive()).withRetentionMillis(RETENTION_MILLIS),
            run.directory().resolve("restored"),
            (restored, moment) -> run.workload(Queues.class).compare(restored, moment),
            result -> run.count("archive", result));
    brokers
        .settings()
        .adapter("archiveDirectory", volume.archive())
        .adapter("archiveRetentionMillis", RETENTION_MILLIS);
  }

  /**
   * Gives each round a fault, and every second one a fault of the archive before that. All pairs
   * come in turn, as long as the lengths of the two lists have no common divisor.
   */
  public static <T extends Brokers> List<Fault<? super T>> plan(
      int round, List<Fault<? super T>> faults, SplittableRandom unused) {
    int turn = round / 2;
    DiskOutage outage = new DiskOutage(FAULTS.get(turn % FAULTS.size()));
    return round % 2 == 0
        ? List.of(Campaign.deal(faults, turn))
        : List.of(outage, faults.get(turn % faults.size()));
  }

  @Override
  public void start() {}

  private Fault.Heal inject(ArchiveFault fault, Round<?> round) throws Exception {
    TestBroker writer = brokers.active();
    writer.note(fault.toString());
    // A broker that cannot read its archive takes it for lost.
    mayReportGap |= fault != ArchiveFault.FULL && fault != ArchiveFault.HUNG;
    if (fault == ArchiveFault.DAMAGE) {
      DamagedFile file = volume.damage(writer.handle(), fault, random);
      run.print("in the archive, " + file);
      oracle.checkDamage(file);
      oracle.restoreNewest();
      volume.remove(file);
      return Fault.Heal.NONE;
    }
    snapshotsBeforeOutage = countInLogs(SNAPSHOT);
    if (round.faults().contains(DiskFault.FULL)) {
      allowLoss(); // a full disk gives up the backlog
    }
    volume.interrupt(fault, writer.handle(), random);
    commit(COMMIT_LIMIT);
    Thread.sleep(STALL_MILLIS);
    if (fault.holdsThreads()) { // so the round's kills and pauses have to wait
      commit(COMMIT_LIMIT);
      if (brokers.shape() == Brokers.Shape.CLUSTER) {
        TestCluster cluster = brokers.cluster();
        cluster
            .admin()
            .transfer(cluster.others(brokers.active()).get(random.nextInt(2)).id(), Recovery.LIMIT);
        commit(COMMIT_LIMIT);
      }
      volume.resume();
    }
    return () -> {
      brokers.recover();
      commit(COMMIT_LIMIT);
      volume.resume();
    };
  }

  /** Accepts a recorded gap in this round. */
  void allowLoss() {
    oracle.allowLoss();
    mayReportGap = true;
  }

  private void commit(Duration limit) throws Exception {
    AgedCluster.burst(run, limit);
    run.setPace(Pace.IDLE);
  }

  @Override
  public void resume() throws Exception {
    if (snapshotsBeforeOutage >= 0 && countInLogs(SNAPSHOT) > snapshotsBeforeOutage) {
      allowLoss(); // a snapshot has no backlog, and that node may lead next
    }
    Instant recovered = Instant.now();
    commit(Recovery.LIMIT);
    oracle.settle(range -> range.lastTime().isAfter(recovered), Recovery.LIMIT);
    oracle.restoreNewest();
    oracle.restoreAtRandom(random);
    oracle.restoreAtRandom(random);
    long gaps = countInLogs(GAP) - reportedGaps;
    run.tally().add("archive", "reported-gaps", gaps);
    Finding.ARCHIVE_GAP.unless(
        gaps == 0 || mayReportGap, "A node's log says that the archive has a gap");
    reportedGaps += gaps;
    mayReportGap = false;
    snapshotsBeforeOutage = -1;
  }

  private long countInLogs(Pattern event) throws IOException {
    long count = 0;
    for (TestBroker node : brokers.cluster().nodes()) {
      try (Stream<String> lines = Files.lines(node.log(), StandardCharsets.ISO_8859_1)) {
        count += lines.filter(event.asPredicate()).count();
      }
    }
    return count;
  }

  @Override
  public void finish() {}

  @Override
  public void close() throws IOException {
    volume.resume(); // a broker cannot end while it waits for the disk
    brokers.cluster().close();
    volume.close();
  }
}
