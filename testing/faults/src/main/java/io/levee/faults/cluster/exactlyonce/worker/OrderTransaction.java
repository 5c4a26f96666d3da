package io.levee.faults.cluster.exactlyonce.worker;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionImple;
import io.levee.faults.cluster.exactlyonce.database.Booking;
import io.levee.faults.cluster.exactlyonce.database.Bookings;
import io.levee.faults.cluster.exactlyonce.journal.Entry;
import io.levee.faults.cluster.exactlyonce.journal.Event;
import io.levee.faults.cluster.exactlyonce.journal.Journal;
import io.levee.narayana.Narayana;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import javax.transaction.xa.XAResource;
import org.apache.activemq.command.ActiveMQMessage;

/** One XA transaction: receives an order, inserts its row and sends its invoice. */
final class OrderTransaction {

  private static final int USUAL_TIMEOUT_SECONDS = 60;
  private static final int SHORT_TIMEOUT_SECONDS = 1;
  private static final long RECEIVE_MILLIS = 300;
  private static final int MAX_WORK_MILLIS = 10;
  private static final double MIN_OVERRUN_NANOS = 100e3;
  private static final double MAX_OVERRUN_NANOS = 300e6;

  private final Application application;
  private final OrderSession session;
  private final boolean timeoutRequested;

  private Transaction transaction;
  private String id = Entry.NO_TRANSACTION;
  private boolean timedOut;
  private boolean workReturned;

  OrderTransaction(Application application, OrderSession session) {
    this.application = application;
    this.session = session;
    timeoutRequested = application.timeouts().claim();
  }

  /** Runs the transaction, records its outcome, and returns whether it committed. */
  boolean run() {
    Demarcation demarcation = application.demarcation();
    try {
      demarcation.transact(
          timeoutRequested ? SHORT_TIMEOUT_SECONDS : USUAL_TIMEOUT_SECONDS, this::work);
      write(Event.COMMITTED, "");
      return true;
    } catch (Exception e) {
      boolean rolledBack = !workReturned || demarcation.meansRollback(e);
      write(rolledBack ? Event.ROLLED_BACK : Event.UNKNOWN, Journal.describe(e));
      return false;
    } finally {
      if (timeoutRequested && !timedOut) {
        application.timeouts().add();
      }
    }
  }

  private void work() throws Exception {
    transaction = application.narayana().transactionManager().getTransaction();
    id = ((TransactionImple) transaction).get_uid().fileStringForm();
    // Narayana prepares and commits the resources in the order of their enlistment.
    boolean brokerFirst = session.random().nextBoolean();
    if (brokerFirst) {
      enlistBroker();
    }
    try (Connection database = application.narayana().connection(application.database())) {
      if (!brokerFirst) {
        enlistBroker();
      }
      Message order = session.orders().receive(RECEIVE_MILLIS);
      if (order != null) {
        book(order, database);
      }
    }
    // Containers delist a resource before the commit. Most plain programs do not.
    if (!timedOut && session.random().nextBoolean()) {
      transaction.delistResource(session.resource(), XAResource.TMSUCCESS);
    }
    workReturned = true;
  }

  private void enlistBroker() throws RollbackException, SystemException {
    if (!transaction.enlistResource(session.resource())) {
      throw new RollbackException("Narayana did not enlist the broker");
    }
  }

  private void book(Message order, Connection database) throws Exception {
    Booking booking = new Booking(order.getLongProperty(Messages.ORDER), id);
    write(Event.RECEIVED, Long.toString(booking.order()));
    write(
        Event.STEP,
        "delivery " + order.getIntProperty("JMSXDeliveryCount") + " of " + order.getJMSMessageID());
    try (PreparedStatement statement = Bookings.prepareInsert(database, booking)) {
      Narayana.Work insert = () -> insert(statement);
      Narayana.Work send = () -> send(booking);
      List<Narayana.Work> steps =
          session.random().nextBoolean() ? List.of(insert, send) : List.of(send, insert);
      if (timeoutRequested && application.timeouts().accept(booking.order())) {
        outlastTimeout();
        steps.forEach(this::runDespiteFailure);
      } else {
        for (Narayana.Work step : steps) {
          Thread.sleep(session.random().nextInt(MAX_WORK_MILLIS));
          step.run();
        }
      }
    }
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
        session.random().nextDouble(Math.log(MIN_OVERRUN_NANOS), Math.log(MAX_OVERRUN_NANOS));
    LockSupport.parkNanos((long) Math.exp(exponent));
    timedOut = true;
    write(Event.TIMED_OUT, "");
  }

  /** After a timeout both steps are tried, because neither may take effect. */
  private void runDespiteFailure(Narayana.Work step) {
    try {
      step.run();
    } catch (Exception e) {
      write(Event.STEP, "refused: " + Journal.describe(e));
    }
  }

  private void insert(PreparedStatement statement) throws SQLException {
    statement.executeUpdate();
    write(Event.STEP, "inserted");
  }

  private void send(Booking booking) throws JMSException {
    Message invoice = session.session().createMessage();
    invoice.setLongProperty(Messages.ORDER, booking.order());
    invoice.setStringProperty(Messages.TRANSACTION, booking.transaction());
    Messages.delay(invoice, session.random());
    session.invoices().send(invoice);
    boolean inBranch = ((ActiveMQMessage) invoice).isInTransaction();
    write(Event.STEP, "sent " + invoice.getJMSMessageID() + (inBranch ? "" : " without an XID"));
  }

  private void write(Event event, String detail) {
    application.journal().write(session.name(), id, event, detail);
  }
}
