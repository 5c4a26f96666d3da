package io.levee.faults.cluster.swarm;

import io.levee.faults.check.Progress;
import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.Recovery;
import io.levee.faults.cluster.swarm.NodeDamage.Spared;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Round;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload.Pace;
import io.levee.store.cluster.ClusterStatus;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/** Carries out one {@link Plan} on a healthy cluster. */
final class SwarmRound {

  private static final Duration RESUME_LIMIT = Duration.ofSeconds(30);

  /** A start reads these files, so a cluster with two such nodes stops at once or not at all. */
  private static final List<DiskFault> READ_AT_START =
      List.of(DiskFault.RAFT_LOG_OLD, DiskFault.RAFT_LOG_MIDDLE, DiskFault.RAFT_META);

  private final Run run;
  private final AgedCluster rig;
  private final TestCluster cluster;
  private final Plan plan;
  private final SplittableRandom random;

  private TestBroker leader;
  private TestBroker victim;

  /** A follower other than the victim. It is the one that lags. */
  private TestBroker third;

  /** The remaining node, which has all commits and an intact disk. */
  private TestBroker intact;

  SwarmRound(Round<? extends AgedCluster> round, Plan plan) throws IOException {
    this.run = round.run();
    this.rig = round.topology();
    this.cluster = rig.cluster();
    this.plan = plan;
    this.random = new SplittableRandom(plan.seed());
  }

  void run() throws Exception {
    rig.diskFault = Fault.label(plan.disk());
    run.print(rig.diskFault + " " + String.join(" ", plan.labels()));
    plan.labels().forEach(label -> run.count(AgedCluster.EVENTS, label));
    if (plan.disk() == DiskFault.STORE_RUNNING || plan.disk() == DiskFault.STORE_STOPPED) {
      // The damage can hit commits that are not archived yet.
      run.workloads().stream()
          .filter(SharedArchive.class::isInstance)
          .forEach(archive -> ((SharedArchive) archive).allowLoss());
    }
    rig.overlap.force(plan.forcesOverlap());
    prelude();
    assignRoles();
    if (plan.disk() == DiskFault.ROLLED_BACK) {
      victim.pause();
      rig.saveFiles(victim);
      victim.resume();
    }
    Closeable lag = plan.lagging() ? rig.isolate(third) : () -> {};
    try (lag) {
      long overlaps = rig.overlap.overlaps();
      // The faults find open commits, and the third node lacks confirmed ones.
      AgedCluster.burst(run, Recovery.LIMIT);
      if (plan.disk().hitsRunningNode()) {
        run.setPace(Pace.IDLE);
        hitRunningNode();
      }
      outage();
      run.setPace(Pace.IDLE);
      run.tally()
          .add(
              AgedCluster.EVENTS,
              AgedCluster.OVERLAPPED,
              rig.overlap.overlaps() > overlaps ? 1 : 0);
    }
    damageStoppedNodes();
    restart();
    sequel();
    if (plan.disk() == DiskFault.STORE_RUNNING && plan.outage() == Plan.Outage.NONE) {
      rig.recover();
      // Only a start reads some files. In a later round their damage would be on a second node.
      victim.kill();
      victim.launch();
    }
  }

  private void prelude() throws Exception {
    if (plan.prelude() == Plan.Prelude.TRANSFER) {
      TestBroker successor = oneOf(cluster.others(cluster.awaitActive()));
      cluster.admin().transfer(successor.id(), Recovery.LIMIT);
    } else if (plan.prelude() == Plan.Prelude.MEMBER_CHANGE) {
      int index = random.nextInt(cluster.nodes().size());
      TestBroker node = cluster.nodes().get(index);
      rig.report(node, "remove and add");
      cluster.admin().remove(node.id(), Recovery.LIMIT);
      node.kill();
      rig.wipe(node);
      node.launch();
      rig.recovery().awaitAnswers(List.of(node));
      cluster.admin().add(cluster.peers().get(index), Recovery.LIMIT);
    }
  }

  private void assignRoles() throws Exception {
    String id =
        rig.recovery()
            .awaitStatus("a leader", status -> status.leader().isPresent())
            .leader()
            .orElseThrow()
            .nodeId();
    leader = cluster.node(id);
    List<TestBroker> followers = new ArrayList<>(cluster.others(leader));
    third = followers.remove(random.nextInt(followers.size()));
    victim = plan.onLeader() ? leader : followers.get(0);
    intact = plan.onLeader() ? followers.get(0) : leader;
  }

  private void outage() throws Exception {
    if (plan.outage() == Plan.Outage.NONE) {
      return;
    }
    ProcessHandle leading = leader.handle();
    int before = rig.overlap.inFlight(leading);
    if (plan.outage().cutsPower()) {
      rig.cutPower(plan.outage().hitsAll() ? cluster.nodes() : List.of(victim));
    } else if (plan.outage() == Plan.Outage.KILL_ALL) {
      cluster.kill();
    } else {
      victim.kill();
    }
    if ((leader.isStarted() ? before : rig.overlap.inFlight(leading)) > 1) {
      run.count(AgedCluster.EVENTS, "outages-with-two-in-flight");
    }
  }

  /** Each of these faults has ended, or left its damage, on return. */
  private void hitRunningNode() throws Exception {
    switch (plan.disk()) {
      case STORE_RUNNING -> {
        victim.pause(); // keeps the chosen file from being deleted first
        String damage =
            new NodeDamage(victim.directory(), random).apply(plan.disk(), Spared.NOTHING);
        victim.resume();
        rig.damaged(victim, damage);
      }
      case FULL -> fillDuringElection();
      case HUNG -> hang();
      default -> {
        Path log = Files.createFile(LogOnDataDisk.file(victim.directory()));
        hang();
        Files.delete(log);
        rig.disk(victim.id()).sync();
      }
    }
  }

