package io.levee.faults.cluster.fault;

import io.levee.faults.cluster.load.Load;
import io.levee.faults.cluster.load.Probe;
import io.levee.system.ClusterFailure;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.SplittableRandom;

/** One fault on a cluster under load, with the steps that several faults share. */
record Round(int number, TestCluster cluster, Load load, SplittableRandom random) {

  private static final int MIN_BURST_MILLIS = 50;
  private static final int MAX_BURST_MILLIS = 400;

  /** Lets the producers run at full speed for a random time, so the fault finds open commits. */
  void burst() throws InterruptedException {
    load.throttle(false);
    Thread.sleep(random.nextInt(MIN_BURST_MILLIS, MAX_BURST_MILLIS));
  }

  /**
   * Starts the stopped nodes. In every other round the followers go first, so that the leader's
   * disk cannot make up for a commit that they have lost.
   */
  String restartAll(TestBroker leader) throws IOException, InterruptedException {
    load.throttle(true);
    for (TestBroker follower : cluster.others(leader)) {
      follower.launch();
    }
    boolean followersFirst = number % 2 == 1;
    if (followersFirst) {
      cluster.awaitActive();
    }
    leader.launch();
    return followersFirst ? "followers-first" : "together";
  }

  /** Waits until a node other than {@code isolated} is active and has confirmed a send. */
  void awaitSuccessor(TestBroker isolated) throws InterruptedException, JMSException {
    load.throttle(true);
    Probe probe = load.connectProbe(cluster.awaitActiveAmong(cluster.others(isolated)));
    probe.send();
    cluster.await("a confirmation by the majority", probe::isConfirmed);
  }

  /** Waits for the end of a send that reached {@code isolated} when it had no majority. */
  void requireUnconfirmed(Probe probe, TestBroker isolated) throws InterruptedException {
    cluster.await("node " + isolated + " to disconnect its clients", probe::isAnswered);
    if (probe.isConfirmed()) {
      throw new ClusterFailure("Node " + isolated + " confirmed a send without a majority");
    }
  }
}
