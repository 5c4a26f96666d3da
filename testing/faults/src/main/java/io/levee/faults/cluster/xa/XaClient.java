package io.levee.faults.cluster.xa;

import com.arjuna.ats.jta.transaction.Transaction;
import io.levee.faults.cluster.xa.Attempt.Outcome;
import io.levee.faults.cluster.xa.KillPoint.Ending;
import io.levee.faults.cluster.xa.Moment.Call;
import io.levee.faults.cluster.xa.Moment.Timing;
import io.levee.faults.xa.Body;
import io.levee.faults.xa.Coordinator;
import io.levee.faults.xa.Database;
import io.levee.faults.xa.StubResource;
import io.levee.system.ClusterFailure;
import io.levee.system.TestCluster;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.TransactionManager;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import javax.transaction.xa.XAResource;
import org.apache.activemq.RedeliveryPolicy;

/**
 * An application thread in one round. It commits a transaction, runs the one that loses its leader,
 * and then retries until it has committed another.
 */
final class XaClient {

  private static final int MAX_ATTEMPTS = 5;
  private static final int TRANSACTION_TIMEOUT_SECONDS = 600;

  /** Inline, in a chunk, and split over several Raft entries. */
  private static final int[] BOOKING_SIZES = {
    16, 16, 16, 16, 16, 16, 5_000, 5_000, 5_000, 1_200_000
  };

  private final Role role;
  private final TestCluster cluster;
  private final Tripwire tripwire;
  private final SplittableRandom random;
  private final TransactionManager transactions = Coordinator.transactions();
  private final List<Attempt> attempts = new ArrayList<>();
  private BrokerConnection connection;
  private MessageConsumer consumer;
  private MessageProducer producer;

  XaClient(Role role, TestCluster cluster, Tripwire tripwire, SplittableRandom random) {
    this.role = role;
    this.cluster = cluster;
    this.tripwire = tripwire;
    this.random = random;
  }

  List<Attempt> run(Database database) throws Exception {
    Ending ending = role.point().ending();
    transactions.setTransactionTimeout(TRANSACTION_TIMEOUT_SECONDS);
    connect();
    try (Database.Desk desk = database.openDesk()) {
      if (attempt(Ending.COMMIT, desk) != Outcome.COMMITTED) {
        throw new ClusterFailure(role + " cannot commit even without a fault");
      }
      if (!ending.inRecovery()) {
        tripwire.arm();
      }
      attempt(ending, desk);
      if (!ending.inRecovery() && !tripwire.hasTripped()) {
        throw new ClusterFailure(role + " did not reach the kill point: " + attempts);
      }
      carryOn(desk);
    } finally {
      connection.close();
    }
    return List.copyOf(attempts);
  }

  private void carryOn(Database.Desk desk) throws Exception {
    do {
      if (attempts.size() == maxAttempts()) {
        throw new ClusterFailure(role + " cannot commit on the new leader: " + attempts);
      }
      if (role.reconnect() == Reconnect.NEW_CONNECTION || connection.isClosed()) {
        connection.close();
        connect();
      }
    } while (attempt(Ending.COMMIT, desk) != Outcome.COMMITTED);
  }

  /**
   * A rollback before the kill leaves the client a copy of its order. The next leader refuses that
   * copy until the client gives it up at its redelivery limit; see decision 022.
   */
  private int maxAttempts() {
    Ending ending = role.point().ending();
    boolean keepsCopy =
        role.reconnect() == Reconnect.FAILOVER
            && role.work().receives()
            && (ending == Ending.ROLLBACK || ending == Ending.VETO);
    return MAX_ATTEMPTS + (keepsCopy ? RedeliveryPolicy.DEFAULT_MAXIMUM_REDELIVERIES : 0);
  }

  private void connect() throws JMSException {
    connection = new BrokerConnection(role.name(), cluster, role.reconnect(), tripwire);
    Session session = connection.session();
    producer = session.createProducer(session.createQueue(role.bookingQueue()));
    if (role.work().receives()) {
      consumer = session.createConsumer(session.createQueue(role.orderQueue()));
    }
  }

  private Outcome attempt(Ending ending, Database.Desk desk) throws Exception {
    boolean usesDatabase = ending != Ending.ONE_PHASE_COMMIT;
    transactions.begin();
    Transaction transaction = (Transaction) transactions.getTransaction();
    boolean databaseFirst = random.nextBoolean();
    if (usesDatabase && databaseFirst) {
      transaction.enlistResource(desk.resource());
    }
    transaction.enlistResource(connection.resource());
    if (usesDatabase && !databaseFirst) {
      transaction.enlistResource(desk.resource());
    }

    if (ending == Ending.VETO || ending == Ending.RECOVERED_ROLLBACK) {
      transaction.enlistResource(StubResource.refusing());
    }

    int size = BOOKING_SIZES[random.nextInt(BOOKING_SIZES.length)] + Long.BYTES * attempts.size();
    Body booking = new Body(role.work().receives() ? receive() : role.firstOrder(), size);
    Outcome outcome;
    if (send(booking)) {
      if (usesDatabase) {
        desk.insert(new Database.Row(booking.order(), booking.bytes()));
      }
      tripwire.pass(Call.WORK, Timing.AFTER);
      outcome = end(ending);
    } else {
      outcome = end(Ending.ROLLBACK);
    }
    attempts.add(
        new Attempt(transaction.get_uid().fileStringForm(), booking, usesDatabase, outcome));
    return outcome;
  }

  private long receive() throws JMSException {
    BytesMessage order = (BytesMessage) consumer.receive(TestCluster.TIMEOUT.toMillis());
    if (order == null) {
      throw new ClusterFailure(role + " got no further order after " + attempts);
    }
    tripwire.pass(Call.FIRST_OPERATION, Timing.AFTER);
    return order.readLong();
  }

  /** Returns false if the kill has failed the connection, or marked the branch rollback-only. */
  private boolean send(Body booking) throws JMSException {
    if (role.work().sends()) {
      try {
        BytesMessage message = connection.session().createBytesMessage();
        message.writeBytes(booking.toBytes());
        producer.send(message);
      } catch (JMSException e) {
        if (tripwire.hasTripped()) {
          return false;
        }
        throw e;
      }
      tripwire.pass(Call.FIRST_OPERATION, Timing.AFTER);
    }
    return true;
  }

  private Outcome end(Ending ending) throws Exception {
    // As containers do. If end() fails inside commit() instead, Narayana skips the rollback, and
    // ActiveMQ's consumer never acknowledges again.
    transactions.getTransaction().delistResource(connection.resource(), XAResource.TMSUCCESS);
    if (ending == Ending.ROLLBACK) {
      transactions.rollback();
      return Outcome.ROLLED_BACK;
    }
    if (ending.inRecovery()) {
      connection.closeBeforeSecondPhase();
    }
    try {
      transactions.commit();
      return Outcome.COMMITTED;
    } catch (RollbackException e) {
      return Outcome.ROLLED_BACK;
    } catch (HeuristicMixedException | HeuristicRollbackException e) {
      return Outcome.UNKNOWN;
    }
  }
}
