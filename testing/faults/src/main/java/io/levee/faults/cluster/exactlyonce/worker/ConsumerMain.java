package io.levee.faults.cluster.exactlyonce.worker;

import io.levee.faults.cluster.exactlyonce.database.Booking;
import io.levee.faults.cluster.exactlyonce.database.Bookings;
import io.levee.faults.cluster.exactlyonce.database.DatabaseType;
import io.levee.faults.cluster.exactlyonce.worker.CommitPause.Aim;
import io.levee.faults.cluster.exactlyonce.worker.CommitPause.Point;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.narayana.Narayana;
import io.levee.store.Bytes;
import io.levee.store.ConsumerOptions;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueDelivery;
import io.levee.store.QueueHandler;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.Settlement;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import javax.sql.XADataSource;

/**
 * A process with an embedded store, Narayana and its queue consumer. It sends numbered orders to
 * itself, and books each as a row and an invoice. Half of them also update one shared row. Some
 * orders fail at first, and some always.
 */
public final class ConsumerMain implements QueueHandler {

  /** How the handler writes its row. */
  public enum Mode {
    /** In the job's transaction. */
    XA,
    /** With a commit of its own. The campaign must catch this. */
    OUTSIDE_XA
  }

  public static final Destination ORDERS = Destination.queue("orders");
  public static final Destination INVOICES = Destination.queue("invoices");
  public static final Destination FAILED = Destination.deadLetterChannel("failed");

  /** The message of the exception that fails a {@linkplain #isBad bad} order. */
  public static final String BAD_ORDER = "this order always fails";

  // Lines on standard output.
  static final String OPENED = "opened";
  static final String CONSUMING = "consuming";
  static final String PAUSED = "paused";

  // Commands on standard input.
  static final String PAUSE = "pause";
  static final String RESUME = "resume";
  static final String CONNECT = "connect";
  static final String STOP = "stop";

  private static final String COUNTS = "counts";
  private static final Bytes SENT = Bytes.utf8("sent");
  private static final int WORKERS = 4;
  private static final int BACKLOG = 100;
  private static final long LEASE_MILLIS = 400;
  private static final String ATTEMPT = " attempt ";

  /** Small, so that flushes and compactions run between the faults. */
  private static final long WRITE_BUFFER_BYTES = 1 << 20;

  private final Mode mode;
  private final long maxRunMillis;
  private final CommitPause pause = new CommitPause(session -> say(PAUSED + " " + session));

  /** One overrun at a time, so that they never take all workers. */
  private final Semaphore overrun = new Semaphore(1);

  private final XADataSource database;
  private volatile String url;
  private volatile XADataSource driver;
  private volatile Narayana narayana;
  private volatile long firstOverrun;
  private boolean stopping;

  private ConsumerMain(Mode mode, long maxRunMillis) {
    this.mode = mode;
    this.maxRunMillis = maxRunMillis;
    database = pause.wrap(() -> driver);
  }

  /** {@link ConsumerProcess} passes the arguments and sends the commands. */
  public static void main(String[] args) throws Exception {
    Path directory = Path.of(args[0]);
    ConsumerMain service = new ConsumerMain(Mode.valueOf(args[2]), Long.parseLong(args[3]));
    service.connectTo(args[1]);
    try (MessageStore store = openStore(directory)) {
      store.declare(ORDERS);
      store.declare(INVOICES);
      store.collections().declare(COUNTS);
      boolean hasEvents = Boolean.parseBoolean(args[5]);
      if (hasEvents && sent(store) == 0) {
        StoreAging.age(store, ORDERS);
      }
      // A job that was running at two kills runs alone, so its overrun would delay all others.
      service.firstOverrun = hasEvents ? sent(store) + 1 : 1;
      say(OPENED);
      service.run(store, directory, Integer.parseInt(args[4]));
    }
  }

  private void run(MessageStore store, Path directory, int attempts) throws Exception {
    WorkQueueOptions queue =
        WorkQueueOptions.DEFAULT
            .withLeaseMillis(LEASE_MILLIS)
            .backingOff(List.of(0L, 20L))
            .deadLetteringTo(FAILED.name(), attempts);
    try (Narayana started =
        Narayana.builder(transactionLog(directory), "consumer")
            .store("queues", store)
            .database("shop", database)
            .start()) {
      narayana = started;
      WorkQueue orders = store.workQueue(ORDERS, queue);
      ConsumerOptions options = ConsumerOptions.DEFAULT.withMaxRunMillis(maxRunMillis);
      QueueConsumer consumer = started.consume(store, orders, WORKERS, options, this);
      say(CONSUMING);
      sendUntilStopped(store, consumer);
    }
  }

  private static void say(String line) {
    System.out.println(line);
  }

  private void connectTo(String newUrl) throws SQLException {
    url = newUrl;
    driver = DatabaseType.dataSource(newUrl);
  }

  public static MessageStore openStore(Path directory) {
    return LevelDbMessageStore.open(
        directory.resolve("store"), StoreOptions.DEFAULT.withWriteBufferBytes(WRITE_BUFFER_BYTES));
  }

  public static Path transactionLog(Path directory) {
    return directory.resolve("transaction-log");
  }

