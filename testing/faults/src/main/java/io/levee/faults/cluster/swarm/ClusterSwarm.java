package io.levee.faults.cluster.swarm;

import io.levee.faults.cluster.ClusterCampaign;
import io.levee.faults.cluster.DamagedFiles;
import io.levee.faults.cluster.fault.FaultCampaign;
import io.levee.faults.cluster.load.Load;
import io.levee.faults.harness.Run;
import io.levee.faults.system.IoFault;
import io.levee.faults.system.Network;
import io.levee.system.ClusterBuilder;
import io.levee.system.ClusterFailure;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import jakarta.jms.JMSException;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/**
 * Runs seeded {@link Plan}s on one aged cluster under one {@link Load}, whose backlogs are the live
 * data that the damage hits. The run ends at its first bad round.
 */
public final class ClusterSwarm implements ClusterCampaign {

  /** Runs each round, and may add faults and checks of its own. */
  interface Rounds extends Closeable {

    /** Precedes the first round. */
    default void begin(Rig aged) throws IOException, InterruptedException {}

    void run(Plan plan, SwarmRound round) throws IOException, InterruptedException;

    @Override
    default void close() throws IOException {}
  }

  static final int STALL_TIMEOUT_MILLIS = 2_000;

  /** Enough for several Raft segments, store segments and index tables. */
  private static final int AGEING_CONFIRMATIONS = 600;

  /** A broker lives for a few rounds, so loading and compiling its code are much of its work. */
  private static final String[] SHORT_LIVED_JVM = {
    "-Xms128m",
    "-Xmn96m",
    "-XX:C1MaxInlineSize=10",
    "-XX:+UnlockDiagnosticVMOptions",
    "-XX:-BytecodeVerificationRemote"
  };

  private static final String OVERLAPPED = "overlapped";

  /** A shorter run may draw too few rounds that force overlap. */
  private static final int ROUNDS_THAT_MUST_OVERLAP = 40;

  private final boolean archive;

  /** With {@code archive}, the nodes share an archive, whose disk has faults too. */
  public ClusterSwarm(boolean archive) {
    this.archive = archive;
  }

  @Override
  public String name() {
    return "swarm";
  }

  @Override
  public int fullRounds() {
    return 300;
  }

  @Override
  public void checkPrerequisites() throws IOException {
    Machines.requirePrograms();
    Network.requireEmptyNamespace();
    if (archive) {
      IoFault.checkPrerequisites();
    }
  }

  @Override
  public String run(Run run) throws IOException, InterruptedException, JMSException {
    ClusterBuilder builder =
        TestCluster.in(run.directory())
            .with(Setups.DUPLICATES_TO_DEAD_LETTERS)
            .with(broker -> OverlapAgent.watch(broker.getPersistenceAdapter()))
            .with(LogOnDataDisk::install)
            .jvmOptions(SHORT_LIVED_JVM)
            .adapter("electionTimeoutMillis", Rig.ELECTION_TIMEOUT_MILLIS)
            .adapter("clientInactivityTimeoutMillis", 2_000)
            .adapter("stallTimeoutMillis", STALL_TIMEOUT_MILLIS)
            .adapter("rejoinEmpty", true)
            .adapter("raftLogRetention", "1mb")
            .adapter("writeBufferSize", "1mb")
            .adapter("scrubIntervalMillis", 5_000)
            .adapter("scrubRate", "32mb");
    ClassArchive classes = new ClassArchive(builder, run.directory().resolve("classes"));
    Overlap overlap = new Overlap(builder, run.directory().resolve("overlap"));
    try (Machines machines = new Machines();
        Rounds rounds =
            archive
                ? new SharedArchive(builder, run.directory(), run.seed())
                : (plan, round) -> round.run()) {
      machines.create(builder, run.directory());
      try (TestCluster cluster = builder.build();
          Load load = new Load(cluster)) {
        Rig rig = new Rig(cluster, machines, load, overlap, new Tally(), run.out());
        age(rig, classes, run.seed());
        rounds.begin(rig);
        long start = System.nanoTime();
        try {
          runRounds(rig, rounds, Plan.draw(run.seed(), run.rounds()));
        } finally {
          rig.tally().printDiskFaults(run.out());
        }
        String result =
            String.format(
                Locale.ROOT,
                "rounds=%d seconds-per-round=%.1f %s %s",
                run.rounds(),
                secondsSince(start) / run.rounds(),
                rig.tally(),
                FaultCampaign.finish(cluster, load));
        if (run.rounds() >= ROUNDS_THAT_MUST_OVERLAP
            && 2 * rig.tally().count(OVERLAPPED) <= run.rounds()) {
          throw new ClusterFailure(
              "Most rounds had only one batch in flight. Look for errors of overlap-agent in the nodes' logs: "
                  + result);
        }
        return result;
      }
    }
  }

  private static void age(Rig rig, ClassArchive classes, long seed)
      throws IOException, InterruptedException, JMSException {
    long start = System.nanoTime();
    rig.cluster().launch();
    rig.load().start(seed);
    rig.load().throttle(false);
    rig.cluster().await("a backlog", () -> rig.load().confirmations() >= AGEING_CONFIRMATIONS);
    rig.idle();
    classes.createFrom(rig.cluster().awaitActive());
    rig.startStoppedNodes();
    rig.recovery().await();
    rig.out().printf(Locale.ROOT, "  aged the cluster in %.1f s%n", secondsSince(start));
  }

  private static void runRounds(Rig rig, Rounds rounds, List<Plan> plans)
      throws IOException, InterruptedException {
    ServiceManager services = new ServiceManager();
    rig.cluster().onExit(services::restart);
    List<TestBroker> nodes = rig.cluster().nodes();
    for (int index = 0; index < plans.size(); index++) {
      Plan plan = plans.get(index);
      String title = "round " + (index + 1) + ": " + String.join(" ", plan.labels());
      rig.out().println("  " + title);
      nodes.forEach(node -> node.note(title));
      long start = System.nanoTime();
      long startMillis = System.currentTimeMillis();
      SwarmRound round = new SwarmRound(rig, plan);
      rounds.run(plan, round);
      int heals = 0;
      for (TestBroker node : nodes) {
        DamagedFiles.requireAtMostOneSet(node.directory());
        heals += DamagedFiles.setAsideMillis(node) >= startMillis ? 1 : 0;
      }
      rig.burst(Recovery.LIMIT);
      rig.idle();
      int restarts = services.endRound();
      rig.tally().addRound(plan, heals);
      rig.tally().add("restarts-after-exit", restarts);
      rig.tally().add(OVERLAPPED, round.overlapped() ? 1 : 0);
      rig.tally().add("outages-with-two-in-flight", round.inFlightAtOutage() > 1 ? 1 : 0);
      rig.out()
          .printf(
              Locale.ROOT,
              "    good after %.1f s, heals=%d exits=%d overlapped=%b in-flight-at-outage=%d%n",
              secondsSince(start),
              heals,
              restarts,
              round.overlapped(),
              round.inFlightAtOutage());
    }
  }

  private static double secondsSince(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e9;
  }
}
