package io.levee.faults.clients;

import io.levee.faults.clients.model.Address;
import io.levee.faults.clients.model.Disruption;
import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Mark;
import io.levee.faults.clients.model.Phase;
import io.levee.faults.clients.model.Phase.Load;
import io.levee.faults.clients.model.Stack;
import io.levee.faults.clients.oracle.Trials;
import io.levee.faults.clients.worker.Workers;
import io.levee.faults.cluster.BrokerInspector;
import io.levee.faults.cluster.Brokers;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.system.Setups;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import javax.transaction.xa.Xid;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;

/** The workload of real client stacks. Each sends orders to itself, and each job sends a result. */
final class ClientStack implements Workload {
  private static final List<String> SCHEMES = List.of("tcp", "amqp", "stomp", "mqtt");
  private static final Duration FILL_LIMIT = Duration.ofSeconds(6);
  private static final Duration LOAD_AFTER_EVENT = Duration.ofSeconds(1);

  /** A client that has stalled may never close. */
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(10);

  /** Above the transaction managers' recovery times. */
  private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(40);

  /** Each look opens a connection. */
  private static final long RECOVERY_POLL_MILLIS = 100;

  private final Run run;
  private final Brokers brokers;
  private final Trials trials;
  private final Workers workers = new Workers();

  ClientStack(Run run, Brokers brokers, List<Stack> stacks) {
    this.run = run;
    this.brokers = brokers;
    trials = new Trials(run.history(), Lane.of(stacks));
    brokers
        .settings()
        .connectors("amqp", "stomp", "mqtt")
        .with(Setups.STATISTICS)
        .with(ClientStack::customize);
  }

  /** Adds what the campaign needs to observe a broker. */
  private static void customize(BrokerService broker) {
    broker.setDestinationPolicy(null); // the stacks are tested with the default policies
    // A virtual topic has no copy for a queue that does not exist yet.
    broker.setDestinations(new ActiveMQDestination[] {new ActiveMQQueue(Address.AUDIT.name())});
    // By default an OpenWire consumer gets the encoded AMQP message instead of its text.
    TransportConnector amqp = broker.getConnectorByName("amqp");
    amqp.setUri(URI.create(amqp.getUri() + "?transport.transformer=jms"));
  }

  Trials trials() {
    return trials;
  }

  /** Waits until each lane has processed one order. */
  @Override
  public void start() throws Exception {
    workers.start(
        run,
        trials.lanes(),
        brokers.cluster().nodes().stream()
            .flatMap(node -> SCHEMES.stream().map(node::url))
            .toList());
    try (Collector collector = connect()) {
      Completion completion = new Completion(run, trials, workers, collector);
      Callable<Boolean> warm =
          () -> {
            completion.collect();
            return completion.incomplete().isEmpty();
          };
      if (!run.reaches(Run.LIMIT, warm)) {
        throw Finding.STALLED.failure(
            "These lanes do not work even without a fault: " + completion.incomplete());
      }
    }
  }

  /** Raises the load for a new trial, and returns its number when the event is due. */
  int beginTrial(Disruption event, SplittableRandom random) throws Exception {
    int trial = trials.begin(event);
    long seed = random.nextLong();
    workers.enter(new Phase(trial, seed, Load.STEADY, event.interrupts()));
    run.reaches(FILL_LIMIT, this::areSlowLanesFull);
    workers.enter(new Phase(trial, seed, Load.BURST, event.interrupts()));
    Thread.sleep(random.nextInt(300, 800));
    Mark.EVENT_BEGINS.write(run.history(), History.CAMPAIGN, trial, event);
    return trial;
  }

  /** Returns whether each slow lane has an order for every handler, and one more. */
  private boolean areSlowLanesFull() {
    trials.refresh();
    return trials.lanes().stream()
        .filter(Lane::slow)
        .allMatch(lane -> trials.work(lane, trials.current()).orders() > lane.stack().sessions());
  }

  /** Waits for a broker, and until the clients have caught up. Returns the lanes that stalled. */
  List<Lane> endTrial() throws Exception {
    int trial = trials.current();
    Mark.BROKER_BACK.write(run.history(), History.CAMPAIGN, trial, brokers.active());
    workers.enter(new Phase(trial, 0, Load.STEADY, false));
    try (Collector collector = connect()) {
      Completion completion = new Completion(run, trials, workers, collector);
      completion.collectFor(LOAD_AFTER_EVENT);
      workers.enter(new Phase(trial, 0, Load.FINISH, false));
      return completion.await();
    }
  }

  @Override
  public void finish() throws Exception {
    BrokerInspector broker = new BrokerInspector(brokers.cluster());
    workers.closeClients();
    run.reaches(CLOSE_LIMIT, workers::haveClosedClients);
    run.reaches(
        RECOVERY_LIMIT,
        () -> {
          Thread.sleep(RECOVERY_POLL_MILLIS);
          return broker.prepared().isEmpty();
        });
    for (Xid branch : broker.prepared()) {
      Mark.IN_DOUBT.write(run.history(), History.CAMPAIGN, trials.current(), branch);
    }
    workers.kill();
    drain();
    if (trials.missesMessages()) {
      // A message that the broker only fails to dispatch is not lost.
      run.history().note("restart, to look for missing messages");
      brokers.active().terminate();
      brokers.recover();
      drain();
    }
  }

  private void drain() throws Exception {
    try (Collector collector = connect()) {
      collector.drain(trials.lanes());
    }
  }

  private Collector connect() throws Exception {
    return new Collector(brokers.active().url(), run.history());
  }
}
