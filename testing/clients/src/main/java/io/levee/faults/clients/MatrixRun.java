package io.levee.faults.clients;

import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Round;
import io.levee.faults.clients.model.Store;
import io.levee.faults.clients.oracle.History;
import io.levee.faults.clients.oracle.Oracle;
import io.levee.faults.clients.oracle.Outcome;
import io.levee.faults.clients.worker.Workers;
import io.levee.faults.cluster.exactlyonce.Topology;
import io.levee.faults.cluster.exactlyonce.journal.Journal;
import io.levee.faults.cluster.exactlyonce.journal.JournalTail;
import io.levee.system.ClusterBuilder;
import io.levee.system.TestCluster;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;

/** Some rounds on one store, with the same brokers, data and clients throughout. */
record MatrixRun(Settings settings, Store store, boolean leader) {

  private static final List<String> SCHEMES = List.of("tcp", "amqp", "stomp", "mqtt");

  /** A busy machine must not cause an election of its own. */
  private static final int ELECTION_TIMEOUT_MILLIS = 2000;

  Topology topology() {
    if (!leader) {
      return Topology.SINGLE;
    }
    return store == Store.LEVEE ? Topology.CLUSTER : Topology.STANDBY;
  }

  String name() {
    return store + "-" + topology().name().toLowerCase(Locale.ROOT);
  }

  /** Prints a line per round. The data and logs go to {@code directory}, which must be empty. */
  Outcome run(Path directory, PrintStream out) throws Exception {
    Path journalFile = directory.resolve("journal.txt");
    History history = new History(Lane.of(settings.stacks()));
    List<Round> rounds = settings.rounds(leader);
    try (Journal journal = new Journal(journalFile);
        JournalTail tail = new JournalTail(journalFile);
        TestCluster brokers = brokers(directory);
        Workers workers = new Workers(directory)) {
      Deployment deployment = new Deployment(brokers, workers, journal, tail, history);
      startWorkers(deployment, journalFile);
      brokers.launch();
      Rounds driver = new Rounds(deployment);
      driver.warmUp();
      for (Round round : rounds) {
        if (topology() == Topology.CLUSTER) {
          brokers.awaitCaughtUp();
        }
        long start = System.nanoTime();
        String description = driver.run(round);
        out.printf(
            "%s: round %d of %d, %s, seed %d, %d s: %s%n",
            name(),
            round.number(),
            rounds.size(),
            round.event(),
            round.seed(),
            Duration.ofNanos(System.nanoTime() - start).toSeconds(),
            description);
      }
      Audit.run(deployment, rounds.size());
    }
    return Oracle.judge(history, rounds);
  }

  private TestCluster brokers(Path directory) throws IOException {
    ClusterBuilder builder =
        topology()
            .configure(TestCluster.in(directory))
            .connectors("amqp", "stomp", "mqtt")
            .with(MatrixBroker.SETUP);
    if (topology() == Topology.CLUSTER) {
      builder.adapter("electionTimeoutMillis", ELECTION_TIMEOUT_MILLIS);
    }
    return store == Store.LEVEE
        ? builder.classPath(settings.leveeClassPath()).build()
        : builder.otherAdapter(KahaDBPersistenceAdapter.class).build();
  }

  private static void startWorkers(Deployment deployment, Path journal) throws IOException {
    List<String> urls =
        deployment.brokers().nodes().stream()
            .flatMap(node -> SCHEMES.stream().map(node::url))
            .toList();
    Map<String, List<Lane>> byVersion =
        deployment.history().lanes().stream()
            .collect(Collectors.groupingBy(lane -> lane.stack().clientVersion()));
    for (Map.Entry<String, List<Lane>> group : byVersion.entrySet()) {
      deployment
          .workers()
          .start(group.getValue(), ClassPaths.worker(group.getKey()), urls, journal);
    }
  }
}
