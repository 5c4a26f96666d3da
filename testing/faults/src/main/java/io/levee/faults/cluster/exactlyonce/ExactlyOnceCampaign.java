package io.levee.faults.cluster.exactlyonce;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.levee.faults.cluster.exactlyonce.database.Bookings;
import io.levee.faults.cluster.exactlyonce.database.DatabaseServer;
import io.levee.faults.cluster.exactlyonce.journal.Histories;
import io.levee.faults.cluster.exactlyonce.journal.Journal;
import io.levee.faults.cluster.exactlyonce.journal.JournalReader;
import io.levee.faults.cluster.exactlyonce.worker.Manager;
import io.levee.faults.cluster.exactlyonce.worker.WorkerProcess;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** One run on one topology. */
final class ExactlyOnceCampaign {

  /** The file with the violations of a failed run, and the histories of its orders. */
  static final String FINDINGS = "findings.txt";

  /** Only delays differ from the client's defaults. */
  private static final String REDELIVERY_DELAYS =
      "&jms.redeliveryPolicy.initialRedeliveryDelay=50&jms.redeliveryPolicy.redeliveryDelay=50";

  private static final int MAX_HISTORIES = 200;
  private static final Pattern STARTED = Pattern.compile("Apache ActiveMQ .* started");

  private final Settings settings;
  private final Path directory;
  private final Path journalFile;

  /** The data and logs go to {@code directory}, which must be empty. The caller deletes it. */
  ExactlyOnceCampaign(Settings settings, Path directory) {
    this.settings = settings;
    this.directory = directory.toAbsolutePath();
    journalFile = this.directory.resolve("journal.txt");
  }

  /** Runs the campaign, and prints a line per round to {@code out}. */
  Result run(PrintStream out) throws Exception {
    try (Journal journal = new Journal(journalFile);
        JournalReader reader = new JournalReader(journalFile);
        DatabaseServer database = settings.database().start(directory.resolve("database"));
        Bookings bookings = new Bookings(database);
        TestCluster brokers = brokers();
        InvoiceForwarder forwarder =
            new InvoiceForwarder(url(brokers, Settings.CLERK) + REDELIVERY_DELAYS);
        OrderProducer producer = new OrderProducer(url(brokers, Settings.CLERK), reader)) {
      Deployment deployment =
          new Deployment(brokers, workers(brokers, database, reader), producer, forwarder);
      try {
        Rounds rounds = new Rounds(settings, deployment, journal, reader);
        rounds.run(out);
        printStarts(brokers, out);
        return judge(
            rounds, new Audit(settings, deployment, bookings, reader, directory), reader, brokers);
      } finally {
        deployment.workers().values().forEach(WorkerProcess::kill);
      }
    }
  }

  private String url(TestCluster brokers, String user) {
    return brokers.failoverUrl() + settings.login(user);
  }

  /** Prints each broker's first start line, which names its version. */
  private static void printStarts(TestCluster brokers, PrintStream out) throws IOException {
    for (TestBroker node : brokers.nodes()) {
      STARTED
          .matcher(Files.readString(node.log(), ISO_8859_1))
          .results()
          .findFirst()
          .ifPresent(start -> out.println(node.id() + ": " + start.group()));
    }
  }

  private TestCluster brokers() throws IOException {
    return settings
        .topology()
        .configure(TestCluster.in(directory))
        .classPath(settings.brokerClassPath())
        .users(settings.users())
        .with(Setups.DUPLICATES_TO_DEAD_LETTERS)
        .with(settings.delayed() ? Setups.SCHEDULER : broker -> {})
        .build();
  }

  private Map<Manager, WorkerProcess> workers(
      TestCluster brokers, DatabaseServer database, JournalReader reader) {
    Map<Manager, WorkerProcess> workers = new EnumMap<>(Manager.class);
    for (Manager manager : Manager.values()) {
      WorkerProcess.Environment environment =
          new WorkerProcess.Environment(
              directory,
              journalFile,
              settings.workerJvmOptions(),
              url(brokers, manager.name()) + REDELIVERY_DELAYS,
              database.url());
      workers.put(manager, new WorkerProcess(manager, environment, reader));
    }
    return workers;
  }

  private Result judge(Rounds rounds, Audit audit, JournalReader reader, TestCluster brokers)
      throws Exception {
    FinalState state = audit.run();
    List<String> stuck = new ArrayList<>(rounds.violations());
    stuck.addAll(audit.violations());
    List<Finding> findings = new ArrayList<>(Oracle.check(state, reader.attempts()));
    findings.addAll(audit.early());
    Result result =
        new Result(rounds.counts(), state.confirmed(), findings, state.inDoubt(), stuck);
    if (!result.violations().isEmpty()) {
      writeFindings(result);
    } else if (settings.topology() == Topology.CLUSTER) {
      brokers.verify();
    }
    return result;
  }

  private void writeFindings(Result result) throws IOException {
    List<Long> orders =
        result.findings().stream().map(Finding::order).distinct().limit(MAX_HISTORIES).toList();
    List<String> lines = new ArrayList<>(result.violations());
    lines.addAll(Histories.of(orders, journalFile));
    Files.write(directory.resolve(FINDINGS), lines);
  }
}
