package io.levee.faults.cluster.fault;

import io.levee.system.TestBroker;
import java.io.IOException;

/** Kills all nodes at the same moment. */
final class AllKill implements Fault {

  @Override
  public String inject(Round round) throws IOException, InterruptedException {
    round.burst();
    TestBroker leader = round.cluster().awaitActive();
    round.cluster().kill();
    return round.restartAll(leader);
  }
}
