package io.levee.faults.cluster.exactlyonce;

import io.levee.faults.cluster.CampaignFailure;
import io.levee.faults.cluster.exactlyonce.database.Bookings;
import io.levee.faults.cluster.exactlyonce.database.DatabaseServer;
import io.levee.faults.cluster.exactlyonce.database.DatabaseType;
import io.levee.faults.cluster.exactlyonce.worker.ConsumerMain;
import io.levee.faults.xa.Decisions;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;

/** One run of {@code --consumer}: kills a {@link ConsumerMain} and its database under load. */
final class ConsumerCampaign {

  /** The parameters of a run. The header of {@code scripts/exactly-once} explains them. */
  record Options(
      ConsumerMain.Mode mode, DatabaseType database, int kills, int databaseKills, long seed) {}

  /** Longer than the two minutes between recovery scans. */
  private static final Duration PROGRESS_LIMIT = Duration.ofMinutes(3);

  private static final int ROWS_PER_ROUND = 20;
  private static final int MAX_KILL_DELAY_MILLIS = 400;
  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xmx256m",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:-UsePerfData",
          // With the defaults, a branch would stay in doubt for minutes after a database kill.
          "-DRecoveryEnvironmentBean.periodicRecoveryPeriod=3",
          "-DJTAEnvironmentBean.orphanSafetyInterval=5000");

  private final Options options;
  private final Path directory;
  private ChildProcess consumer;
  private int starts;

  /** The data and logs go to {@code directory}, which must be empty. The caller deletes it. */
  ConsumerCampaign(Options options, Path directory) {
    this.options = options;
    this.directory = directory.toAbsolutePath();
  }

  /** Runs the campaign, prints its progress and its counts, and returns the violations. */
  List<String> run(PrintStream out) throws Exception {
    try (DatabaseServer database = options.database().start(directory.resolve("database"));
        Bookings bookings = new Bookings(database)) {
      try {
        start(database);
        injectFaults(database, bookings, out);
        finish(bookings);
      } finally {
        if (consumer != null) {
          consumer.kill();
        }
      }
      return ConsumerAudit.run(directory, bookings, out);
    }
  }

  private void injectFaults(DatabaseServer database, Bookings bookings, PrintStream out)
      throws Exception {
    Random random = new Random(options.seed());
    List<Boolean> killsDatabase = new ArrayList<>(Collections.nCopies(options.kills(), false));
    killsDatabase.addAll(Collections.nCopies(options.databaseKills(), true));
    Collections.shuffle(killsDatabase, random);
    int inDoubt = 0;
    int decided = 0;
    for (boolean killDatabase : killsDatabase) {
      awaitRows(bookings);
      Thread.sleep(random.nextInt(MAX_KILL_DELAY_MILLIS));
      if (killDatabase) {
        database.crashAndRestart();
        bookings.reconnect();
      } else {
        consumer.kill();
        inDoubt += bookings.inDoubt().isEmpty() ? 0 : 1;
        decided += decisions().isEmpty() ? 0 : 1;
        start(database);
      }
      out.printf(
          "killed the %s at %d rows%n", killDatabase ? "database" : "consumer", bookings.count());
    }
    awaitRows(bookings);
    out.printf(
        "kills=%d with-prepared-branches=%d with-logged-decisions=%d database-kills=%d%n",
        options.kills(), inDoubt, decided, options.databaseKills());
  }

  private void start(DatabaseServer database) throws IOException {
    starts++;
    consumer =
        Launcher.java(JVM_OPTIONS, ConsumerMain.class)
            .arguments(directory.toString(), database.url(), options.mode().name())
            .outputTo(log())
            .start();
  }

  private Path log() {
    return directory.resolve("consumer-%03d.log".formatted(starts));
  }

  private Set<String> decisions() throws IOException {
    return Decisions.in(ConsumerMain.transactionLog(directory));
  }

  private void awaitRows(Bookings bookings) throws Exception {
    long target = bookings.count() + ROWS_PER_ROUND;
    await("book " + ROWS_PER_ROUND + " orders", () -> bookings.count() >= target);
  }

  /** Waits only for what is in doubt now, because the workers keep preparing new branches. */
  private void finish(Bookings bookings) throws Exception {
    List<String> prepared = new ArrayList<>(bookings.inDoubt());
    List<String> decided = new ArrayList<>(decisions());
    await(
        "recover its branches",
        () -> {
          prepared.retainAll(bookings.inDoubt());
          decided.retainAll(decisions());
          return prepared.isEmpty() && decided.isEmpty();
        });
    consumer.sendLine("stop");
    if (!consumer.endsWithin(PROGRESS_LIMIT) || consumer.waitFor() != 0) {
      throw new CampaignFailure("The consumer did not empty its queue and exit. See " + log());
    }
  }

  private void await(String goal, Callable<Boolean> reached) throws Exception {
    long begin = System.nanoTime();
    while (!reached.call()) {
      if (!consumer.isAlive() || System.nanoTime() - begin > PROGRESS_LIMIT.toNanos()) {
        throw new CampaignFailure("The consumer did not %s. See %s".formatted(goal, log()));
      }
      Thread.sleep(50);
    }
  }
}
