package io.levee.faults.cluster.network;

import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.fault.BrokerFault;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Option;
import io.levee.faults.harness.Round;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Topology;
import java.io.IOException;

/** Two replicated groups. A network connector of "east" forwards its queues to "west". */
public final class Bridge implements Topology {
  public static final Option SINGLE_NODES =
      Option.flag("--single-nodes", "each group has one node, which is restarted");

  final Brokers east;
  final Brokers west;

  /** Whether west has {@code auditNetworkProducers}. */
  final boolean audited;

  public Bridge(Run run, boolean audited) throws IOException {
    this.audited = audited;
    west = group(run, "west");
    west.settings()
        .with(broker ->
            broker
                .getTransportConnectors()
                .forEach(clients -> clients.setAuditNetworkProducers(audited)));
    String target = west.cluster().urls();
    String discovery = target.contains(",") ? "masterslave" : "static"; // the first needs two URLs
    east = group(run, "east");
    east.settings()
        .with(broker ->
            broker.addNetworkConnector(
                discovery + ":(" + target + ")?useExponentialBackOff=false"));
  }

  private static Brokers group(Run run, String name) {
    Brokers group = new Brokers(run, Brokers.Shape.CLUSTER, run.directory().resolve(name));
    group.settings().brokerName(name).adapter("electionTimeoutMillis", 3_000);
    if (run.options().flag(SINGLE_NODES)) {
      group.settings().singleNode();
    }
    return group;
  }

  @Override
  public void start() throws Exception {
    west.start();
    east.start();
  }

  @Override
  public void recover() throws Exception {
    west.recover();
    east.recover();
  }

  @Override
  public void close() throws IOException {
    try (west) {
      east.close();
    }
  }

  /** SIGKILL of a group's leader, while messages cross the bridge. */
  public enum BridgeFault implements Fault<Bridge> {
    KILL_EAST,
    KILL_WEST;

    @Override
    public Heal inject(Round<? extends Bridge> round) throws Exception {
      Brokers group = this == KILL_EAST ? round.topology().east : round.topology().west;
      round.run().workload(Forwarding.class).awaitTraffic(round.random().nextInt(100, 200));
      return BrokerFault.KILL.inject(
          new Round<>(round.run(), group, round.number(), round.faults(), round.random()));
    }
  }
}
