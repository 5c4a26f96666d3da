package io.levee.faults.cluster.exactlyonce.worker;

import io.levee.faults.cluster.exactlyonce.database.Booking;
import io.levee.faults.cluster.exactlyonce.database.Bookings;
import io.levee.faults.cluster.exactlyonce.database.DatabaseType;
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
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import javax.sql.XADataSource;

/**
 * A process with an embedded store, Narayana and its queue consumer. It sends numbered orders to
 * itself, and books each as a row and an invoice. Some orders fail at first, and some always.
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

  private static final String COUNTS = "counts";
  private static final Bytes SENT = Bytes.utf8("sent");
  private static final int WORKERS = 4;
  private static final int BACKLOG = 100;
  private static final long MAX_RUN_MILLIS = 1_000;
  private static final WorkQueueOptions QUEUE =
      WorkQueueOptions.DEFAULT
          .withLeaseMillis(400)
          .backingOff(List.of(0L, 20L))
          .deadLetteringTo(FAILED.name(), 6);

  private final Mode mode;
  private final String url;
  private final XADataSource database;
  private final Narayana narayana;

  private ConsumerMain(Mode mode, String url, XADataSource database, Narayana narayana) {
    this.mode = mode;
    this.url = url;
    this.database = database;
    this.narayana = narayana;
  }

  /**
   * Arguments: the run's directory, the JDBC URL and the mode. After a line on standard input, the
   * process stops sending and exits once its queue is empty.
   */
  public static void main(String[] args) throws Exception {
    Path directory = Path.of(args[0]);
    XADataSource database = DatabaseType.dataSource(args[1]);
    try (MessageStore store = openStore(directory);
        Narayana narayana =
            Narayana.builder(transactionLog(directory), "consumer")
                .store("queues", store)
                .database("shop", database)
                .start()) {
      store.declare(ORDERS);
      store.declare(INVOICES);
      store.collections().declare(COUNTS);
      WorkQueue orders = store.workQueue(ORDERS, QUEUE);
      ConsumerOptions options = ConsumerOptions.DEFAULT.withMaxRunMillis(MAX_RUN_MILLIS);
      QueueHandler handler = new ConsumerMain(Mode.valueOf(args[2]), args[1], database, narayana);
      sendUntilStopped(store, narayana.consume(store, orders, WORKERS, options, handler));
    }
  }

  public static MessageStore openStore(Path directory) {
    return LevelDbMessageStore.open(directory.resolve("store"), StoreOptions.DEFAULT);
  }

  public static Path transactionLog(Path directory) {
    return directory.resolve("transaction-log");
  }

  /** Returns whether the order must end as a dead letter. */
  public static boolean isBad(long order) {
    return order % 101 == 7;
  }

  /** Returns the number of orders, which is committed together with them. */
  public static long sent(MessageStore store) {
    return store.collections().get(COUNTS, SENT).map(ConsumerMain::number).orElse(0L);
  }

  /** Reads the header of an order or an invoice. */
  public static long number(Bytes text) {
    return Long.parseLong(text.toUtf8());
  }

  private static void sendUntilStopped(MessageStore store, QueueConsumer consumer)
      throws IOException, InterruptedException {
    ProcessHandle campaign = ProcessHandle.current().parent().orElseThrow();
    while (campaign.isAlive()) {
      if (!consumer.isRunning()) {
        throw new IllegalStateException("The consumer has ended by itself");
      }
      long backlog = store.find(ORDERS).orElseThrow().messageCount();
      boolean stopping = System.in.available() > 0;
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
    Booking booking = new Booking(number(header), UUID.randomUUID().toString());
    tx.enqueue(INVOICES, Message.of(header, Bytes.utf8(booking.transaction())));
    if (mode == Mode.XA) {
      insert(narayana.connection(database), booking);
      return settlement(booking.order(), job.attempt());
    }
    // The planned failures come first, so that only a crash can repeat this row.
    Settlement settlement = settlement(booking.order(), job.attempt());
    if (settlement.equals(Settlement.ACKNOWLEDGE)
        && !isMarkedForRollback(booking.order(), job.attempt())) {
      try (Connection own = DriverManager.getConnection(url)) {
        insert(own, booking);
        Thread.sleep(100); // so that a few kills are enough
      }
    }
    return settlement;
  }

  private static void insert(Connection connection, Booking booking) throws SQLException {
    try (PreparedStatement insert = Bookings.prepareInsert(connection, booking)) {
      insert.execute();
    }
  }

  private static boolean isMarkedForRollback(long order, int attempt) {
    return attempt == 1 && order % 29 == 3;
  }

  private Settlement settlement(long order, int attempt) throws Exception {
    if (isBad(order)) {
      throw new IOException(BAD_ORDER);
    }
    if (isMarkedForRollback(order, attempt)) {
      narayana.transactionManager().setRollbackOnly();
    } else if (attempt == 1 && order % 23 == 1) {
      throw new IOException("this order fails once");
    } else if (attempt == 1 && order % 31 == 2) {
      return Settlement.RETRY;
    } else if (attempt == 1 && order % 997 == 40) {
      Thread.sleep(2 * MAX_RUN_MILLIS);
    } else if (order % 499 == 30) {
      Thread.sleep(QUEUE.leaseMillis() + 100);
    }
    return Settlement.ACKNOWLEDGE;
  }
}
