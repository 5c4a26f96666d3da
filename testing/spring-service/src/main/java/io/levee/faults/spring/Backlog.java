package io.levee.faults.spring;

import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Option;
import io.levee.faults.harness.Round;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload;
import io.levee.faults.history.Finding;
import io.levee.faults.spring.ServerStatistics.Load;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.testkit.process.database.SqlServer;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeoutException;

/** Measures what many delayed jobs cost the database: while idle, at a start and in a takeover. */
final class Backlog implements Workload {
  static final Option JOBS =
      new Option(
          "--delayed",
          "N",
          "[1-9]\\d{1,4}000",
          "1000000",
          "delayed jobs; whole thousands, at least 10000");
  static final Option STALE =
      Option.flag("--stale-statistics", "keeps the planner's statistics of the empty table");

  enum Takeover implements Fault<Database> {
    KILL_OWNER;

    @Override
    public Heal inject(Round<? extends Database> round) throws Exception {
      round.run().workload(Backlog.class).takeOver();
      return Heal.NONE;
    }
  }

  private static final int JOBS_PER_TRANSACTION = 1_000;

  /** The reconciler's interval with the default settings. */
  private static final Duration TICK = Duration.ofSeconds(5);

  private static final int TICKS = 6;

  /** An index of a million rows has three or four levels, and an empty one has one. */
  private static final int INDEX_LEVELS = 4;

  /** Tells this class's own scans from the service's, in the server's log. */
  private static final String OWN = "harness";

  private final Run run;
  private final Database database;
  private final SqlServer server;
  private final ServerStatistics statistics;
  private final Instance first;
  private final Instance heir;
  private final int jobs;
  private long lastOrder;

  Backlog(Run run, Database database) throws Exception {
    this.run = run;
    this.database = database;
    server = database.server;
    statistics = new ServerStatistics(database);
    jobs = run.options().number(JOBS);
    String source = "--spring.main.sources=" + DelayedOrders.class.getName();
    first = new Instance(run, "first", server.url(Database.USER), source);
    heir = new Instance(run, "heir", server.url(Database.USER), source);
  }

  @Override
  public void start() throws Exception {
    compareIdleLoad(first, run.options().flag(STALE));
  }

  private void compareIdleLoad(Instance service, boolean stale) throws Exception {
    service.start();
    statistics.analyze(stale);
    bookMany(service); // PostgreSQL's driver and server then keep the plans for an empty table
    Load none = measureIdle(service, "without jobs");

    long begin = System.nanoTime();
    for (int done = 0; done < jobs; done += JOBS_PER_TRANSACTION) {
      enqueue(
          service, -1L - done - JOBS_PER_TRANSACTION, JOBS_PER_TRANSACTION, Duration.ofDays(30));
    }
    run.print("Enqueued in %d s".formatted(Await.since(begin).toSeconds()));
    statistics.awaitNewPlans(stale);
    statistics.logPlans();
    expectNoMore(none, measureIdle(service, "with the jobs"));
    bookMany(service);

    service.stop();
    service.start();
    book(service);
    expectNoMore(none, measureIdle(service, "after a restart"));
  }

  private Load measureIdle(Instance service, String state) throws Exception {
    Thread.sleep(TICK.toMillis());
    Load before = statistics.load();
    Thread.sleep(TICK.toMillis() * TICKS);
    Load load = statistics.load().minus(before);
    service.requireAlive();
    run.print(
        "Idle for %d s %s: %d statements, %d %s read"
            .formatted(
                TICK.toSeconds() * TICKS,
                state,
                load.statements(),
                load.reads(),
                statistics.unit()));
    return load;
  }

  /** A measurement may have one tick more than another. */
  private void expectNoMore(Load none, Load load) {
    if (load.statements() > none.statements() * TICKS / (TICKS - 1)
        || load.reads() > none.reads() + load.statements() * INDEX_LEVELS) {
      run.history()
          .report(Finding.FAILED, "The idle load is %s, and %s without jobs".formatted(load, none));
    }
  }

