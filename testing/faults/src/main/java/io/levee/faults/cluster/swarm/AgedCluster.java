package io.levee.faults.cluster.swarm;

import io.levee.faults.check.Progress;
import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.DamagedFiles;
import io.levee.faults.cluster.Recovery;
import io.levee.faults.harness.Check;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload.Pace;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Directories;
import io.levee.system.TestBroker;
import io.levee.testkit.process.Launcher;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The swarm's topology: a cluster with short timeouts and small buffers, whose nodes each have a
 * disk and a network namespace. The backlogs of its workload are the live data that damage hits.
 */
public final class AgedCluster extends Brokers {
  /**
   * Requires that each round ends with few damaged files, and that most had overlapping batches.
   */
  public static final Check<AgedCluster> CHECK =
      new Check<>() {
        @Override
        public void afterRound(Run run, AgedCluster cluster) throws Exception {
          cluster.endRound();
        }

        @Override
        public void atEnd(Run run, AgedCluster cluster) {
          long rounds = run.tally().get("rounds", "good");
          // A shorter run may draw too few rounds that force overlap.
          Finding.FAILED.unless(
              rounds < 40 || 2 * run.tally().get(EVENTS, OVERLAPPED) > rounds,
              "Most rounds had only one batch in flight. Look for errors of overlap-agent in the nodes' logs.");
        }
      };

  static final String EVENTS = "events";
  static final String OVERLAPPED = "overlapped";
  static final int STALL_TIMEOUT_MILLIS = 2_000;
  static final int ELECTION_TIMEOUT_MILLIS = 400;

  /** A follower notices silence after at most three election timeouts. */
  static final int ELECTION_MILLIS = 3 * ELECTION_TIMEOUT_MILLIS;

  /** Enough for several Raft segments, store segments and index tables. */
  private static final int AGEING_COMMITS = 600;

  /** A node that exits this often in one round does not heal. */
  private static final int MAX_EXITS = 5;

  /** A broker lives for a few rounds, so loading and compiling its code are much of its work. */
  private static final String[] SHORT_LIVED_JVM = {
    "-Xms128m",
    "-Xmn96m",
    "-XX:C1MaxInlineSize=10",
    "-XX:+UnlockDiagnosticVMOptions",
    "-XX:-BytecodeVerificationRemote"
  };

  final Overlap overlap;
  private final Map<String, Integer> exits = new HashMap<>();
  private boolean aged;
  private long roundStartMillis = System.currentTimeMillis();

  /** The name under which the round's heals are counted. */
  String diskFault = "none";

  public AgedCluster(Run run) throws IOException {
    super(run, Shape.CLUSTER, run.directory());
    settings()
        .with(broker -> OverlapAgent.watch(broker.getPersistenceAdapter()))
        .with(LogOnDataDisk::install)
        .jvmOptions(SHORT_LIVED_JVM)
        .adapter("electionTimeoutMillis", ELECTION_TIMEOUT_MILLIS)
        .adapter("clientInactivityTimeoutMillis", 2_000)
        .adapter("stallTimeoutMillis", STALL_TIMEOUT_MILLIS)
        .adapter("rejoinEmpty", true)
        .adapter("raftLogRetention", "1mb")
        .adapter("writeBufferSize", "1mb")
        .adapter("scrubIntervalMillis", 5_000)
        .adapter("scrubRate", "32mb");
    overlap = new Overlap(settings(), run.directory().resolve("overlap"));
  }

  @Override
  protected String fileSystem(int node) {
    return "ext4";
  }

  /** The first call ages the cluster, because the clients run by then. */
  @Override
  public void recover() throws Exception {
    if (!aged) {
      aged = true;
      run.setPace(Pace.FULL);
      run.await("a backlog", () -> Progress.commits(run) >= AGEING_COMMITS);
      run.setPace(Pace.IDLE);
    }
    recovery().await();
    cluster().onExit(this::restartAfterExit); // an exit before the first fault fails the run
  }

  /** Starts a node again, as systemd would. */
  private void restartAfterExit(TestBroker node) {
    node.note("exited by itself");
    run.count(EVENTS, "restarts-after-exit");
    Finding.CRASHED.unless(
        exits.merge(node.id(), 1, Integer::sum) < MAX_EXITS,
        "Node %s exited %d times in one round. See %s".formatted(node, MAX_EXITS, node.log()));
    node.kill();
    try {
      node.launch();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot restart node " + node, e);
    }
  }

  private void endRound() throws Exception {
    for (TestBroker node : cluster().nodes()) {
      DamagedFiles.requireAtMostOneSet(node.directory());
      if (DamagedFiles.setAsideMillis(node) >= roundStartMillis) {
        run.count("heals", diskFault);
      }
    }
    burst(run, Recovery.LIMIT);
    run.setPace(Pace.IDLE);
    exits.clear();
    roundStartMillis = System.currentTimeMillis();
  }

  /**
   * Runs the clients at full speed until each has had confirmations, and leaves them running.
   * Between bursts they idle, so that the backlog, and with it verify, stays short.
   */
  static void burst(Run run, Duration limit) throws Exception {
    run.setPace(Pace.FULL);
    new Progress(limit).await(run);
  }

  Recovery recovery() throws IOException {
    return new Recovery(cluster());
  }

  /** Writes what has happened to the output and to the node's log. */
  void report(TestBroker node, String event) {
    node.note(event);
    run.print(node + ": " + event);
  }

  /** Makes a change to the node's files durable, and reports it. */
  void damaged(TestBroker node, String description) throws IOException {
    disk(node.id()).sync();
    report(node, description);
    if (description.equals(NodeDamage.NO_FILE)) {
      run.count(EVENTS, "no-file-to-damage");
    }
  }

  Closeable isolate(TestBroker node) throws IOException {
    node.note("partitioned");
    network().isolate(node.id());
    return network()::heal;
  }

  /** Copies the directory of a stopped or paused node to its disk, with its hard links. */
  void saveFiles(TestBroker node) throws IOException {
    Directories.delete(saved(node));
    Launcher.of("cp", "-a", node.directory().toString(), saved(node).toString()).run();
    disk(node.id()).sync();
  }

  /** Replaces the directory of a stopped node with the copy of {@link #saveFiles}. */
  void restoreFiles(TestBroker node) throws IOException {
    Directories.delete(node.directory());
    Files.move(saved(node), node.directory());
    damaged(node, "roll the directory back");
  }

  /** Empties the directory of a stopped node. */
  void wipe(TestBroker node) throws IOException {
    Directories.delete(node.directory());
    Files.createDirectory(node.directory());
    damaged(node, "wipe the directory");
  }

  private Path saved(TestBroker node) {
    return disk(node.id()).resolve("saved");
  }
}
