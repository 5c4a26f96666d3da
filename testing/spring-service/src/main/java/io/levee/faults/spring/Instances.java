package io.levee.faults.spring;

import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.store.MessageStore;
import io.levee.testkit.process.Relay;
import io.levee.testkit.process.database.SqlServer;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeoutException;

/** Three instances that take orders. At the end, their rows are compared with the responses. */
final class Instances implements Workload {
  static final int COUNT = 3;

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
  private final Run run;
  private final History history;
  private final Database database;
  private final SqlServer server;
  private final OrderLoad load;
  private final SplittableRandom random;

  // The faults of the current round.
  private final Map<Instance, ServiceFault> victims = new LinkedHashMap<>();
  private final Map<Instance, Stranded> stranded = new LinkedHashMap<>();
  private final Map<Instance, Instance> copies = new LinkedHashMap<>();
  private long struck;

  /** Since when the database and at least one instance have been up. */
  private long availableSince = System.nanoTime();

  private Duration longestTakeover = Duration.ZERO;
  private boolean drained;

  Instances(Run run, Database database) {
    this.run = run;
    this.database = database;
    history = run.history();
    server = database.server;
    random = run.random();
    load = new OrderLoad(database);
  }

  @Override
  public void start() throws Exception {
    Instance first = newInstance();
    first.start();
    load.prepare();
    proveThatFailuresAreSeen(first);
    first.stop();
    server.sql("delete from levee_jobs; delete from orders where id = 0");
    relays.remove(first).close();

    for (int i = 0; i < COUNT; i++) {
      active.add(newInstance());
    }
    start(active);
    awaitWork();
    history.report(Finding.FAILED, "Requests that failed without a fault", load.unknown.values());
  }

  /** Otherwise a reworded log message would hide every failed attempt. */
  private static void proveThatFailuresAreSeen(Instance instance) throws Exception {
    instance.order(0, -1, 1);
    Await.until(
        "the log to show the order of an unknown product",
        () -> !instance.failedAttempts().isEmpty());
  }

  /** Strikes an instance that this round has not struck yet. */
  void strike(ServiceFault fault) throws IOException, InterruptedException {
    if (victims.isEmpty()) {
      Collections.shuffle(active, random);
      struck = System.nanoTime();
    }
    Instance victim = active.get(victims.size());
    victims.put(victim, fault);
    switch (fault) {
      case KILL, KILL_AND_STAY_DOWN -> victim.kill();
      case LOST_DISK -> {
        victim.kill();
        victim.loseDisk();
      }
      case PAUSE, COPY_RUNNING -> victim.suspend();
      case COPY_STOPPED -> victim.terminate();
      default -> throw new IllegalArgumentException(fault + " strikes no instance");
    }
  }

  /** First lets work resume after the round's earlier faults. A takeover may still be pending. */
  void stopDatabase(boolean crash) throws Exception {
    resumeDatabase();
    restartVictims();
    awaitBooking();
    if (crash) {
      relays.values().forEach(Relay::loseRepliesOnOpenConnections);
    }
    database.stop(crash);
  }

  void resumeDatabase() throws IOException, SQLException {
    if (database.resume()) {
      availableSince = System.nanoTime();
    }
  }

  /** Starts the copies, and the victims that do not stay away, unless this round has done so. */
  private void restartVictims() throws Exception {
    if (!stranded.isEmpty()) {
      return;
    }
    List<Instance> starting = new ArrayList<>();
    for (Instance victim : victims.keySet()) {
      ServiceFault fault = victims.get(victim);
      if (fault == ServiceFault.COPY_RUNNING || fault == ServiceFault.COPY_STOPPED) {
        copies.put(victim, copy(victim, fault));
        starting.add(copies.get(victim));
      }
      stranded.put(victim, new Stranded(load.strand(victim), struck));
      if (!fault.staysAway() && fault != ServiceFault.COPY_RUNNING) {
        starting.add(victim);
      }
    }
    active.addAll(copies.values());
    start(starting);
  }

  /** Waits for the victims' jobs, and until three instances work again. */
  @Override
  public void resume() throws Exception {
    restartVictims();
    for (Instance victim : victims.keySet()) {
      if (victims.get(victim) == ServiceFault.PAUSE) {
        // The other half is in two stores when it wakes up.
        Set<Long> orders = stranded.get(victim).orders();
        Await.until(
            "others to run the jobs of the paused " + victim,
            () -> load.countUnbooked(orders) <= Math.max(4, orders.size() / 2));
        victim.resume();
      }
    }
    List<Instance> returning = new ArrayList<>();
    for (Instance victim : victims.keySet()) {
      awaitBookings(Fault.label(victims.get(victim)) + " of " + victim, stranded.get(victim));
      if (victims.get(victim) == ServiceFault.KILL_AND_STAY_DOWN) {
        returning.add(victim);
      }
    }
    start(returning);
    awaitWork();
    for (Instance original : copies.keySet()) {
      retire(random.nextBoolean() ? original : copies.get(original));
    }
    victims.clear();
    stranded.clear();
    copies.clear();
  }