  private void takeOver() throws Exception {
    heir.start();
    book(heir);
    String owner = server.sql("select owner from levee_jobs %s limit 1".formatted(OWN));
    // The last job to be enqueued becomes due before its owner's death is noticed.
    server.sql("insert into orders values (0, 1, 1)");
    enqueue(first, 0, 1, Duration.ofSeconds(10));
    first.kill();
    long killed = System.nanoTime();
    Load before = statistics.load();

    Duration dueJob = null;
    Duration slowestOrder = Duration.ZERO;
    long left = jobs + 1L;
    long progress = killed;
    while (left > 0 || dueJob == null) {
      slowestOrder = Collections.max(List.of(slowestOrder, book(heir)));
      if (dueJob == null && isBooked(0)) {
        dueJob = Await.since(killed);
      }
      // Counting a million rows is expensive, so the pause grows with the rows.
      Thread.sleep(1_000 + left / 200);
      long count = database.count("levee_jobs %s where owner = '%s'".formatted(OWN, owner));
      if (count < left) {
        left = count;
        progress = System.nanoTime();
      } else if (Await.since(progress).toMinutes() >= 3) {
        throw new TimeoutException(
            "The takeover has stalled: %d rows are left, and the due job is %sbooked"
                .formatted(left, dueJob == null ? "not " : ""));
      }
    }
    Load load = statistics.load().minus(before);
    run.print(
        "The takeover ended %d s after the kill, with %d statements and %d %s read"
            .formatted(
                Duration.ofNanos(progress - killed).toSeconds(),
                load.statements(),
                load.reads(),
                statistics.unit()));
    run.print(
        "The dead instance's due job ran after %d s. A new order took at most %d ms."
            .formatted(dueJob.toSeconds(), slowestOrder.toMillis()));
    Await.expectWithinAMinute(run.history(), "The dead instance's due job", dueJob);
    Await.expectWithinAMinute(run.history(), "A new order during the takeover", slowestOrder);

    heir.stop();
    try (MessageStore store = heir.openStore()) {
      long stored = store.destinations().stream().mapToLong(DestinationInfo::delayedCount).sum();
      long rows = database.count("levee_jobs " + OWN);
      if (stored != jobs || rows != jobs) {
        run.history()
            .report(
                Finding.INCONSISTENT,
                "%d jobs have %d rows and %d messages".formatted(jobs, rows, stored));
      }
    }
  }

  @Override
  public boolean finishesAfterFailure() {
    return true;
  }

  /** Checks the plans of all statements so far. */
  @Override
  public void finish() throws Exception {
    List<String> scans = statistics.scans(OWN);
    run.history().report(Finding.FAILED, "Statements that scanned the backlog", scans);
    // Otherwise a changed format of the log would hide every scan.
    server.sql("select count(*) from levee_jobs where attempts < 0");
    Await.until("the log to show a scan", () -> statistics.scans(OWN).size() > scans.size());
  }

  @Override
  public void close() {
    first.close();
    heir.close();
  }

  private void bookMany(Instance service) throws Exception {
    for (int i = 0; i < 100; i++) {
      requireOk(service.order(++lastOrder, 1, 1));
    }
    Await.until("100 bookings", () -> database.count("bookings") == lastOrder);
  }

  /** Returns how long it took from the request to the booking. */
  private Duration book(Instance service) throws Exception {
    long order = ++lastOrder;
    long begin = System.nanoTime();
    service.requireAlive();
    requireOk(service.order(order, 1, 1));
    Await.until("the booking of order " + order, () -> isBooked(order));
    return Await.since(begin);
  }

  private boolean isBooked(long order) throws Exception {
    return database.count("bookings where order_id = " + order) > 0;
  }

  private static void enqueue(Instance service, long firstId, int count, Duration delay)
      throws IOException {
    requireOk(
        service.post(
            "/delayed",
            "{\"first\":%s,\"count\":%s,\"seconds\":%s}"
                .formatted(firstId, count, delay.toSeconds())));
  }

  private static void requireOk(int status) throws IOException {
    if (status != 200) {
      throw new IOException("A request has failed with status %d. See the log.".formatted(status));
    }
  }
}
