/**
 * Runs XA transactions over Levee stores and databases with Narayana, in a program that has no
 * transaction manager yet. Start with {@link io.levee.narayana.Narayana}.
 *
 * <p>This consumer moves orders from a queue of an open {@code store} into a database, each exactly
 * once:
 *
 * <pre>{@code
 * import io.levee.narayana.Narayana;
 * import java.sql.PreparedStatement;
 * import org.h2.jdbcx.JdbcDataSource;
 *
 * Destination orders = Destination.queue("orders");
 * store.declare(orders);
 * StoreTransaction send = store.begin();
 * send.enqueue(orders, Message.of(Bytes.EMPTY, Bytes.utf8("3 apples")));
 * send.commit();
 *
 * JdbcDataSource database = new JdbcDataSource(); // any XADataSource
 * // Without WRITE_DELAY=0, H2 can lose a prepared branch in a crash.
 * database.setURL("jdbc:h2:./shop;WRITE_DELAY=0;"
 *     + "INIT=create table if not exists bookings (item varchar)");
 *
 * try (Narayana narayana = Narayana.builder(Path.of("transaction-log"), "node-1")
 *     .store("queues", store)
 *     .database("shop", database)
 *     .start()) { // recovers the branches that the last run left in doubt
 *   narayana.consume(store, store.workQueue(orders), 4, ConsumerOptions.DEFAULT, (order, tx) -> {
 *     try (PreparedStatement insert =
 *         narayana.connection(database).prepareStatement("insert into bookings values (?)")) {
 *       insert.setString(1, order.readBody().toUtf8());
 *       insert.execute();
 *     }
 *     return Settlement.ACKNOWLEDGE; // commits the row and the acknowledgement, or neither
 *   }).drain(); // a service would keep running
 * }
 * System.out.println("orders: " + store.find(orders).orElseThrow().messageCount());
 * }</pre>
 *
 * <p>It prints:
 *
 * <pre>
 * orders: 0
 * </pre>
 *
 * <p>If the transaction rolls back, the order is retried after its backoff. {@link
 * io.levee.narayana.Narayana#transact} runs any other work in an XA transaction.
 */
package io.levee.narayana;
