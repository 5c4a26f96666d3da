package io.levee.faults.cluster.fault;

import io.levee.faults.cluster.load.Probe;
import io.levee.system.TestBroker;
import jakarta.jms.JMSException;
import java.io.IOException;

/** Suspends the active broker until another one has taken over. It wakes up to a waiting send. */
final class LeaderPause implements Fault {

  @Override
  public String inject(Round round) throws IOException, InterruptedException, JMSException {
    TestBroker leader = round.cluster().awaitActive();
    Probe pinned = round.load().connectProbe(leader);
    round.burst();
    leader.pause();
    pinned.send();
    round.awaitSuccessor(leader);
    leader.resume();
    round.requireUnconfirmed(pinned, leader);
    return "paused";
  }
}
