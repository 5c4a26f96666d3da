package io.levee.faults.clients;

import io.levee.faults.clients.model.Disruption;
import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Round;
import io.levee.faults.clients.worker.Phase;
import io.levee.faults.clients.worker.Phase.Load;
import io.levee.faults.clients.worker.Workers;
import io.levee.faults.cluster.exactlyonce.journal.Event;
import io.levee.system.ClusterFailure;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/** Injects one event per round under load, and waits until the clients have caught up. */
final class Rounds {

  private static final Duration LOAD_AFTER_EVENT = Duration.ofSeconds(1);

  private static final long POLL_MILLIS = 100;
  private static final Duration FILL_LIMIT = Duration.ofSeconds(6);

  private final Deployment deployment;
  private final TestCluster brokers;
  private final Workers workers;
  private final List<Lane> lanes;

  Rounds(Deployment deployment) {
    this.deployment = deployment;
    brokers = deployment.brokers();
    workers = deployment.workers();
    lanes = deployment.history().lanes();
  }

  /** Waits until each lane has processed one order. */
  void warmUp() throws Exception {
    try (Collector collector = new Collector(brokers.awaitActive(), deployment.journal())) {
      long start = System.nanoTime();
      Completion completion = new Completion(deployment, collector, Round.WARM_UP);
      for (List<Lane> cold = lanes; !cold.isEmpty(); cold = completion.incomplete()) {
        if (System.nanoTime() - start > TestCluster.TIMEOUT.toNanos()) {
          workers.logThreads();
          throw new ClusterFailure("These lanes do not work even without a fault: " + cold);
        }
        completion.collect();
      }
    }
  }

  /** Runs a round, and returns a description of it. */
  String run(Round round) throws Exception {
    SplittableRandom random =
        new SplittableRandom(round.seed() * 31 + round.event().name().hashCode());
    long loadSeed = random.nextLong();
    boolean hold = round.event().interrupts();
    workers.enter(new Phase(round.number(), loadSeed, Load.STEADY, hold));
    fillSlowLanes(round);
    workers.enter(new Phase(round.number(), loadSeed, Load.BURST, hold));
    Thread.sleep(random.nextInt(300, 800));

    deployment.record(round.number(), Event.FAULT, round.event() + ", seed " + round.seed());
    String description = inject(round, random);
    TestBroker active = brokers.awaitActive();
    deployment.record(round.number(), Event.BROKER_BACK, active.id());
    workers.enter(new Phase(round.number(), loadSeed, Load.STEADY, false));
    try (Collector collector = new Collector(active, deployment.journal())) {
      Completion completion = new Completion(deployment, collector, round.number());
      completion.collectFor(LOAD_AFTER_EVENT);
      workers.enter(new Phase(round.number(), loadSeed, Load.FINISH, false));
      List<Lane> stalled = completion.await();
      return description + (stalled.isEmpty() ? "" : "; stalled and reopened: " + stalled);
    }
  }

  /** Waits until each slow lane has an order for every handler, and one more. */
  private void fillSlowLanes(Round round) throws InterruptedException {
    Predicate<Lane> full =
        lane ->
            !lane.slow()
                || deployment.history().work(lane, round.number()).orders()
                    > lane.stack().sessions();
    long start = System.nanoTime();
    while (!lanes.stream().allMatch(full) && System.nanoTime() - start < FILL_LIMIT.toNanos()) {
      Thread.sleep(POLL_MILLIS);
      deployment.refresh();
    }
  }

  private String inject(Round round, SplittableRandom random) throws Exception {
    TestBroker active = brokers.awaitActive();
    return switch (round.event()) {
      case DROP -> {
        active.dropConnections();
        yield "connections reset";
      }
      case RESTART, KILL -> {
        String signal = end(active, round.event() == Disruption.KILL);
        active.launch();
        yield signal;
      }
      case LEADER -> {
        String signal = end(active, round.seed() % 2 != 0);
        TestBroker successor = brokers.awaitActiveAmong(brokers.others(active));
        active.launch();
        yield signal + " of " + active + ", then " + successor;
      }
      case DELETE -> {
        Deleter deleter = new Deleter(round, deployment.journal());
        deleter.run(active, random);
        yield deleter.toString();
      }
    };
  }

  private static String end(TestBroker broker, boolean kill) throws InterruptedException {
    if (kill) {
      broker.kill();
      return "SIGKILL";
    }
    broker.terminate();
    return "SIGTERM";
  }
}
