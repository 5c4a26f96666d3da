package io.levee.examples;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.narayana.Narayana;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import jakarta.transaction.RollbackException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;

/**
 * Consumes each order from the queue {@code orders}, inserts a row into the table {@code bookings}
 * and enqueues a message on {@code invoices}, in one XA transaction.
 *
 * <p>{@link #book} is the transaction. {@link #run} registers both resources with {@link Narayana},
 * which recovers in-doubt branches before any new work starts.
 */
public final class BookOrders {

  static final Destination ORDERS = Destination.queue("orders");
  static final Destination INVOICES = Destination.queue("invoices");

  /** Narayana's node identifier for this process. */
  static final String NODE = "book-orders";

  private final Narayana narayana;
  private final MessageStore store;
  private final XADataSource database;

  private BookOrders(Narayana narayana, MessageStore store, XADataSource database) {
    this.narayana = narayana;
    this.store = store;
    this.database = database;
  }

  /** Arguments: the data directory, then any new orders to enqueue. */
  public static void main(String[] args) throws Exception {
    if (args.length == 0) {
      System.err.println("usage: java -jar levee-examples.jar DIRECTORY [ORDER...]");
      System.exit(2);
    }
    Path directory = Path.of(args[0]);
    run(directory, database(directory), Arrays.asList(args).subList(1, args.length));
  }

  /**
   * H2 is used because it needs no server. {@code WRITE_DELAY=0} lets a prepared branch survive a
   * process crash, and {@code DB_CLOSE_ON_EXIT=FALSE} stops H2's shutdown hook from closing the
   * database during a transaction.
   *
   * <p>In production, use a database with stronger XA support. H2 can lose a prepared branch in a
   * power failure, and it reports commit errors without an XA error code, so an operator has to
   * resolve them.
   */
  static XADataSource database(Path directory) {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL(
        "jdbc:h2:file:%s;WRITE_DELAY=0;DB_CLOSE_ON_EXIT=FALSE"
            .formatted(directory.resolve("bookings").toAbsolutePath()));
    return database;
  }

  /** Narayana is opened last so that it is closed before the resources that it recovers. */
  static void run(Path directory, XADataSource database, List<String> newOrders) throws Exception {
    try (MessageStore store =
            LevelDbMessageStore.open(directory.resolve("queues"), StoreOptions.DEFAULT);
        Narayana narayana =
            Narayana.builder(directory.resolve("transactions"), NODE)
                .store("queues", store)
                .database("bookings", database)
                .start()) {
      store.declare(ORDERS);
      store.declare(INVOICES);
      Bookings.createTable(database);

      newOrders.forEach(order -> send(store, order));
      new BookOrders(narayana, store, database).bookAll();
    }
  }

  private static void send(MessageStore store, String order) {
    StoreTransaction transaction = store.begin();
    transaction.enqueue(ORDERS, Message.of(Bytes.EMPTY, Bytes.utf8(order)));
    transaction.commit();
  }

  /** An order that cannot be booked stays in the queue for the next run. */
  private void bookAll() throws Exception {
    long after = 0;
    Page<StoredMessage> page = new Page<>(List.of(), true);
    while (page.more()) {
      page = store.browse(ORDERS, PageRequest.after(after, 100));
      for (StoredMessage order : page.items()) {
        after = order.position().sequence();
        bookIfPossible(order, store.readBody(order).toUtf8());
      }
    }
  }

  private void bookIfPossible(StoredMessage order, String text) throws Exception {
    try {
      book(order, text);
      System.out.println("booked: " + text);
    } catch (SQLException | RollbackException e) {
      System.out.println("not booked: " + text + ": " + e.getMessage());
    }
  }

  /**
   * Books one order. After a {@link RollbackException} nothing has changed. After any other
   * exception from the commit the outcome is unknown: exit, and let recovery at the next start (or
   * an operator) resolve it.
   */
  private void book(StoredMessage order, String text) throws Exception {
    narayana.transact(() -> {
      StoreTransaction work = narayana.transaction(store);
      work.consume(order.position());
      work.enqueue(INVOICES, Message.of(Bytes.EMPTY, Bytes.utf8("invoice for " + text)));
      Bookings.add(narayana.connection(database), order.position().sequence(), text);
    });
  }
}
