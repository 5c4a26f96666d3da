package io.levee.faults.spring;

import io.levee.faults.spring.Round.Fault;
import io.levee.faults.spring.Round.Restart;
import io.levee.store.MessageStore;
import io.levee.testkit.process.Relay;
import io.levee.testkit.process.database.SqlServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeoutException;

/**
 * Runs the rounds on three instances and one database, and compares the rows with the responses.
 */
final class Campaign implements AutoCloseable {

  /**
   * Delays each reply of the database. That makes a backlog at no cost in processor time, and many
   * faults strike after a commit and before the service knows of it.
   */
  private static final Duration LATENCY = Duration.ofMillis(40);

  private static final String WRONG_STOCK =
      """
      select s.product from stock s left join (
          select o.product, sum(o.quantity) taken from orders o join bookings b on b.order_id = o.id
          group by o.product) t on t.product = s.product
      where s.quantity + coalesce(t.taken, 0) <> 1000\
      """;

  /** The orders that an instance had confirmed and not booked when it was struck. */
  private record Stranded(Set<Long> orders, long since) {}

  private final Map<Instance, Relay> relays = new LinkedHashMap<>();
  private final List<Instance> active = new ArrayList<>();
  private final SqlServer server;
  private final AdminSession session;
  private final OrderLoad load;
  private final Path directory;
  private final Random random;
  private final Findings findings;

  /** Since when the database and at least one instance have been up. */
  private long availableSince = System.nanoTime();

  private Duration longestTakeover = Duration.ZERO;

  private Campaign(SqlServer server, Path directory, long seed, Findings findings)
      throws Exception {
    this.server = server;
    this.directory = directory;
    this.findings = findings;
    random = new Random(seed);
    session = new AdminSession(server);
    load = new OrderLoad(session);
  }

  static void run(
      Database database, Path directory, long seed, Round.Counts counts, Findings findings)
      throws Exception {
    try (SqlServer server = database.create(directory.resolve("database"));
        Campaign campaign = new Campaign(server, directory, seed, findings)) {
      campaign.start(database);
      campaign.run(Round.plan(seed, counts));
    }
  }

  private void start(Database database) throws Exception {
    Instance first = newInstance();
    first.start();
    OrderLoad.prepare(database, server);
    proveThatFailuresAreSeen(first);
    first.stop();
    server.sql("delete from levee_jobs; delete from orders where id = 0");
    relays.remove(first).close();

    for (int i = 0; i < Round.INSTANCES; i++) {
      active.add(newInstance());
    }
    start(active);
    awaitWork();
    findings.expectNone("requests failed without a fault", load.unknown.values());
  }

  /** Otherwise a reworded log message would hide every failed attempt. */
  private static void proveThatFailuresAreSeen(Instance instance) throws Exception {
    instance.order(0, -1, 1);
    Await.until(
        "the log to show the order of an unknown product",
        () -> !instance.failedAttempts().isEmpty());
  }

  private void run(List<Round> plan) throws Exception {
    try {
      for (int i = 0; i < plan.size(); i++) {
        long begin = System.nanoTime();
        String summary = run(plan.get(i));
        System.out.printf(
            "%3d/%d %3d s  %s%n", i + 1, plan.size(), Await.since(begin).toSeconds(), summary);
      }
      load.stop();
      relays.values().forEach(relay -> relay.delayReplies(Duration.ZERO));
      Await.until("the last jobs", () -> session.count("levee_jobs") == 0);
      for (Instance instance : active) {
        instance.stop();
      }
      checkStores();
    } catch (TimeoutException stall) {
      findings.add(stall.getMessage());
      relays.keySet().forEach(Instance::close);
      load.stop();
    }
    checkDatabase();
    for (Instance instance : relays.keySet()) {
      findings.expectNone("attempts failed on " + instance, instance.failedAttempts());
    }
  }