  /** Returns whether the order must end as a dead letter. */
  public static boolean isBad(long order) {
    return order % 101 == 7;
  }

  /** Returns whether the order updates the shared row. An overrun would fail those that wait. */
  public static boolean sharesRow(long order) {
    return order % 2 == 0 && !overruns(order);
  }

  /** Returns whether a fault has cost the order an attempt. */
  public static boolean hadUnplannedAttempts(Booking row) {
    long order = row.order();
    boolean failsOnce =
        isMarkedForRollback(order, 1) || throwsOnce(order) || retriesOnce(order) || overruns(order);
    String name = row.transaction();
    int attempt = Integer.parseInt(name.substring(name.indexOf(ATTEMPT) + ATTEMPT.length()));
    return attempt > (failsOnce ? 2 : 1);
  }

  /** Returns the number of orders, which is committed together with them. */
  public static long sent(MessageStore store) {
    return store.collections().get(COUNTS, SENT).map(ConsumerMain::number).orElse(0L);
  }

  /** Reads the header of an order or an invoice. */
  public static long number(Bytes text) {
    return Long.parseLong(text.toUtf8());
  }

  private void sendUntilStopped(MessageStore store, QueueConsumer consumer) throws Exception {
    var commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    ProcessHandle campaign = ProcessHandle.current().parent().orElseThrow();
    while (campaign.isAlive()) {
      if (!consumer.isRunning()) {
        throw new IllegalStateException("The consumer has ended by itself");
      }
      while (commands.ready()) {
        obey(commands.readLine().split(" ", -1));
      }
      long backlog = store.find(ORDERS).orElseThrow().messageCount();
      if (stopping && backlog == 0) {
        return;
      }
      if (stopping || backlog >= BACKLOG) {
        Thread.sleep(5);
      } else {
        send(store, 20);
      }
    }
  }

  private void obey(String[] words) throws SQLException {
    switch (words[0]) {
      case PAUSE -> pause.arm(new Aim(Point.valueOf(words[1]), Boolean.parseBoolean(words[2])));
      case RESUME -> pause.resume();
      case CONNECT -> connectTo(words[1]);
      case STOP -> stopping = true;
      default -> throw new IllegalArgumentException("Unknown command " + words[0]);
    }
  }

  private static void send(MessageStore store, int count) {
    long sent = sent(store);
    StoreTransaction send = store.begin();
    for (long order = sent + 1; order <= sent + count; order++) {
      send.enqueue(ORDERS, Message.of(Bytes.utf8(Long.toString(order)), Bytes.EMPTY));
    }
    send.put(COUNTS, SENT, Bytes.utf8(Long.toString(sent + count)));
    send.commit();
  }

  @Override
  public Settlement handle(QueueDelivery job, StoreTransaction tx) throws Exception {
    Bytes header = job.message().header();
    Booking booking = new Booking(number(header), UUID.randomUUID() + ATTEMPT + job.attempt());
    tx.enqueue(INVOICES, Message.of(header, Bytes.utf8(booking.transaction())));
    if (mode == Mode.XA) {
      Connection connection = narayana.connection(database);
      book(connection, booking);
      pause.offer(connection, sharesRow(booking.order()));
      return settlement(booking.order(), job.attempt());
    }
    // The planned failures come first, so that only a crash can repeat this row.
    Settlement settlement = settlement(booking.order(), job.attempt());
    if (settlement.equals(Settlement.ACKNOWLEDGE)
        && !isMarkedForRollback(booking.order(), job.attempt())) {
      try (Connection own = DriverManager.getConnection(url)) {
        book(own, booking);
        Thread.sleep(100); // so that a few kills are enough
      }
    }
    return settlement;
  }

  private static void book(Connection connection, Booking booking) throws SQLException {
    try (PreparedStatement insert = Bookings.prepareInsert(connection, booking)) {
      insert.execute();
    }
    if (sharesRow(booking.order())) {
      Bookings.updateSharedRow(connection);
    }
  }

  private static boolean isMarkedForRollback(long order, int attempt) {
    return attempt == 1 && order % 29 == 3;
  }

  private static boolean throwsOnce(long order) {
    return order % 23 == 1;
  }

  private static boolean retriesOnce(long order) {
    return order % 31 == 2;
  }

  private static boolean overruns(long order) {
    return order % 997 == 40;
  }

  private Settlement settlement(long order, int attempt) throws Exception {
    if (isBad(order)) {
      throw new IOException(BAD_ORDER);
    }
    if (isMarkedForRollback(order, attempt)) {
      narayana.transactionManager().setRollbackOnly();
    } else if (attempt == 1 && throwsOnce(order)) {
      throw new IOException("this order fails once");
    } else if (attempt == 1 && retriesOnce(order)) {
      return Settlement.RETRY;
    } else if (attempt == 1 && overruns(order) && order >= firstOverrun && overrun.tryAcquire()) {
      try {
        Thread.sleep(2 * maxRunMillis);
      } finally {
        overrun.release();
      }
    } else if (order % 499 == 30) {
      Thread.sleep(LEASE_MILLIS + 100);
    }
    return Settlement.ACKNOWLEDGE;
  }
}
