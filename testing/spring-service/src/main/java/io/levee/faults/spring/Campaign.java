package io.levee.faults.spring;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import io.levee.testkit.process.database.SqlServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs the rounds on one store and one database, and compares the rows with the responses. */
final class Campaign {

  private static final int HEAVY_THREADS = 200;
  private static final int LIGHT_THREADS = 2;

  /** The default of {@code levee.datasource.max-connections}. */
  private static final int MAX_SESSIONS = 30;

  private static final String STOCK_AND_BOOKED =
      """
      select s.quantity + (select coalesce(sum(o.quantity), 0)
          from orders o join bookings b on b.order_id = o.id where o.product = s.product)
      from stock s order by s.product""";

  private final List<String> findings = new ArrayList<>();
  private final SqlServer server;
  private final DatabaseMonitor monitor;
  private final ServiceProcess service;
  private final OrderLoad load;

  private Campaign(
      SqlServer server, DatabaseMonitor monitor, ServiceProcess service, OrderLoad load) {
    this.server = server;
    this.monitor = monitor;
    this.service = service;
    this.load = load;
  }

  /** Returns the findings. */
  static List<String> run(
      Database database, SqlServer server, Path jars, Path directory, List<Round> plan)
      throws Exception {
    try (DatabaseMonitor monitor = new DatabaseMonitor(database, server);
        ServiceProcess service = new ServiceProcess(jars, directory, server.url(Database.USER));
        OrderLoad load = new OrderLoad(service.orders())) {
      return new Campaign(server, monitor, service, load).run(plan);
    }
  }

  private List<String> run(List<Round> plan) throws Exception {
    monitor.connect();
    service.start();
    List<String> stock = monitor.query(STOCK_AND_BOOKED);
    try {
      runWithoutFaults();
      for (int i = 0; i < plan.size(); i++) {
        System.out.printf("%3d/%d %s%n", i + 1, plan.size(), strike(plan.get(i)));
      }
      drain();
      Await.until("recovery in the store", () -> !service.hasPreparedBranches());
      service.stop();
    } catch (TimeoutException stall) {
      findings.add(stall.getMessage());
      service.close();
    }
    checkDatabase(stock);
    checkJobs();
    System.out.printf(
        "%d orders confirmed, %d requests failed, %d orders saved, %d bookings, at most %d sessions%n",
        load.confirmed.size(),
        load.failed.size(),
        monitor.count("orders"),
        monitor.count("bookings"),
        monitor.peakSessions());
    if (findings.isEmpty()) {
      provokeMissedRow();
    }
    return findings;
  }

  private void runWithoutFaults() throws Exception {
    load.start(1);
    load.awaitConfirmations(300);
    load.start(HEAVY_THREADS);
    load.awaitConfirmations(800);
    drain();
    expectNone("requests failed without a fault", List.copyOf(load.failed.values()));
    System.out.printf(
        "Without faults: %d orders confirmed, %d requests failed%n",
        load.confirmed.size(), load.failed.size());
    service.stop();
    service.start();
  }

