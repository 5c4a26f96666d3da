package io.levee.faults.spring;

import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** Posts orders so that each instance has a backlog, and logs the responses and the bookings. */
final class OrderLoad implements AutoCloseable {

  /** How many confirmed orders of each instance wait for their booking. */
  private static final int BACKLOG = 24;

  /** Together they are faster than the listener. */
  private static final int SENDERS = 4;

  /** So many that a suspended instance's locks on the stock stop no other job. */
  private static final int PRODUCTS = 10_000;

  /** The ids from -1 down to this one are taken, so an order enqueues and then rolls back. */
  private static final int TAKEN_IDS = 1_000;

  final Set<Long> confirmed = ConcurrentHashMap.newKeySet();
  final AtomicLong rolledBack = new AtomicLong();

  /** The error of each other order, which may have committed all the same. */
  final Map<Long, String> unknown = new ConcurrentHashMap<>();

  /** The confirmed orders without a booking, and the instance that has confirmed each. */
  private final Map<Long, Instance> waiting = new ConcurrentHashMap<>();

  /** Orders from before an instance's last fault do not count towards its backlog. */
  private final Map<Instance, Long> lastIdBeforeFault = new ConcurrentHashMap<>();

  private final Map<Long, Long> bookedAt = new ConcurrentHashMap<>();
  private final Map<Instance, Long> lastBooked = new ConcurrentHashMap<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<Void>> tasks = new ArrayList<>();
  private final AtomicLong ids = new AtomicLong();
  private final Database database;
  private volatile boolean running = true;

  OrderLoad(Database database) {
    this.database = database;
  }

  /** The index is not unique, so that a job can commit twice. */
  void prepare() throws IOException {
    database.server.sql(
        """
        create index bookings_by_order on bookings (order_id);
        insert into stock select 3 + seq, 1000 from %s;
        insert into orders select 0 - cast(seq as integer), 1, 1 from %s\
        """
            .formatted(database.series(PRODUCTS - 3), database.series(TAKEN_IDS)));
  }

  /** Sends orders whenever the instance is serving. */
  void add(Instance instance) {
    if (lastIdBeforeFault.putIfAbsent(instance, 0L) != null) {
      return;
    }
    if (tasks.isEmpty()) {
      tasks.add(threads.submit(this::watchBookings));
    }
    for (int i = 0; i < SENDERS; i++) {
      tasks.add(threads.submit(() -> send(instance)));
    }
  }

  /** Returns the instance's backlog, and starts a new one. */
  Set<Long> strand(Instance instance) throws SQLException, InterruptedException {
    readBookings();
    Set<Long> stranded = backlog(instance);
    lastIdBeforeFault.put(instance, ids.get());
    return stranded;
  }

  boolean hasBacklog(Instance instance) {
    return backlog(instance).size() >= BACKLOG * 3 / 4;
  }

  private Set<Long> backlog(Instance instance) {
    long last = lastIdBeforeFault.get(instance);
    return waiting.entrySet().stream()
        .filter(order -> order.getValue().equals(instance) && order.getKey() > last)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  long countUnbooked(Set<Long> orders) {
    return orders.stream().filter(waiting::containsKey).count();
  }

  /** Returns the {@link System#nanoTime} at which the booking was first seen. */
  long bookedAt(long order) {
    return bookedAt.get(order);
  }

  /** Returns the highest id that the instance has confirmed and that is booked. */
  long lastBooked(Instance instance) {
    return lastBooked.getOrDefault(instance, 0L);
  }

  long lastId() {
    return ids.get();
  }

  /** Waits for the outstanding responses. */
  void stop() throws InterruptedException, ExecutionException {
    running = false;
    for (Future<Void> task : tasks) {
      task.get();
    }
  }

  private Void watchBookings() throws SQLException, InterruptedException {
    while (running) {
      readBookings();
      Thread.sleep(200);
    }
    return null;
  }

  private void readBookings() throws SQLException, InterruptedException {
    String orders = waiting.keySet().stream().map(id -> "," + id).collect(Collectors.joining());
    for (long id :
        database.numbers("select order_id from bookings where order_id in (0" + orders + ")")) {
      bookedAt.putIfAbsent(id, System.nanoTime());
      Instance instance = waiting.remove(id);
      if (instance != null) {
        lastBooked.merge(instance, id, Math::max);
      }
    }
  }

  private Void send(Instance instance) throws InterruptedException {
    while (running) {
      if (!instance.isServing() || backlog(instance).size() >= BACKLOG || !post(instance)) {
        Thread.sleep(200);
      }
    }
    return null;
  }

  /** Returns whether the outcome is known. */
  private boolean post(Instance instance) {
    long number = ids.incrementAndGet();
    long id = number % 7 == 0 ? -1 - number % TAKEN_IDS : number;
    try {
      int status = instance.order(id, 1 + number % PRODUCTS, 1 + number % 5);
      if (id > 0 && status == 200) {
        confirmed.add(id);
        waiting.put(id, instance);
      } else if (id < 0 && status == 409) {
        rolledBack.incrementAndGet();
      } else {
        throw new IOException("Status " + status);
      }
      return true;
    } catch (IOException e) {
      unknown.put(id, instance + ": " + e);
      return false;
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
