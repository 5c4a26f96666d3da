package io.levee.faults.cluster.fault;

import io.levee.system.TestBroker;
import java.io.IOException;

/** Kills the active broker, and starts it again during the election or after the failover. */
final class LeaderKill implements Fault {

  @Override
  public String inject(Round round) throws IOException, InterruptedException {
    round.burst();
    TestBroker leader = round.cluster().awaitActive();
    leader.kill();
    round.load().throttle(true);
    boolean atOnce = round.random().nextBoolean();
    if (!atOnce) {
      round.load().awaitProgress();
    }
    leader.launch();
    return atOnce ? "restarted-at-once" : "restarted-after-failover";
  }
}
