package io.levee.faults.xa;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionImple;
import io.levee.faults.history.Entry;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import io.levee.faults.system.Child;
import io.levee.faults.xa.Moment.Step;
import io.levee.testkit.StubResource;
import jakarta.jms.JMSException;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import javax.transaction.xa.XAResource;

/** One XA transaction: receives an order, inserts its row and sends its invoice. */
final class OrderTransaction {

  /** What the transaction does with messages. */
  enum Work {
    SEND,
    RECEIVE,
    RECEIVE_AND_SEND
  }

  /** How the application means to end it. */
  enum Ending {
    COMMIT,
    /** The message store is the only resource. */
    ONE_PHASE_COMMIT,
    /** The application rolls back before anything is prepared. */
    ROLLBACK,
    /** A third resource votes no after the others have prepared. */
    VETO,
    /** The work outlasts the timeout, continues, and tries to commit. */
    TIMEOUT
  }

  /** What the transactions of one thread share. {@code invoices} is a queue. */
  record Client(
      String name,
      History history,
      Manager manager,
      Messages messages,
      Work work,
      String invoices,
      int timeoutSeconds,
      Probe probe,
      SplittableRandom random) {

    /** A client that turns orders into invoices, with a timeout of a minute. */
    Client(
        String name,
        History history,
        Manager manager,
        Messages messages,
        Probe probe,
        SplittableRandom random) {
      this(
          name,
          history,
          manager,
          messages,
          Work.RECEIVE_AND_SEND,
          XaOrders.INVOICES,
          60,
          probe,
          random);
    }
  }

  /** Makes the manager roll back. */
  private static final class Abort extends Exception {
    private static final long serialVersionUID = 1L;
  }

  private static final int SHORT_TIMEOUT_SECONDS = 1;
  private static final double MIN_OVERRUN_NANOS = 100e3;
  private static final double MAX_OVERRUN_NANOS = 300e6;

  /** Each order times out once in a process, because repeated timeouts would dead-letter it. */
  private static final Set<Item> TIMED_OUT = ConcurrentHashMap.newKeySet();

  private final Client client;
  private final Ending ending;
  private final int invoiceBytes;
  private final boolean delists;
  private Transaction transaction;
  private String id = Entry.NONE;
  private boolean began;
  private boolean timedOut;
  private boolean workReturned;
  private Exception error;

  /** Containers delist a resource before the commit. Most plain programs do not. */
  OrderTransaction(Client client, Ending ending, int invoiceBytes, boolean delists) {
    this.client = client;
    this.ending = ending;
    this.invoiceBytes = invoiceBytes;
    this.delists = delists;
  }

  /**
   * Records what a transaction is about to do. The sends come first, because a kill after a lone
   * receipt would excuse the loss of the order.
   */
  static void record(
      History history, String client, String id, Optional<Item> order, List<Item> effects) {
    history.write(client, id, Event.SEND, effects);
    history.write(client, id, Event.RECEIVE, order.stream().toList());
  }

  /** Runs the transaction, and records and returns what the application was told. */
  Event run() {
    Manager manager = client.manager();
    try {
      manager.transact(
          ending == Ending.TIMEOUT ? SHORT_TIMEOUT_SECONDS : client.timeoutSeconds(), this::work);
      write(Event.COMMITTED, "");
      return Event.COMMITTED;
    } catch (Exception e) {
      error = e;
      Event outcome = !workReturned || manager.meansRollback(e) ? Event.ROLLED_BACK : Event.UNKNOWN;
      write(outcome, History.describe(e));
      if (began && outcome == Event.ROLLED_BACK) {
        client.messages().rolledBack();
      }
      if (began && ending != Ending.ONE_PHASE_COMMIT && isHeuristic(e)) {
        client.history().report(Finding.IN_DOUBT, id + " ended with " + History.describe(e));
      }
      return outcome;
    }
  }

  private static boolean isHeuristic(Throwable error) {
    return error instanceof HeuristicMixedException
        || error instanceof HeuristicRollbackException
        || (error != null && isHeuristic(error.getCause()));
  }

  /** Returns whether it got an order, or needed none. */
  boolean hadWork() {
    return began;
  }

  boolean hasTimedOut() {
    return timedOut;
  }

  /** Returns the exception that ended it, unless that only told its outcome. */
  Optional<Exception> failure() {
    boolean outcome = error instanceof RollbackException || isHeuristic(error);
    return Optional.ofNullable(error)
        .filter(e -> !(e instanceof Abort || (workReturned && outcome)));
  }

  private void work() throws Exception {
    transaction = client.manager().transaction();
    id = ((TransactionImple) transaction).get_uid().fileStringForm();
    if (ending == Ending.ONE_PHASE_COMMIT) {
      enlist(client.messages().resource());
      book(null);
    } else {
      // Narayana prepares and commits the resources in the order of their enlistment.
      boolean messagesFirst = client.random().nextBoolean();
      if (messagesFirst) {
        enlist(client.messages().resource());
      }
      Connection database = client.manager().connect();
      try {
        if (!messagesFirst) {
          enlist(client.messages().resource());
        }
        book(database);
      } finally {
        client.manager().release(database);
      }
    }
    if (began && ending == Ending.VETO) {
      enlist(StubResource.refusing());
    }
    delist();
    if (ending == Ending.ROLLBACK) {
      throw new Abort();
    }
    workReturned = true;
  }

