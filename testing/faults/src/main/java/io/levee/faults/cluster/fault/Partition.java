package io.levee.faults.cluster.fault;

import io.levee.faults.cluster.load.Probe;
import io.levee.faults.system.Network;
import io.levee.faults.system.Prerequisites;
import io.levee.store.cluster.Peer;
import io.levee.system.ClusterBuilder;
import io.levee.system.TestBroker;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Cuts the leader off from both followers. Clients still reach all nodes. */
final class Partition implements Fault {

  /** What is dropped between the leader and each follower. */
  enum Cut {
    BOTH_WAYS,
    PACKETS_FROM_LEADER,
    /** The followers store entries whose acknowledgements never arrive. */
    PACKETS_TO_LEADER,
    /** The followers' own connections to the leader still work. */
    CONNECTIONS_FROM_LEADER
  }

  private final List<Cut> cuts;
  private final Network network = new Network();

  private Partition(Cut... cuts) {
    this.cuts = List.of(cuts);
  }

  static Partition bothWays() {
    return new Partition(Cut.BOTH_WAYS);
  }

  static Partition oneWay() {
    return new Partition(
        Cut.PACKETS_FROM_LEADER, Cut.PACKETS_TO_LEADER, Cut.CONNECTIONS_FROM_LEADER);
  }

  @Override
  public void checkPrerequisites() throws IOException {
    Prerequisites.requireRoot("ip", "nft", "unshare", "nsenter");
    Network.requireEmptyNamespace();
  }

  @Override
  public void prepare(ClusterBuilder cluster, Path directory) throws IOException {
    network.create(ClusterBuilder.NODE_IDS);
    network.createFilters();
    cluster.hosts(network::host).wrappers(network::enter).adapter("allowPlaintext", true);
  }

  @Override
  public String inject(Round round) throws IOException, InterruptedException, JMSException {
    Cut cut = cuts.get(round.number() % cuts.size());
    TestBroker leader = round.cluster().awaitActive();
    Probe pinned = round.load().connectProbe(leader);
    round.burst();
    for (Peer peer : round.cluster().peers()) {
      if (!peer.id().equals(leader.id())) {
        separate(leader.id(), peer, cut);
      }
    }
    leader.note("partitioned: " + cut);
    pinned.send();
    round.awaitSuccessor(leader);
    round.requireUnconfirmed(pinned, leader);
    round.load().awaitProgress();
    network.heal();
    leader.note("healed");
    return cut.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private void separate(String leader, Peer follower, Cut cut) throws IOException {
    switch (cut) {
      case BOTH_WAYS -> {
        network.drop(leader, follower.id());
        network.drop(follower.id(), leader);
      }
      case PACKETS_FROM_LEADER -> network.drop(leader, follower.id());
      case PACKETS_TO_LEADER -> network.drop(follower.id(), leader);
      case CONNECTIONS_FROM_LEADER -> network.drop(leader, follower.id(), follower.port());
    }
  }

  @Override
  public void close() {
    network.close();
  }
}
