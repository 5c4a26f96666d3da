package io.levee.faults.cluster.network;

import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.fault.BrokerFault;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Round;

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
