package io.levee.faults.cluster.exactlyonce;

import io.levee.faults.cluster.BrokerCluster;
import io.levee.faults.cluster.exactlyonce.database.Bookings;
import io.levee.faults.cluster.exactlyonce.database.DatabaseServer;
import io.levee.faults.cluster.exactlyonce.journal.Histories;
import io.levee.faults.cluster.exactlyonce.journal.Journal;
import io.levee.faults.cluster.exactlyonce.journal.JournalReader;
import io.levee.faults.cluster.exactlyonce.worker.Manager;
import io.levee.faults.cluster.exactlyonce.worker.WorkerProcess;
import io.levee.faults.cluster.load.DuplicatesToDeadLetters;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** One run on one topology. */
final class ExactlyOnceCampaign {

  /** The file with the violations of a failed run, and the histories of its orders. */
  static final String FINDINGS = "findings.txt";

  /** Only delays differ from the client's defaults. */
  private static final String REDELIVERY_DELAYS =
      "&jms.redeliveryPolicy.initialRedeliveryDelay=50&jms.redeliveryPolicy.redeliveryDelay=50";

  private static final int MAX_HISTORIES = 200;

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
        BrokerCluster brokers = brokers();
        InvoiceForwarder forwarder =
            new InvoiceForwarder(brokers.failoverUrl() + REDELIVERY_DELAYS);
        OrderProducer producer = new OrderProducer(brokers.failoverUrl(), reader)) {
      Deployment deployment =
          new Deployment(brokers, workers(brokers, database, reader), producer, forwarder);
      try {
        Rounds rounds = new Rounds(settings, deployment, journal, reader);
        rounds.run(out);
        return judge(rounds, new Audit(deployment, bookings, reader, directory), reader, brokers);
      } finally {
        deployment.workers().values().forEach(WorkerProcess::kill);
      }
    }
  }

  private BrokerCluster brokers() throws IOException {
    return settings
        .topology()
        .configure(BrokerCluster.in(directory))
        .classPath(settings.brokerClassPath())
        .customizer(settings.delayed() ? WithScheduler.class : DuplicatesToDeadLetters.class)
        .build();
  }

  private Map<Manager, WorkerProcess> workers(
      BrokerCluster brokers, DatabaseServer database, JournalReader reader) {
    WorkerProcess.Environment environment =
        new WorkerProcess.Environment(
            directory,
            journalFile,
            settings.workerJvmOptions(),
            brokers.failoverUrl() + REDELIVERY_DELAYS,
            database.url());
    Map<Manager, WorkerProcess> workers = new EnumMap<>(Manager.class);
    for (Manager manager : Manager.values()) {
      workers.put(manager, new WorkerProcess(manager, environment, reader));
    }
    return workers;
  }

  private Result judge(Rounds rounds, Audit audit, JournalReader reader, BrokerCluster brokers)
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
