package io.levee.faults.clients;

import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.oracle.History;
import io.levee.faults.cluster.BrokerInspector;
import io.levee.faults.cluster.exactlyonce.journal.Event;
import io.levee.system.TestBroker;
import jakarta.jms.JMSException;
import java.time.Duration;
import java.util.concurrent.Callable;
import javax.transaction.xa.Xid;

/** Ends a run: stops the clients, and records what the broker still holds. */
final class Audit {

  /** Above the transaction managers' recovery times. */
  private static final Duration LIMIT = Duration.ofSeconds(40);

  /** A client that has stalled may never close. */
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(10);

  private static final long POLL_MILLIS = 100;

  private Audit() {}

  /** Branches in doubt are recorded for {@code lastRound}. */
  static void run(Deployment deployment, int lastRound) throws Exception {
    BrokerInspector broker = new BrokerInspector(deployment.brokers());
    deployment.workers().closeClients();
    await(CLOSE_LIMIT, deployment.workers()::haveClosedClients);
    await(LIMIT, () -> broker.prepared().isEmpty());
    for (Xid branch : broker.prepared()) {
      deployment.record(lastRound, Event.IN_DOUBT, branch.toString());
    }
    deployment.workers().kill();
    drain(deployment);
    if (missesMessages(deployment.history(), lastRound)) {
      // A message that the broker only fails to dispatch is not lost.
      TestBroker active = deployment.brokers().awaitActive();
      deployment.record(lastRound, Event.FAULT, "restart, to look for missing messages");
      active.terminate();
      active.launch();
      drain(deployment);
    }
  }

  private static void drain(Deployment deployment) throws JMSException, InterruptedException {
    TestBroker active = deployment.brokers().awaitActive();
    try (Collector collector = new Collector(active, deployment.journal())) {
      collector.drain(deployment.history().lanes());
    }
    deployment.refresh();
  }

  private static boolean missesMessages(History history, int lastRound) {
    for (int round = 1; round <= lastRound; round++) {
      for (Lane lane : history.lanes()) {
        if (!history.work(lane, round).isComplete()) {
          return true;
        }
      }
    }
    return false;
  }

  private static void await(Duration limit, Callable<Boolean> condition) throws Exception {
    long start = System.nanoTime();
    while (!condition.call() && System.nanoTime() - start < limit.toNanos()) {
      Thread.sleep(POLL_MILLIS);
    }
  }
}
