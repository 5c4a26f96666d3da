package io.levee.faults.cluster.exactlyonce;

import io.levee.faults.cluster.exactlyonce.database.Bookings;
import io.levee.faults.cluster.exactlyonce.database.DatabaseServer;
import io.levee.faults.cluster.exactlyonce.database.DatabaseType;
import io.levee.faults.cluster.exactlyonce.database.ExternalServer;
import io.levee.faults.cluster.exactlyonce.worker.ConsumerMain;
import io.levee.faults.cluster.exactlyonce.worker.ConsumerProcess;
import io.levee.system.ClusterFailure;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** One run of {@code --consumer}: disturbs a {@link ConsumerMain} and its database under load. */
final class ConsumerCampaign {

  /**
   * The parameters of a run. The header of {@code scripts/exactly-once} explains them.
   *
   * @param events one element for each database event
   */
  record Options(
      ConsumerProcess.Setup consumer,
      DatabaseType database,
      int kills,
      int databaseKills,
      List<ConsumerFault> events,
      long seed) {}

  private final Options options;
  private final Path directory;

  /** The data and logs go to {@code directory}, which must be empty. The caller deletes it. */
  ConsumerCampaign(Options options, Path directory) {
    this.options = options;
    this.directory = directory.toAbsolutePath();
  }

  /** Runs the campaign, prints its progress and its counts, and returns the violations. */
  List<String> run(PrintStream out) throws Exception {
    long begin = System.nanoTime();
    boolean hasEvents = !options.events().isEmpty();
    ConsumerTally tally = new ConsumerTally(hasEvents);
    List<String> violations = new ArrayList<>();
    try (DatabaseServer database = options.database().start(directory.resolve("database"));
        Bookings bookings = new Bookings(database)) {
      try (var consumer = new ConsumerProcess(options.consumer(), directory, hasEvents)) {
        new ConsumerRounds(consumer, database, bookings, directory, tally)
            .run(ConsumerRound.plan(options), out);
      } catch (ClusterFailure stuck) {
        violations.add(stuck.getMessage()); // the audit adds what that has left behind
        if (database instanceof ExternalServer server) {
          server.process().start();
          bookings.reconnect();
        }
      }
      violations.addAll(tally.violations());
      ConsumerAudit.Verdict verdict = ConsumerAudit.run(directory, bookings);
      violations.addAll(verdict.violations());
      out.printf(
          "consumer: %s %s seconds=%d%n",
          tally, verdict.counts(), Duration.ofNanos(System.nanoTime() - begin).toSeconds());
      return violations;
    }
  }
}