  /** A stall must not hide a loss. */
  @Override
  public boolean finishesAfterFailure() {
    return true;
  }

  @Override
  public void finish() throws Exception {
    try {
      if (history.findings().isEmpty()) {
        drain();
      }
    } catch (TimeoutException stall) {
      history.report(Finding.STALLED, stall.getMessage());
    }
    relays.keySet().forEach(Instance::close);
    load.stop();
    checkDatabase();
    for (Instance instance : relays.keySet()) {
      history.report(Finding.FAILED, "Failed attempts on " + instance, instance.failedAttempts());
    }
  }

  private void drain() throws Exception {
    load.stop();
    relays.values().forEach(relay -> relay.delayReplies(Duration.ZERO));
    Await.until("the last jobs", () -> database.count("levee_jobs") == 0);
    drained = true;
    for (Instance instance : active) {
      instance.stop();
    }
    checkStores();
  }

  /** A running instance is suspended meanwhile, so the copy is like a snapshot of its volume. */
  private Instance copy(Instance original, ServiceFault fault) throws Exception {
    Instance copy = newInstance();
    if (fault == ServiceFault.COPY_STOPPED) {
      original.awaitExit();
    }
    original.copyDirectoryTo(copy);
    if (fault == ServiceFault.COPY_RUNNING) {
      original.resume();
    }
    return copy;
  }

  /** Stops an instance for good, so that three are left. */
  private void retire(Instance instance) throws Exception {
    long since = System.nanoTime();
    active.remove(instance);
    instance.stop();
    awaitBookings("SIGTERM of " + instance, new Stranded(load.strand(instance), since));
  }

  private Instance newInstance() throws Exception {
    Relay relay = new Relay(server.port());
    String url = server.url(Database.USER).replace(":" + server.port(), ":" + relay.port());
    Instance instance = new Instance(run, "instance-" + relay.port(), url);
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

  private void awaitBookings(String cause, Stranded stranded) throws Exception {
    String jobs = "the %d jobs after the %s".formatted(stranded.orders().size(), cause);
    Await.until(jobs, () -> load.countUnbooked(stranded.orders()) == 0);
    long end = stranded.orders().stream().mapToLong(load::bookedAt).max().orElse(stranded.since());
    Duration took = Duration.ofNanos(end - Math.max(stranded.since(), availableSince));
    Await.expectWithinAMinute(history, "Running " + jobs, took);
    longestTakeover = Collections.max(List.of(longestTakeover, took));
    run.print(
        "%s: %d jobs, %d s"
            .formatted(
                cause,
                stranded.orders().size(),
                Duration.ofNanos(end - stranded.since()).toSeconds()));
  }

  private void awaitBooking() throws Exception {
    long before = database.count("bookings");
    Await.until("a booking", () -> database.count("bookings") > before);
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
        history.report(
            Finding.INCONSISTENT,
            "Queues or dead-letter channels of %s that are not empty".formatted(instance),
            store.destinations().stream()
                .filter(each -> each.messageCount() + each.heldCount() + each.delayedCount() > 0)
                .toList());
        history.report(
            Finding.INCONSISTENT,
            "Collections of %s with marks left".formatted(instance),
            store.collections().list().stream()
                .filter(each -> each.name().startsWith("levee.jobs/") && each.count() > 0)
                .toList());
      }
    }
  }

  private void checkDatabase() throws Exception {
    Set<Long> saved = Set.copyOf(database.numbers("select id from orders where id > 0"));
    List<Long> bookings = database.numbers("select order_id from bookings");
    Set<Long> booked = Set.copyOf(bookings);
    history.report(
        Finding.LOST,
        "Confirmed orders without a row",
        load.confirmed.stream().filter(id -> !saved.contains(id)).toList());
    history.report(
        drained ? Finding.LOST : Finding.STALLED,
        "Orders without a booking",
        saved.stream().filter(id -> !booked.contains(id)).toList());
    history.report(
        Finding.PHANTOM,
        "Bookings of rolled-back orders",
        booked.stream().filter(id -> !saved.contains(id)).toList());
    history.report(
        Finding.DOUBLED,
        "Orders with several bookings",
        database.numbers("select order_id from bookings group by order_id having count(*) > 1"));
    history.report(Finding.TORN, "Products with the wrong stock", database.numbers(WRONG_STOCK));
    if (load.rolledBack.get() == 0) {
      history.report(Finding.FAILED, "No request has rolled back");
    }
    run.print(
        ("Orders: %d confirmed, %d rolled back, %d without an answer, of which %d committed."
                + " %d bookings. Stranded jobs waited at most %d s.")
            .formatted(
                load.confirmed.size(),
                load.rolledBack.get(),
                load.unknown.size(),
                load.unknown.keySet().stream().filter(saved::contains).count(),
                bookings.size(),
                longestTakeover.toSeconds()));
  }

  @Override
  public void close() throws IOException {
    load.close();
    for (Instance instance : relays.keySet()) {
      instance.close();
      relays.get(instance).close();
    }
  }
}
