package io.levee.faults.cluster.swarm;

import io.levee.faults.cluster.load.Load;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;

/** What all rounds of a run share. */
record Rig(
    TestCluster cluster,
    Machines machines,
    Load load,
    Overlap overlap,
    Tally tally,
    PrintStream out) {

  static final int ELECTION_TIMEOUT_MILLIS = 400;

  /** A follower notices silence after at most three election timeouts. */
  static final int ELECTION_MILLIS = 3 * ELECTION_TIMEOUT_MILLIS;

  /** Between bursts the load is light, so that the backlog, and with it verify, stays short. */
  private static final int IDLE_PAUSE_MILLIS = 1_500;

  Recovery recovery() {
    return new Recovery(cluster);
  }

  /** Runs the clients at full speed until each has had confirmations, and leaves them running. */
  void burst(Duration limit) throws InterruptedException {
    load.throttle(false);
    load.awaitProgress(limit);
  }

  void idle() {
    load.pauseUpTo(IDLE_PAUSE_MILLIS);
  }

  void startStoppedNodes() throws IOException {
    for (TestBroker node : cluster.nodes()) {
      if (!node.isStarted()) {
        node.launch();
      }
    }
  }

  /** Writes what has happened to the output and to the node's log. */
  void report(TestBroker node, String event) {
    node.note(event);
    out.println("    " + node + ": " + event);
  }

  /** Makes a change to the node's files durable, and reports it. */
  void damaged(TestBroker node, String description) throws IOException {
    machines.disk(node).sync();
    report(node, description);
    if (description.equals(NodeDamage.NO_FILE)) {
      tally.add("no-file-to-damage", 1);
    }
  }
}