  /** Returns a summary once work has resumed. */
  private String run(Round round) throws Exception {
    Collections.shuffle(active, random);
    Map<Instance, Fault> victims = new LinkedHashMap<>();
    round.faults().forEach(fault -> victims.put(active.get(victims.size()), fault));
    Map<Instance, Stranded> stranded = new LinkedHashMap<>();
    Map<Instance, Instance> copies = new LinkedHashMap<>();
    List<Restart> restarts = new ArrayList<>(round.restarts());

    AdminSession.Restart strike = () -> strike(victims);
    long struck = System.nanoTime();
    if (round.duringOutage() && !restarts.isEmpty()) {
      restartDatabase(restarts.remove(0), strike);
    } else {
      strike.run();
    }
    List<Instance> starting = new ArrayList<>();
    for (Instance victim : victims.keySet()) {
      Fault fault = victims.get(victim);
      if (fault == Fault.COPY_RUNNING || fault == Fault.COPY_STOPPED) {
        copies.put(victim, copy(victim, fault));
        starting.add(copies.get(victim));
      }
      stranded.put(victim, new Stranded(load.strand(victim), struck));
      if (!fault.staysAway() && fault != Fault.COPY_RUNNING) {
        starting.add(victim);
      }
    }
    active.addAll(copies.values());
    start(starting);
    for (Restart restart : restarts) {
      awaitBooking();
      restartDatabase(restart, () -> {});
    }

    List<String> summary = new ArrayList<>();
    List<Instance> returning = new ArrayList<>();
    for (Instance victim : victims.keySet()) {
      if (victims.get(victim) == Fault.PAUSE) {
        // The other half is in two stores when it wakes up.
        Set<Long> orders = stranded.get(victim).orders();
        Await.until(
            "others to run the jobs of the paused " + victim,
            () -> load.countUnbooked(orders) <= Math.max(4, orders.size() / 2));
        victim.resume();
      }
    }
    for (Instance victim : victims.keySet()) {
      summary.add(awaitBookings(victims.get(victim) + " of " + victim, stranded.get(victim)));
      if (victims.get(victim) == Fault.KILL_AND_STAY_DOWN) {
        returning.add(victim);
      }
    }
    start(returning);
    awaitWork();
    for (Instance original : copies.keySet()) {
      summary.add(retire(random.nextBoolean() ? original : copies.get(original)));
    }
    return String.join(", ", summary)
        + (round.restarts().isEmpty() ? "" : ", database " + round.restarts());
  }

  private void strike(Map<Instance, Fault> victims) throws IOException, InterruptedException {
    for (Instance victim : victims.keySet()) {
      switch (victims.get(victim)) {
        case KILL, KILL_AND_STAY_DOWN -> victim.kill();
        case LOST_DISK -> {
          victim.kill();
          victim.loseDisk();
        }
        case PAUSE, COPY_RUNNING -> victim.suspend();
        case COPY_STOPPED -> victim.terminate();
      }
    }
  }

  /** A running instance is suspended meanwhile, so the copy is like a snapshot of its volume. */
  private Instance copy(Instance original, Fault fault) throws Exception {
    Instance copy = newInstance();
    if (fault == Fault.COPY_STOPPED) {
      original.awaitExit();
    }
    original.copyDirectoryTo(copy);
    if (fault == Fault.COPY_RUNNING) {
      original.resume();
    }
    return copy;
  }

  /** Stops an instance for good, so that three are left. */
  private String retire(Instance instance) throws Exception {
    long since = System.nanoTime();
    active.remove(instance);
    instance.stop();
    return awaitBookings("SIGTERM of " + instance, new Stranded(load.strand(instance), since));
  }

  private void restartDatabase(Restart restart, AdminSession.Restart meanwhile) throws Exception {
    session.reconnectAfter(() -> {
      if (restart == Restart.CRASH) {
        relays.values().forEach(Relay::loseRepliesOnOpenConnections);
        server.crash();
      } else {
        server.stop();
      }
      meanwhile.run();
      server.start();
    });
    availableSince = System.nanoTime();
  }

  private Instance newInstance() throws IOException {
    Relay relay = new Relay(server.port());
    String url = server.url(Database.USER).replace(":" + server.port(), ":" + relay.port());
    Instance instance = new Instance(directory.resolve("instance-" + relay.port()), url);
    relays.put(instance, relay);
    return instance;
  }