  private void enlist(XAResource resource) throws RollbackException, SystemException {
    if (!transaction.enlistResource(resource)) {
      throw new RollbackException("Narayana did not enlist " + resource);
    }
  }

  private void delist() throws SystemException {
    if (delists && !timedOut) {
      transaction.delistResource(client.messages().resource(), XAResource.TMSUCCESS);
    }
  }

  /** {@code database} is null if the transaction writes no row. */
  private void book(Connection database) throws Exception {
    Optional<Item> order = client.work() == Work.SEND ? Optional.empty() : receive();
    if (order.isEmpty() && client.work() != Work.SEND) {
      return;
    }
    long number = order.map(Item::sequence).orElse(0L);
    Map<Item, Child.Task> steps = new LinkedHashMap<>();
    // The statement exists before a timeout, so that its execution is tried after it.
    try (PreparedStatement insert =
        database == null ? null : database.prepareStatement(Database.INSERT)) {
      if (insert != null) {
        Item row = new Item(Database.ROWS, id, number);
        insert.setString(1, row.toString());
        steps.put(row, () -> write(Event.STEP, "inserted " + insert.executeUpdate()));
      }
      if (client.work() != Work.RECEIVE) {
        Item invoice = new Item(client.invoices(), id, number);
        steps.put(invoice, () -> send(invoice));
      }
      record(client.history(), client.name(), id, order, List.copyOf(steps.keySet()));
      began = true;
      List<Child.Task> tasks = new ArrayList<>(steps.values());
      Collections.rotate(tasks, client.random().nextInt(2));
      if (order.isPresent()) {
        client.probe().pass(Moment.after(Step.FIRST_OPERATION));
      }
      if (ending == Ending.TIMEOUT && TIMED_OUT.add(order.orElseThrow())) {
        outlastTimeout();
        tasks.forEach(this::runDespiteFailure);
      } else {
        for (Child.Task task : tasks) {
          client.probe().pass(Moment.before(Step.WORK));
          task.run();
        }
      }
    }
    client.probe().pass(Moment.after(Step.WORK));
  }

  private Optional<Item> receive() throws Exception {
    try {
      return client.messages().receive(text -> write(Event.STEP, text));
    } catch (Finding.Failure e) {
      client.history().report(e.finding(), e.getMessage()); // some clients retry after any error
      throw e;
    }
  }

  private void send(Item invoice) throws Exception {
    try {
      client.messages().send(invoice, invoiceBytes, text -> write(Event.STEP, text));
    } catch (JMSException e) {
      delist();
      throw e;
    }
    client.probe().pass(Moment.after(Step.FIRST_OPERATION));
  }

  /**
   * Waits for the timeout, and a little longer. The extra time is log-uniform, so that the work
   * continues during each step of the rollback as well as after it.
   */
  private void outlastTimeout() throws SystemException, InterruptedException {
    while (transaction.getStatus() == Status.STATUS_ACTIVE) {
      Thread.sleep(1);
    }
    double exponent =
        client.random().nextDouble(Math.log(MIN_OVERRUN_NANOS), Math.log(MAX_OVERRUN_NANOS));
    LockSupport.parkNanos((long) Math.exp(exponent));
    timedOut = true;
    write(Event.STEP, "timed out");
  }

  /** After a timeout both steps are tried, because neither may take effect. */
  private void runDespiteFailure(Child.Task task) {
    try {
      task.run();
    } catch (Exception e) {
      write(Event.STEP, "refused: " + History.describe(e));
    }
  }

  private void write(Event event, String detail) {
    client.history().write(client.name(), id, event, detail);
  }

  /** The API through which one thread begins and ends transactions, and reaches the database. */
  interface Manager {

    /** Runs {@code task} in a new transaction, which commits unless the task throws. */
    void transact(int timeoutSeconds, Child.Task task) throws Exception;

    /** Returns whether an exception from a commit says that the transaction was rolled back. */
    default boolean meansRollback(Exception error) {
      return error instanceof RollbackException;
    }

    Transaction transaction() throws SystemException;

    /** Returns a connection that takes part in the transaction. */
    Connection connect() throws Exception;

    /** Is called before the transaction ends. */
    default void release(Connection connection) throws SQLException {}
  }

  /** One thread's session with the message store, in distributed transactions. */
  interface Messages {

    XAResource resource();

    /** Takes an order, or nothing if none comes in time. {@code notes} go to the history. */
    Optional<Item> receive(Consumer<String> notes) throws Exception;

    void send(Item invoice, int bytes, Consumer<String> notes) throws Exception;

    /** Offers the order of a transaction that has rolled back again, unless a broker does that. */
    default void rolledBack() {}
  }
}