  /** Returns a summary once work has resumed. */
  private String strike(Round round) throws Exception {
    int threads = round.heavy() ? HEAVY_THREADS : LIGHT_THREADS;
    if (!round.heavy()) {
      drain();
    }
    load.start(threads);
    load.awaitConfirmations(round.orders());
    long backlog = backlog();
    Thread.sleep(round.delayMillis());
    if (round.aimed()) {
      Await.until("a prepared branch", this::freezeIfPrepared);
    }
    monitor.disconnect();
    for (Round.Fault fault : round.faults()) {
      switch (fault) {
        case KILL -> {
          service.kill();
          load.stop();
        }
        case DATABASE_STOP -> server.stop();
        case DATABASE_CRASH -> server.crash();
      }
    }
    boolean killed = round.faults().contains(Round.Fault.KILL);
    if (round.aimed() && !killed) {
      service.setFrozen(false);
    }
    server.start();
    monitor.connect();
    List<String> inDoubt = monitor.preparedBranches();
    if (killed) {
      monitor.ignoreCurrentSessions();
      service.start();
      load.start(threads);
    }
    long begin = System.nanoTime();
    long booked = monitor.count("bookings");
    load.awaitConfirmations(10);
    Await.until("bookings after " + round, () -> monitor.count("bookings") >= booked + 5);
    Await.until(
        "recovery after " + round, () -> Collections.disjoint(inDoubt, monitor.preparedBranches()));
    return "%-22s threads=%-3d backlog=%-4d in-doubt=%-2d resumed-ms=%d"
        .formatted(
            round.faults(),
            threads,
            backlog,
            inDoubt.size(),
            TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
  }

  private boolean freezeIfPrepared() throws IOException {
    service.setFrozen(true);
    boolean prepared = !monitor.preparedBranches().isEmpty();
    service.setFrozen(prepared);
    return prepared;
  }

  private long backlog() {
    return Long.parseLong(
        monitor.query("select count(*) - (select count(*) from bookings) from orders").get(0));
  }

  private void drain() throws Exception {
    load.stop();
    while (backlog() > 500) { // a long backlog gets more time
      long target = backlog() - 500;
      Await.until("the backlog to shrink", () -> backlog() <= target);
    }
    Await.until(
        "the backlog to be booked", () -> monitor.preparedBranches().isEmpty() && backlog() <= 0);
  }

  private void checkDatabase(List<String> initialStock) throws Exception {
    Set<String> saved = Set.copyOf(monitor.query("select id from orders"));
    expectNone(
        "confirmed orders are lost",
        load.confirmed.stream().filter(id -> !saved.contains(id.toString())).toList());
    expectNone(
        "orders are not booked",
        monitor.query("select id from orders except select order_id from bookings"));
    expectNone(
        "bookings are doubled or have no order",
        monitor.query("select order_id from bookings except all select id from orders"));
    expectNone("branches are prepared in the database", monitor.preparedBranches());
    List<String> stock = monitor.query(STOCK_AND_BOOKED);
    if (!stock.equals(initialStock)) {
      findings.add("Stock and bookings add up to %s, not %s".formatted(stock, initialStock));
    }
    long sessions = monitor.peakSessions();
    if (sessions == 0 || sessions > MAX_SESSIONS) {
      findings.add("The service had %d sessions, not 1 to %d".formatted(sessions, MAX_SESSIONS));
    }
  }

  private void checkJobs() throws IOException {
    expectNone("attempts failed", service.failedAttempts());
    expectNone("attempts missed their row", missedRows());
    try (MessageStore store = LevelDbMessageStore.open(service.store(), StoreOptions.DEFAULT)) {
      expectNone("branches are prepared in the store", store.dtx().list(0, 1_000).items());
      expectNone(
          "queues or dead-letter channels are not empty",
          store.destinations().stream()
              .filter(each -> each.messageCount() + each.heldCount() + each.delayedCount() > 0)
              .toList());
    }
  }

  private List<String> missedRows() throws IOException {
    return service.failedAttempts().stream()
        .filter(line -> line.contains("There is no order"))
        .toList();
  }

  /** Otherwise a reworded log message would hide every failed attempt. */
  private void provokeMissedRow() throws Exception {
    try (MessageStore store = LevelDbMessageStore.open(service.store(), StoreOptions.DEFAULT)) {
      StoreTransaction send = store.begin();
      send.enqueue(Destination.queue("orders"), Message.of(Bytes.EMPTY, Bytes.utf8("0")));
      send.commit();
    }
    service.start();
    Await.until("the log to show a job without a row", () -> !missedRows().isEmpty());
  }

  private void expectNone(String finding, List<?> cases) {
    if (!cases.isEmpty()) {
      findings.add("%d %s, such as %s".formatted(cases.size(), finding, cases.get(0)));
    }
  }
}