  private void start(List<Instance> instances) throws Exception {
    for (Instance instance : instances) {
      relays.get(instance).delayReplies(Duration.ZERO); // a start has hundreds of statements
      instance.launch();
    }
    for (Instance instance : instances) {
      boolean first = active.stream().noneMatch(Instance::isServing);
      instance.awaitStart();
      if (first) {
        availableSince = System.nanoTime();
      }
      relays.get(instance).delayReplies(LATENCY);
      load.add(instance);
    }
  }

  private String awaitBookings(String cause, Stranded stranded) throws Exception {
    String jobs = "the %d jobs after the %s".formatted(stranded.orders().size(), cause);
    Await.until(jobs, () -> load.countUnbooked(stranded.orders()) == 0);
    long end = stranded.orders().stream().mapToLong(load::bookedAt).max().orElse(stranded.since());
    Duration took = Duration.ofNanos(end - Math.max(stranded.since(), availableSince));
    findings.expectWithinAMinute("Running " + jobs, took);
    longestTakeover = Collections.max(List.of(longestTakeover, took));
    return "%s (%d jobs, %d s)"
        .formatted(
            cause, stranded.orders().size(), Duration.ofNanos(end - stranded.since()).toSeconds());
  }

  private void awaitBooking() throws Exception {
    long before = session.count("bookings");
    Await.until("a booking", () -> session.count("bookings") > before);
  }

  /** Waits until each instance has confirmed a new order that is booked, and has a backlog. */
  private void awaitWork() throws Exception {
    long last = load.lastId();
    for (Instance instance : active) {
      Await.until(
          instance + " to confirm an order that is booked",
          () -> {
            instance.requireAlive();
            return load.lastBooked(instance) > last;
          });
      Await.until("a backlog on " + instance, () -> load.hasBacklog(instance));
    }
  }

  private void checkStores() {
    for (Instance instance : active) {
      try (MessageStore store = instance.openStore()) {
        findings.expectNone(
            "queues or dead-letter channels of %s are not empty".formatted(instance),
            store.destinations().stream()
                .filter(each -> each.messageCount() + each.heldCount() + each.delayedCount() > 0)
                .toList());
        findings.expectNone(
            "collections of %s have marks left".formatted(instance),
            store.collections().list().stream()
                .filter(each -> each.name().startsWith("levee.jobs/") && each.count() > 0)
                .toList());
      }
    }
  }

  private void checkDatabase() throws Exception {
    Set<Long> saved = Set.copyOf(session.numbers("select id from orders where id > 0"));
    List<Long> bookings = session.numbers("select order_id from bookings");
    Set<Long> booked = Set.copyOf(bookings);
    findings.expectNone(
        "confirmed orders are lost",
        load.confirmed.stream().filter(id -> !saved.contains(id)).toList());
    findings.expectNone(
        "orders are not booked", saved.stream().filter(id -> !booked.contains(id)).toList());
    findings.expectNone(
        "rolled-back orders are booked",
        booked.stream().filter(id -> !saved.contains(id)).toList());
    findings.expectNone(
        "orders are booked more than once",
        session.numbers("select order_id from bookings group by order_id having count(*) > 1"));
    findings.expectNone("products have the wrong stock", session.numbers(WRONG_STOCK));
    if (load.rolledBack.get() == 0) {
      findings.add("No request has rolled back");
    }
    System.out.printf(
        "Orders: %d confirmed, %d rolled back, %d without an answer, of which %d committed."
            + " %d bookings. Stranded jobs waited at most %d s.%n",
        load.confirmed.size(),
        load.rolledBack.get(),
        load.unknown.size(),
        load.unknown.keySet().stream().filter(saved::contains).count(),
        bookings.size(),
        longestTakeover.toSeconds());
  }

  @Override
  public void close() throws IOException, SQLException {
    load.close();
    for (Instance instance : relays.keySet()) {
      instance.close();
      relays.get(instance).close();
    }
    session.close();
  }
}