  /** The victim must store a new term: as a voter, or as the leader that wakes up deposed. */
  private void fillDuringElection() throws Exception {
    leader.pause();
    Closeable full = rig.disk(victim.id()).fill();
    try (full) {
      rig.report(victim, "disk full");
      Thread.sleep(AgedCluster.ELECTION_MILLIS);
      leader.resume();
      Thread.sleep(AgedCluster.ELECTION_MILLIS);
    }
    victim.note("disk freed");
  }

  private void hang() throws Exception {
    Closeable frozen = rig.disk(victim.id()).freeze();
    try (frozen) {
      long start = System.nanoTime();
      victim.note("disk hangs");
      AgedCluster.burst(run, RESUME_LIMIT);
      rig.report(
          victim,
          "disk hung, clients resumed after %d ms"
              .formatted((System.nanoTime() - start) / 1_000_000));
      run.setPace(Pace.IDLE);
      // The clients must also get through the time at which the node notices the stall.
      Thread.sleep(AgedCluster.STALL_TIMEOUT_MILLIS);
      AgedCluster.burst(run, RESUME_LIMIT);
      run.setPace(Pace.IDLE);
    }
  }

  /**
   * Damages two nodes of the stopped cluster and starts it. If it stays without a leader, the
   * status must name the damage. The run then goes on with the intact files.
   */
  private void damageTwoNodes() throws Exception {
    List<TestBroker> victims = List.of(victim, intact);
    for (TestBroker node : cluster.nodes()) {
      rig.saveFiles(node);
    }
    // Without a power cut, the leader's store proves all commits.
    Spared spared = plan.outage().cutsPower() ? Spared.TORN_TAIL : Spared.ERASED_TAIL;
    for (TestBroker node : victims) {
      DiskFault fault = READ_AT_START.get(random.nextInt(READ_AT_START.size()));
      rig.damaged(node, new NodeDamage(node.directory(), random).apply(fault, spared));
    }
    long commits = Progress.commits(run);
    rig.startStopped();
    rig.recovery().awaitAnswers(cluster.nodes());
    Thread.sleep(4L * AgedCluster.ELECTION_MILLIS);
    Predicate<ClusterStatus> namesDamage =
        status ->
            victims.stream()
                .anyMatch(
                    node -> Recovery.statusOf(node, status).flatMap(Recovery::damage).isPresent());
    ClusterStatus status =
        rig.recovery()
            .awaitStatus(
                "a leader, or a status that says why there is none",
                namesDamage.or(each -> each.leader().isPresent()));
    run.count(
        AgedCluster.EVENTS,
        status.leader().isPresent() ? "two-nodes-went-on" : "two-nodes-stopped");
    if (status.leader().isEmpty()) {
      run.print("stopped: " + status.nodes());
      cluster.kill();
      // Going back to the saved files is safe only if no client has had a confirmation since.
      if (Progress.commits(run) == commits) {
        for (TestBroker node : cluster.nodes()) {
          rig.restoreFiles(node);
        }
      }
      rig.startStopped();
    }
  }

  private void damageStoppedNodes() throws Exception {
    if (plan.disk().hitsRunningNode()) {
      return;
    }
    switch (plan.disk()) {
      case WIPED -> rig.wipe(victim);
      case ROLLED_BACK -> rig.restoreFiles(victim);
      case TORN_TAILS -> {
        for (TestBroker node : cluster.nodes()) {
          rig.damaged(node, new NodeDamage(node.directory(), random).tearRaftLog());
        }
      }
      case TWO_NODES -> damageTwoNodes();
      default -> {
        // After a power cut, only a running leader can know of entries that left no trace.
        Spared spared =
            plan.keepsLeader() || !plan.outage().cutsPower() ? Spared.NOTHING : Spared.ERASED_TAIL;
        rig.damaged(victim, new NodeDamage(victim.directory(), random).apply(plan.disk(), spared));
      }
    }
  }

  /** The victim and a lagging node get the chance to elect a leader that lacks commits. */
  private void restart() throws Exception {
    if (plan.lagging() && !intact.isStarted()) {
      victim.launch();
      third.launch();
      rig.recovery().awaitAnswers(List.of(victim, third));
      Thread.sleep(AgedCluster.ELECTION_MILLIS);
    }
    rig.startStopped();
  }

  private void sequel() throws Exception {
    if (plan.sequel() == Plan.Sequel.NONE) {
      return;
    }
    rig.recovery().awaitAnswers(List.of(victim));
    Thread.sleep(random.nextInt(AgedCluster.ELECTION_TIMEOUT_MILLIS));
    TestBroker node = random.nextBoolean() ? victim : oneOf(cluster.others(victim));
    int millis = random.nextInt(AgedCluster.ELECTION_TIMEOUT_MILLIS, AgedCluster.ELECTION_MILLIS);
    rig.report(node, "then " + Fault.label(plan.sequel()));
    switch (plan.sequel()) {
      case SIGSTOP -> {
        if (Brokers.pause(node)) {
          Thread.sleep(millis);
          node.resume();
        }
      }
      case PARTITION -> {
        Closeable partition = rig.isolate(node);
        try (partition) {
          Thread.sleep(millis);
        }
      }
      case POWER_CUT -> rig.cutPower(List.of(node));
      default -> node.kill();
    }
    rig.startStopped();
  }

  private TestBroker oneOf(List<TestBroker> nodes) {
    return nodes.get(random.nextInt(nodes.size()));
  }
}
