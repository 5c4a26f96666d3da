package io.levee.faults.cluster.load;

import io.levee.faults.archive.Ledger;
import io.levee.store.MessageStore;
import io.levee.system.ClusterFailure;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Two plain and two transacted producers, and transacted consumers on a queue and a durable
 * subscription. A client's error, other than a rolled-back commit, fails the campaign.
 */
public final class Load implements AutoCloseable {

  static final int THROTTLED_PAUSE_MILLIS = 250;

  private static final int PRODUCERS = 4;
  private static final int PROGRESS = 5;
  private static final int SHOWN_VIOLATIONS = 20;

  private final TestCluster cluster;
  private final String producerUrl;
  private final String consumerUrl;
  private final History history = new History();
  private final List<Producer> producers = new ArrayList<>();
  private final List<Client> clients = new ArrayList<>();
  private final List<Probe> probes = new ArrayList<>();

  /** Prepares a load on {@code cluster}. */
  public Load(TestCluster cluster) {
    this(cluster, cluster.failoverUrl(), cluster.failoverUrl());
  }

  /** Prepares a load on the given URLs. Each wait fails if a node of {@code cluster} crashes. */
  public Load(TestCluster cluster, String producerUrl, String consumerUrl) {
    this.cluster = cluster;
    this.producerUrl = producerUrl;
    this.consumerUrl = consumerUrl;
  }

  /** Subscribes, starts the clients and waits for their first confirmations. */
  public void start(long seed) throws JMSException, InterruptedException {
    Client subscriber =
        launch(
            new Client(Route.SUBSCRIPTION_BACKLOG.name(), consumerUrl) {
              @Override
              void run(Connection connection) throws JMSException {
                Route.SUBSCRIPTION_BACKLOG.subscribe(
                    connection.createSession(Session.SESSION_TRANSACTED));
              }
            });
    launch(new Consumer(Route.QUEUE, consumerUrl, history));
    Consumer durable = launch(new Consumer(Route.SUBSCRIPTION, consumerUrl, history));
    await("the subscriptions", () -> subscriber.hasEnded() && durable.isSubscribed());
    clients.remove(subscriber);
    SplittableRandom random = new SplittableRandom(seed);
    for (int number = 0; number < PRODUCERS; number++) {
      boolean transacted = number % 2 == 1;
      String name = (transacted ? "transacted-" : "plain-") + number;
      producers.add(launch(new Producer(name, producerUrl, transacted, history, random.split())));
    }
    awaitProgress();
  }

  private <C extends Client> C launch(C client) {
    clients.add(client);
    client.start();
    return client;
  }

  /** Sets whether producers pause between sends. Without pauses a fault hits more commits. */
  public void throttle(boolean on) {
    pauseUpTo(on ? THROTTLED_PAUSE_MILLIS : 0);
  }

  /** Sets the longest pause of a producer between two sends, and ends the current pauses. */
  public void pauseUpTo(int millis) {
    producers.forEach(producer -> producer.pauseUpTo(millis));
  }

  /** Returns the number of sends and commits that were confirmed so far. */
  public long confirmations() {
    return clients.stream().mapToLong(Client::confirmations).sum();
  }

  /** Waits until each client has had new confirmations, and checks the history so far. */
  public void awaitProgress() throws InterruptedException {
    awaitProgress(TestCluster.TIMEOUT);
  }

  /** As {@link #awaitProgress()}, but fails after {@code limit}. */
  public void awaitProgress(Duration limit) throws InterruptedException {
    long start = System.nanoTime();
    Map<Client, Long> before =
        clients.stream().collect(Collectors.toMap(client -> client, Client::confirmations));
    for (Client client : clients) {
      await(
          "confirmations to client " + client,
          () -> {
            if (System.nanoTime() - start > limit.toNanos()) {
              throw new ClusterFailure(
                  "Client %s did not resume within %d s".formatted(client, limit.toSeconds()));
            }
            return client.confirmations() >= before.get(client) + PROGRESS;
          });
    }
    requireNone(history.oracle().violationsSoFar());
  }

  /** Returns how a restored store differs from what the clients had done, if it does. */
  public Optional<String> compare(MessageStore restored, Ledger.Moment moment)
      throws IOException, JMSException {
    return describe(history.restoreOracle().violations(RestoreOracle.read(restored), moment));
  }

  /** Connects a client to {@code node} alone. Its message is part of the history. */
  public Probe connectProbe(TestBroker node) throws JMSException, InterruptedException {
    Probe probe = new Probe("probe-" + probes.size(), node.url(), Target.ARCHIVE, history);
    probes.add(probe);
    probe.start();
    await("a connection to node " + node, () -> probe.hasEnded() || probe.isConnected());
    return probe;
  }

  /** Stops the producers, consumes everything, checks the whole history and returns its counts. */
  public String finish() throws JMSException, InterruptedException {
    producers.forEach(Producer::stop);
    await("the producers to stop", () -> producers.stream().allMatch(Client::hasEnded));
    launch(new Consumer(Route.QUEUE_BACKLOG, consumerUrl, history));
    launch(new Consumer(Route.SUBSCRIPTION_BACKLOG, consumerUrl, history));
    drain(producerUrl, Target.OF_PRODUCERS);
    launch(new Consumer(Route.DEAD_LETTERS, consumerUrl, history));
    drain(consumerUrl, List.of(Target.DEAD_LETTERS));
    Oracle oracle = history.oracle();
    requireNone(oracle.violations());
    return oracle.counts();
  }

  private void drain(String url, List<Target> targets) throws JMSException, InterruptedException {
    for (Target target : targets) {
      launch(new Probe(Consumer.END_MARKER + target, url, target, history)).send();
    }
    for (Client client : clients) {
      await("client " + client + " to finish", client::hasEnded);
    }
  }

  private void await(String what, BooleanSupplier condition) throws InterruptedException {
    cluster.await(
        what,
        () -> {
          clients.forEach(Client::requireNoError);
          return condition.getAsBoolean();
        });
  }

  private void requireNone(List<Oracle.Violation> violations) {
    Optional<String> description = describe(violations);
    if (description.isPresent()) {
      throw new ClusterFailure(description.get());
    }
  }

  private Optional<String> describe(List<Oracle.Violation> violations) {
    if (violations.isEmpty()) {
      return Optional.empty();
    }
    Map<Oracle.Kind, Integer> counts = new TreeMap<>();
    violations.forEach(violation -> counts.merge(violation.kind(), 1, Integer::sum));
    return Optional.of(
        violations.stream()
            .limit(SHOWN_VIOLATIONS)
            .map(violation -> violation + history.trace(violation.items().get(0)))
            .collect(Collectors.joining("\n", "Violations: " + counts + "\n", "")));
  }

  /** Drops all connections. */
  @Override
  public void close() {
    clients.forEach(Client::abort);
    probes.forEach(Client::abort);
  }
}
