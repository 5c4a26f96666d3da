package io.levee.faults.cluster.load;

import io.levee.faults.archive.Ledger;
import io.levee.faults.check.Delivery;
import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.load.Producer.Kind;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload;
import io.levee.faults.history.History;
import io.levee.faults.history.Rule;
import io.levee.store.MessageStore;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Plain and transacted producers, and transacted consumers on a queue and a durable subscription. A
 * client's error, other than a failed commit, fails the campaign.
 */
public final class Queues implements Workload {
  private static final List<Kind> USUAL =
      List.of(Kind.PLAIN, Kind.TRANSACTED, Kind.PLAIN, Kind.TRANSACTED);
  private static final int BACKLOG_TRANSACTION_SIZE = 200;

  private final Callable<TestCluster> brokers;
  private final History history;
  private final SplittableRandom random;
  private final List<Producer> producers = new ArrayList<>();
  private final List<Client> clients = new CopyOnWriteArrayList<>();
  private final List<Probe> probes = new ArrayList<>();
  private List<Kind> kinds = USUAL;
  private int transactionSize = 5;
  private String urlOptions = "";
  private Callable<?> beforeDrain = () -> null;
  private TestCluster cluster;

  /** For a test outside a campaign. {@code brokers} is called at the start. */
  public Queues(Callable<TestCluster> brokers, History history, SplittableRandom random) {
    this.brokers = brokers;
    this.history = history;
    this.random = random;
  }

  /** Sends mostly small messages. A few exceed one Raft entry. */
  public static Queues usual(Run run, Brokers brokers) {
    Queues queues = new Queues(brokers::cluster, run.history(), run.random());
    run.watch(queues::requireNoError);
    // This comparison includes the backlogs.
    queues.beforeDrain =
        () -> {
          brokers.verify();
          return null;
        };
    return queues;
  }

  /** Adds messages of 10 to 100 MB. */
  public static Queues largeMessages(Run run, Brokers brokers) {
    Queues queues = heavy(run, brokers, Kind.LARGE_MESSAGES, Kind.LARGE_MESSAGES_TRANSACTED);
    queues.urlOptions = "&jms.prefetchPolicy.all=1"; // the default would not fit into any heap
    return queues;
  }

  /** Adds transactions of 2,000 to 20,000 sends, and acknowledges as many at once. */
  public static Queues largeTransactions(Run run, Brokers brokers) {
    Queues queues = heavy(run, brokers, Kind.LARGE_TRANSACTIONS);
    queues.transactionSize = 20_000;
    return queues;
  }

  private static Queues heavy(Run run, Brokers brokers, Kind... more) {
    brokers.settings().defaultJvm().jvmOptions("-Xmx3g");
    Queues queues = usual(run, brokers);
    queues.kinds = Stream.concat(Stream.of(Kind.PLAIN, Kind.TRANSACTED), Stream.of(more)).toList();
    return queues;
  }

  @Override
  public void start() throws Exception {
    cluster = brokers.call();
    Stream.of(Route.values()).forEach(route -> history.declare(route.name(), Rule.ORDERED));
    Client subscriber =
        launch(
            new Client(Route.SUBSCRIPTION_BACKLOG.name(), url(), history) {
              @Override
              void run(Connection connection) throws JMSException {
                Route.SUBSCRIPTION_BACKLOG.subscribe(
                    connection.createSession(Session.SESSION_TRANSACTED));
              }
            });
    launch(new Consumer(Route.QUEUE, transactionSize, url(), history));
    Consumer durable = launch(new Consumer(Route.SUBSCRIPTION, transactionSize, url(), history));
    await("the subscriptions", () -> subscriber.isDone() && durable.isSubscribed());
    clients.remove(subscriber);
    for (Kind kind : kinds) {
      producers.add(launch(new Producer(kind, producers.size(), url(), history, random.split())));
    }
  }

  private String url() {
    return cluster.failoverUrl() + urlOptions;
  }

  private <C extends Client> C launch(C client) {
    clients.add(client);
    client.start();
    return client;
  }

  @Override
  public void setPace(Pace pace) {
    producers.forEach(producer -> producer.setPace(pace));
  }

  @Override
  public List<String> clients() {
    return clients.stream().filter(client -> !isHeavy(client)).map(client -> client.name).toList();
  }

  private static boolean isHeavy(Client client) {
    return client instanceof Producer producer && producer.isHeavy();
  }

  /** Waits for one new commit of each heavy producer, which {@link #clients} leaves out. */
  @Override
  public void resume() throws InterruptedException {
    Map<String, Long> before = new HashMap<>();
    clients.stream()
        .filter(Queues::isHeavy)
        .forEach(client -> before.put(client.name, history.commits(client.name)));
    for (Map.Entry<String, Long> client : before.entrySet()) {
      await(
          "a commit of " + client.getKey(),
          () -> history.commits(client.getKey()) > client.getValue());
    }
  }

  /** Throws if a client has failed. */
  public void requireNoError() {
    clients.forEach(Client::requireNoError);
  }

  /** Returns how a restored store differs from what the clients had done, if it does. */
  public Optional<String> compare(MessageStore restored, Ledger.Moment moment)
      throws IOException, JMSException {
    List<Delivery.Violation> found =
        new RestoreOracle(history.operations()).violations(RestoreOracle.read(restored), moment);
    return found.stream()
        .findFirst()
        .map(
            first ->
                "%d violations, such as %s %s"
                    .formatted(found.size(), first, history.trace(first.item())));
  }

  /** Connects a client to {@code node} alone. Its message is part of the history. */
  public Probe connectProbe(TestBroker node) throws JMSException, InterruptedException {
    Probe probe = new Probe("probe-" + probes.size(), node.url(), Target.ARCHIVE, history);
    probes.add(probe);
    probe.start();
    await("a connection to node " + node, () -> probe.isDone() || probe.isConnected());
    probe.requireNoError();
    return probe;
  }

  @Override
  public void finish() throws Exception {
    producers.forEach(Producer::stop);
    await("the producers to stop", () -> producers.stream().allMatch(Client::isDone));
    beforeDrain.call();
    launch(new Consumer(Route.QUEUE_BACKLOG, BACKLOG_TRANSACTION_SIZE, url(), history));
    launch(new Consumer(Route.SUBSCRIPTION_BACKLOG, BACKLOG_TRANSACTION_SIZE, url(), history));
    drain(Target.OF_PRODUCERS);
    launch(new Consumer(Route.DEAD_LETTERS, BACKLOG_TRANSACTION_SIZE, url(), history));
    drain(List.of(Target.DEAD_LETTERS));
  }

  private void drain(List<Target> targets) throws JMSException, InterruptedException {
    for (Target target : targets) {
      launch(new Probe(Consumer.END_MARKER + target, url(), target, history)).send();
    }
    for (Client client : clients) {
      // A large backlog may take longer than one wait, as long as it shrinks.
      while (!client.isDone()) {
        long commits = history.commits(client.name);
        await(
            "client " + client.name + " to finish",
            () -> client.isDone() || history.commits(client.name) > commits + 10);
      }
    }
    requireNoError();
  }

  private void await(String what, BooleanSupplier condition) throws InterruptedException {
    cluster.await(
        what,
        () -> {
          boolean reached = condition.getAsBoolean();
          requireNoError();
          return reached;
        });
  }

  @Override
  public void close() {
    clients.forEach(Client::abort);
    probes.forEach(Client::abort);
  }
}
