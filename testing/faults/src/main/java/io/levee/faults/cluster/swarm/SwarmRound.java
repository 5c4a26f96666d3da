package io.levee.faults.cluster.swarm;

import io.levee.system.ClusterBuilder;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Carries out one {@link Plan} on a healthy cluster, and waits until it is healthy again. */
final class SwarmRound {

  private final Rig rig;
  private final TestCluster cluster;
  private final Plan plan;
  private final SplittableRandom random;

  private TestBroker leader;
  private TestBroker victim;

  /** A follower other than the victim. It is the one that lags. */
  private TestBroker third;

  /** The remaining node, which has all commits and an intact disk. */
  private TestBroker intact;

  private boolean overlapped;
  private int inFlightAtOutage;

  SwarmRound(Rig rig, Plan plan) {
    this.rig = rig;
    this.cluster = rig.cluster();
    this.plan = plan;
    this.random = new SplittableRandom(plan.seed());
  }

  void run() throws IOException, InterruptedException {
    rig.overlap().force(plan.forcesOverlap());
    prelude();
    assignRoles();
    if (plan.disk() == DiskFault.ROLLED_BACK) {
      victim.pause();
      rig.machines().saveFiles(victim);
      victim.resume();
    }
    Closeable lag = plan.lagging() ? rig.machines().isolate(third) : () -> {};
    try (lag) {
      long overlaps = rig.overlap().overlaps();
      // The faults find open commits, and the third node lacks confirmed ones.
      rig.burst(Recovery.LIMIT);
      if (plan.disk().hitsRunningNode()) {
        rig.idle();
        new RunningFaults(rig, victim, random).inject(plan.disk(), leader);
      }
      outage();
      rig.idle();
      overlapped = rig.overlap().overlaps() > overlaps;
    }
    damageStoppedNodes();
    restart();
    sequel();
    rig.recovery().await();
    if (plan.disk() == DiskFault.STORE_RUNNING && plan.outage() == Plan.Outage.NONE) {
      // Only a start reads some files. In a later round their damage would be on a second node.
      victim.kill();
      victim.launch();
      rig.recovery().await();
    }
  }

  /** Whether two batches were in flight under the load that the disk fault or the outage hit. */
  boolean overlapped() {
    return overlapped;
  }

  /** The leader's unconfirmed batches at the kill or power cut; 0 if there was none. */
  int inFlightAtOutage() {
    return inFlightAtOutage;
  }

  private void prelude() throws IOException, InterruptedException {
    if (plan.prelude() == Plan.Prelude.TRANSFER) {
      TestBroker successor = oneOf(cluster.others(cluster.awaitActive()));
      cluster.admin().transfer(successor.id(), Recovery.LIMIT);
    } else if (plan.prelude() == Plan.Prelude.MEMBER_CHANGE) {
      int index = random.nextInt(cluster.nodes().size());
      TestBroker node = cluster.nodes().get(index);
      rig.report(node, "remove and add");
      cluster.admin().remove(node.id(), Recovery.LIMIT);
      node.kill();
      rig.machines().wipe(node);
      node.launch();
      rig.recovery().awaitAnswers(List.of(node));
      cluster.admin().add(cluster.peers().get(index), Recovery.LIMIT);
    }
  }

  private void assignRoles() throws InterruptedException {
    String id =
        rig.recovery()
            .awaitStatus("a leader", status -> status.leader().isPresent())
            .leader()
            .orElseThrow()
            .nodeId();
    leader = cluster.nodes().get(ClusterBuilder.NODE_IDS.indexOf(id));
    List<TestBroker> followers = new ArrayList<>(cluster.others(leader));
    third = followers.remove(random.nextInt(followers.size()));
    victim = plan.onLeader() ? leader : followers.get(0);
    intact = plan.onLeader() ? followers.get(0) : leader;
  }

  private void outage() throws IOException, InterruptedException {
    if (plan.outage() == Plan.Outage.NONE) {
      return;
    }
    ProcessHandle leading = leader.handle();
    int before = rig.overlap().inFlight(leading);
    if (plan.outage().cutsPower()) {
      rig.machines().cutPower(plan.outage().hitsAll() ? cluster.nodes() : List.of(victim));
    } else if (plan.outage() == Plan.Outage.KILL_ALL) {
      cluster.kill();
    } else {
      victim.kill();
    }
    inFlightAtOutage = leader.isStarted() ? before : rig.overlap().inFlight(leading);
  }

  private void damageStoppedNodes() throws IOException, InterruptedException {
    if (plan.disk().hitsRunningNode()) {
      return;
    }
    switch (plan.disk()) {
      case WIPED -> {
        rig.machines().wipe(victim);
        rig.report(victim, "wipe the directory");
      }
      case ROLLED_BACK -> {
        rig.machines().restoreFiles(victim);
        rig.report(victim, "roll the directory back");
      }
      case TORN_TAILS -> {
        for (TestBroker node : cluster.nodes()) {
          rig.damaged(node, new NodeDamage(node.directory(), random).tearRaftLog());
        }
      }
      case TWO_NODES -> new TwoNodeDamage(rig, List.of(victim, intact), random).inject();
      default -> {
        // After a power cut, only a running leader can know of entries that left no trace.
        boolean mayEraseTail = plan.keepsLeader() || !plan.outage().cutsPower();
        rig.damaged(
            victim, new NodeDamage(victim.directory(), random).apply(plan.disk(), mayEraseTail));
      }
    }
  }

  /** The victim and a lagging node get the chance to elect a leader that lacks commits. */
  private void restart() throws IOException, InterruptedException {
    if (plan.lagging() && !intact.isStarted()) {
      victim.launch();
      third.launch();
      rig.recovery().awaitAnswers(List.of(victim, third));
      Thread.sleep(Rig.ELECTION_MILLIS);
    }
    rig.startStoppedNodes();
  }

  private void sequel() throws IOException, InterruptedException {
    if (plan.sequel() == Plan.Sequel.NONE) {
      return;
    }
    rig.recovery().awaitAnswers(List.of(victim));
    Thread.sleep(random.nextInt(Rig.ELECTION_TIMEOUT_MILLIS));
    TestBroker node = random.nextBoolean() ? victim : oneOf(cluster.others(victim));
    int millis = random.nextInt(Rig.ELECTION_TIMEOUT_MILLIS, Rig.ELECTION_MILLIS);
    rig.report(node, "then " + Plan.label(plan.sequel()));
    switch (plan.sequel()) {
      case SIGSTOP -> {
        if (Machines.pause(node)) {
          Thread.sleep(millis);
          node.resume();
        }
      }
      case PARTITION -> {
        Closeable partition = rig.machines().isolate(node);
        try (partition) {
          Thread.sleep(millis);
        }
      }
      case POWER_CUT -> rig.machines().cutPower(List.of(node));
      default -> node.kill();
    }
    rig.startStoppedNodes();
  }

  private TestBroker oneOf(List<TestBroker> nodes) {
    return nodes.get(random.nextInt(nodes.size()));
  }
}
