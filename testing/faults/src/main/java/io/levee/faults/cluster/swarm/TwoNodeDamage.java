package io.levee.faults.cluster.swarm;

import io.levee.faults.cluster.ClusterHealth;
import io.levee.store.cluster.ClusterStatus;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Damages two nodes of a stopped cluster and starts it. If it stays without a leader, the status
 * must name the damage. The run then goes on with the intact files.
 */
record TwoNodeDamage(Rig rig, List<TestBroker> victims, SplittableRandom random) {

  /** A start reads these files, so the cluster stops at once or not at all. */
  private static final List<DiskFault> FAULTS =
      List.of(DiskFault.RAFT_LOG_OLD, DiskFault.RAFT_LOG_MIDDLE, DiskFault.RAFT_META);

  private static final long PATIENCE_MILLIS = 4L * Rig.ELECTION_MILLIS;

  void inject() throws IOException, InterruptedException {
    TestCluster cluster = rig.cluster();
    for (TestBroker node : cluster.nodes()) {
      rig.machines().saveFiles(node);
    }
    for (TestBroker victim : victims) {
      DiskFault fault = FAULTS.get(random.nextInt(FAULTS.size()));
      rig.damaged(victim, new NodeDamage(victim.directory(), random).apply(fault, false));
    }
    long confirmations = rig.load().confirmations();
    rig.startStoppedNodes();
    rig.recovery().awaitAnswers(cluster.nodes());
    Thread.sleep(PATIENCE_MILLIS);
    ClusterStatus status =
        rig.recovery()
            .awaitStatus(
                "a leader, or a status that says why there is none",
                each -> each.leader().isPresent() || namesDamage(each));
    if (status.leader().isPresent()) {
      rig.tally().add("two-nodes-went-on", 1);
      return;
    }
    rig.out().println("    stopped:" + ClusterHealth.describe(status).replace("\n", "\n    "));
    rig.tally().add("two-nodes-stopped", 1);
    cluster.kill();
    // Going back to the saved files is safe only if no client has had a confirmation since.
    if (rig.load().confirmations() == confirmations) {
      for (TestBroker node : cluster.nodes()) {
        rig.machines().restoreFiles(node);
      }
    }
    rig.startStoppedNodes();
  }

  private boolean namesDamage(ClusterStatus status) {
    return victims.stream()
        .flatMap(victim -> Recovery.statusOf(victim, status).stream())
        .anyMatch(node -> ClusterHealth.damage(node).isPresent());
  }
}
