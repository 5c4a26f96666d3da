package io.levee.faults.cluster.fault;

import io.levee.faults.check.Progress;
import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.load.Queues;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Need;
import io.levee.faults.harness.Round;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload;
import io.levee.faults.harness.Workload.Pace;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Network;
import io.levee.store.cluster.Peer;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.io.IOException;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The faults that hit brokers under load. {@link Brokers#recover} starts the nodes that a fault
 * leaves down. A pause or a partition needs the workload {@link Queues}, for its probes.
 */
public enum BrokerFault implements Fault<Brokers> {
  /** SIGKILL of the active broker. It starts again during the failover, or after it. */
  KILL,
  /** SIGTERM of the active broker. */
  RESTART,
  /** SIGKILL of all nodes at the same moment. */
  ALL_KILL,
  /** The file systems of all nodes shut down, which discards what they have not synced. */
  POWER_CUT,
  /** The active broker resets the sockets of all clients. */
  DROP_CONNECTIONS,
  /** SIGSTOP of the leader until another one has taken over. It wakes up to a waiting send. */
  PAUSE,
  /** The leader is cut off from both followers. Clients still reach all nodes. */
  PARTITION,
  /** Only the leader's packets to the followers are dropped. */
  PACKETS_FROM_LEADER,
  /** The followers store entries whose acknowledgements never arrive. */
  PACKETS_TO_LEADER,
  /** Only the leader's connections fail. Those of the followers to it still work. */
  CONNECTIONS_FROM_LEADER;

  private boolean isPartition() {
    return compareTo(PARTITION) >= 0;
  }

  @Override
  public Set<Need> needs() {
    return isPartition() ? Set.of(Need.NETWORK) : this == POWER_CUT ? Set.of(Need.DISKS) : Set.of();
  }

  @Override
  public boolean appliesTo(Brokers brokers) {
    return brokers.shape() == Brokers.Shape.CLUSTER || !(this == PAUSE || isPartition());
  }

  @Override
  public Heal inject(Round<? extends Brokers> round) throws Exception {
    if (this == PAUSE || isPartition()) {
      return isolateLeader(round);
    }
    Brokers brokers = round.topology();
    TestCluster cluster = brokers.cluster();
    burst(round);
    TestBroker active = brokers.active();
    switch (this) {
      case KILL -> active.kill();
      case RESTART -> active.terminate();
      case ALL_KILL -> cluster.kill();
      case POWER_CUT -> {
        cluster.pause(); // one by one, the others could finish their syncs
        brokers.cutPower(cluster.nodes());
      }
      default -> active.dropConnections();
    }
    round.run().setPace(Pace.LIGHT);
    // Without the former leader, its disk cannot make up for a commit that the others have lost.
    boolean othersFirst =
        !active.isStarted() && cluster.nodes().size() > 1 && round.random().nextBoolean();
    round.run().count("restarts", othersFirst ? "after-failover" : "at-once");
    for (TestBroker node : othersFirst ? cluster.others(active) : cluster.nodes()) {
      if (!node.isStarted()) {
        node.launch();
      }
    }
    // The round's later faults meet the failover.
    return othersFirst ? () -> Progress.of(round.run()).await(round.run()) : Heal.NONE;
  }

  /** Lets the clients run at full speed for a random time, so that the fault finds open commits. */
  private static void burst(Round<?> round) throws Exception {
    round.run().setPace(Pace.FULL);
    Thread.sleep(round.random().nextInt(50, 400));
    SplittableRandom aims = round.random().split();
    for (Workload workload : round.run().workloads()) {
      workload.aim(aims);
    }
  }

  private Heal isolateLeader(Round<? extends Brokers> round) throws Exception {
    Run run = round.run();
    Brokers brokers = round.topology();
    TestCluster cluster = brokers.cluster();
    Queues queues = run.workload(Queues.class);
    TestBroker leader = brokers.active();
    Queues.Probe pinned = queues.connectProbe(leader);
    burst(round);
    if (this == PAUSE) {
      leader.pause();
    } else {
      for (Peer peer : cluster.peers()) {
        if (!peer.id().equals(leader.id())) {
          separate(brokers.network(), leader.id(), peer);
        }
      }
      leader.note("partitioned: " + this);
    }
    pinned.send();
    run.setPace(Pace.LIGHT);
    Queues.Probe majority = queues.connectProbe(cluster.awaitActiveAmong(cluster.others(leader)));
    majority.send();
    run.await("a confirmation by the majority", majority::isConfirmed);
    if (this == PAUSE) {
      leader.resume();
    }
    run.await("node " + leader + " to disconnect its clients", pinned::isAnswered);
    Finding.UNFENCED.unless(
        !pinned.isConfirmed(), "Node " + leader + " confirmed a send without a majority");
    Progress.EVENTUALLY.await(run);
    return this == PAUSE ? Heal.NONE : brokers.network()::heal;
  }

  private void separate(Network network, String leader, Peer follower) throws IOException {
    if (this == PARTITION || this == PACKETS_FROM_LEADER) {
      network.drop(leader, follower.id());
    }
    if (this == PARTITION || this == PACKETS_TO_LEADER) {
      network.drop(follower.id(), leader);
    }
    if (this == CONNECTIONS_FROM_LEADER) {
      network.drop(leader, follower.id(), follower.port());
    }
  }
}
