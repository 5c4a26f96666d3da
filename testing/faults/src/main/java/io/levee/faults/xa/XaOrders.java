package io.levee.faults.xa;

import io.levee.faults.harness.Check;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload;
import io.levee.faults.history.Body;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * XA transactions take an order, insert its row and send its invoice. In the history each receives
 * its order and sends two items, so {@link Delivery} judges them. The subclasses differ in the
 * processes that run the transactions.
 */
abstract class XaOrders implements Workload {

  static final String ORDERS = "orders";
  static final String INVOICES = "invoices";

  /** The client that empties the queues and reads the table. */
  static final String AUDIT = "audit";

  private static final String LOG = "coordinator's log";

  /** Requires that recovery has left nothing in the store, the database or a transaction log. */
  static final Check<Object> NOTHING_IN_DOUBT =
      (run, topology) -> run.workload(XaOrders.class).reportInDoubt();

  /** A prepared branch or a logged decision. */
  record InDoubt(String place, String name) {
    @Override
    public String toString() {
      return (place.equals(LOG) ? "in the " : "in doubt in the ") + place + ": " + name;
    }
  }

  final Run run;
  final History history;
  final Database database;
  final SplittableRandom random;

  private final Set<Path> logs = new LinkedHashSet<>();
  private final List<Item> recordedRows = new ArrayList<>();

  XaOrders(Run run, Database database) {
    this.run = run;
    this.database = database;
    history = run.history();
    random = run.random();
  }

  /** Some orders are large, because taking one must move nothing, whatever its size. */
  static byte[] bodyOf(Item order) {
    return Body.of(order, order.sequence() % 7 == 0 ? 5_000 : 0);
  }

  @Override
  public final void start() throws Exception {
    database.createTables();
    startClients();
  }

  abstract void startClients() throws Exception;

  /** Lets the clients and their recovery finish, and records the rest of each queue. */
  abstract void drain() throws Exception;

  /** Names the branches that the store or the broker has prepared. */
  abstract List<String> prepared() throws Exception;

  @Override
  public final void finish() throws Exception {
    drain();
    recordRows();
  }

  /** A stall must not hide a loss. */
  @Override
  public boolean finishesAfterFailure() {
    return true;
  }

  /** Records the rows that are new since the last call as consumed. */
  final void recordRows() throws SQLException {
    List<Item> rows = new ArrayList<>(database.rows());
    recordedRows.forEach(rows::remove); // once each, so that a second copy stays
    recordedRows.addAll(rows);
    history.consumed(AUDIT, rows);
  }

  /** Returns the directory for the log of a transaction manager. */
  final Path log(String manager) {
    Path log = run.directory().resolve(manager);
    logs.add(log);
    return log;
  }

  /** Returns what is in doubt outside the store, which may be in use by another process. */
  Set<InDoubt> inDoubtElsewhere() throws IOException, SQLException {
    Set<InDoubt> found = new LinkedHashSet<>();
    database.prepared().forEach(name -> found.add(new InDoubt("database", name)));
    for (Path log : logs) {
      Decisions.in(log).forEach(name -> found.add(new InDoubt(LOG, name)));
    }
    return found;
  }

  final Set<InDoubt> inDoubt() throws Exception {
    Set<InDoubt> found = new LinkedHashSet<>();
    prepared().forEach(name -> found.add(new InDoubt("message store", name)));
    found.addAll(inDoubtElsewhere());
    return found;
  }

  final void reportInDoubt() throws Exception {
    inDoubt().forEach(each -> history.report(Finding.IN_DOUBT, each.toString()));
  }
}
