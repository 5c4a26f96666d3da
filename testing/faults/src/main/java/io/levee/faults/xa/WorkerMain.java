package io.levee.faults.xa;

import io.levee.dtx.narayana.NamedConnectionFactory;
import io.levee.faults.harness.Fault;
import io.levee.faults.history.Event;
import io.levee.faults.history.History;
import io.levee.faults.system.Child;
import io.levee.faults.xa.Moment.Step;
import io.levee.faults.xa.OrderTransaction.Ending;
import io.levee.faults.xa.OrderTransaction.Manager;
import io.levee.faults.xa.OrderTransaction.Messages;
import io.levee.narayana.Narayana;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import jakarta.jms.XAConnectionFactory;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import java.lang.reflect.UndeclaredThrowableException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A worker with levee-narayana, whose connections and sessions live as long as its process. */
final class WorkerMain {

  /** How a worker begins its transactions. Each has a process, a node id and a log of its own. */
  enum Api {
    NARAYANA,
    /** Spring's {@code JtaTransactionManager}, on top of Narayana. */
    SPRING;

    /** Returns the names of the sessions, grouped by connection. */
    List<List<String>> connections() {
      String name = Fault.label(this);
      return List.of(List.of(name + "-1a", name + "-1b"), List.of(name + "-2"));
    }
  }

  // Commands on standard input.
  static final String TIME_OUT = "time-out";
  static final String STOP = "stop";

  /** It prints this when a transaction that has timed out ends. */
  static final String TIMED_OUT = "timed-out";

  private static final Duration RECEIVE_WAIT = Duration.ofMillis(300);
  private static final long MAX_WORK_NANOS = 10_000_000;

  /** Keeps a session that fails at once from flooding the history. */
  private static final long PAUSE_AFTER_FAILURE_NANOS = 20_000_000;

  private final History history;
  private final XAConnectionFactory broker;
  private final List<XAConnection> connections = new ArrayList<>();

  /** The requested timeouts. Any session can serve one. */
  private final Semaphore timeouts;

  private volatile boolean stopping;

  private WorkerMain(History history, String url, int timeouts) {
    this.history = history;
    this.timeouts = new Semaphore(timeouts);
    broker = new NamedConnectionFactory("broker", new ActiveMQXAConnectionFactory(url));
  }

  /** {@link WorkerOrders} passes the arguments and sends the commands. */
  public static void main(String[] arguments) throws Exception {
    try (History history = new History(Path.of(arguments[0]))) {
      WorkerMain worker = new WorkerMain(history, arguments[3], Integer.parseInt(arguments[6]));
      Child.serve(worker::obey);
      worker.run(
          Api.valueOf(arguments[1]),
          Path.of(arguments[2]),
          Database.dataSource(arguments[4]),
          new SplittableRandom(Long.parseLong(arguments[5])));
    }
    System.exit(0);
  }

  private void obey(String command) {
    switch (command) {
      case TIME_OUT -> timeouts.release();
      case STOP -> stopping = true;
      default -> throw new IllegalArgumentException("Unknown command " + command);
    }
  }

  private void run(Api api, Path log, XADataSource database, SplittableRandom seeds)
      throws Exception {
    String node = Fault.label(api);
    XAResource recovery =
        JmsMessages.resource(connect().createXASession(), probe(node + "-recovery"));
    try (Narayana narayana =
        Narayana.builder(log, node)
            .database("shop", database)
            .recoverWith(RecoveryResources.of(recovery))
            .start()) {
      Manager manager =
          api == Api.SPRING ? new Spring(narayana, database) : new Direct(narayana, database);
      Map<String, Child.Task> sessions = new TreeMap<>();
      for (List<String> names : api.connections()) {
        XAConnection connection = connect();
        for (String name : names) {
          SplittableRandom random = seeds.split();
          Probe probe = probe(name);
          Optional<String> orders = Optional.of(XaOrders.ORDERS);
          Messages messages =
              new JmsMessages(connection.createXASession(), probe, orders, RECEIVE_WAIT, random);
          var client = new OrderTransaction.Client(name, history, manager, messages, probe, random);
          sessions.put(name, () -> bookOrders(client));
        }
      }
      Child.runAll(sessions);
    }
    for (XAConnection connection : connections) {
      connection.close();
    }
  }

  private XAConnection connect() throws JMSException {
    XAConnection connection = broker.createXAConnection();
    connections.add(connection);
    connection.start();
    return connection;
  }

  /** Makes the work take some time, and records the XA calls. */
  private Probe probe(String client) {
    return new Probe() {
      @Override
      public void pass(Moment moment) {
        if (moment.equals(Moment.before(Step.WORK))) {
          LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(MAX_WORK_NANOS));
        }
      }

      @Override
      public void called(Xid branch, String result) {
        history.write(client, Decisions.fileOf(branch), Event.STEP, "broker " + result);
      }
    };
  }

  private void bookOrders(OrderTransaction.Client client) {
    while (!stopping) {
      Ending ending = timeouts.tryAcquire() ? Ending.TIMEOUT : Ending.COMMIT;
      var transaction = new OrderTransaction(client, ending, 0, client.random().nextBoolean());
      Event outcome = transaction.run();
      if (transaction.hasTimedOut()) {
        System.out.println(TIMED_OUT);
      } else if (ending == Ending.TIMEOUT) {
        timeouts.release();
      }
      if (outcome != Event.COMMITTED) {
        LockSupport.parkNanos(PAUSE_AFTER_FAILURE_NANOS);
      }
    }
  }

  private static class Direct implements Manager {

    private final Narayana narayana;
    private final XADataSource database;

    Direct(Narayana narayana, XADataSource database) {
      this.narayana = narayana;
      this.database = database;
    }

    @Override
    public void transact(int timeoutSeconds, Child.Task task) throws Exception {
      narayana.transactionManager().setTransactionTimeout(timeoutSeconds);
      narayana.transact(task::run);
    }

    @Override
    public Transaction transaction() throws SystemException {
      return narayana.transactionManager().getTransaction();
    }

    @Override
    public Connection connect() throws Exception {
      return narayana.connection(database);
    }

    @Override
    public void release(Connection connection) throws SQLException {
      connection.close();
    }
  }

  private static final class Spring extends Direct {

    private final JtaTransactionManager manager;

    Spring(Narayana narayana, XADataSource database) {
      super(narayana, database);
      manager = new JtaTransactionManager(narayana.transactionManager());
      manager.afterPropertiesSet();
    }

    @Override
    public void transact(int timeoutSeconds, Child.Task task) {
      TransactionTemplate template = new TransactionTemplate(manager);
      template.setTimeout(timeoutSeconds);
      template.executeWithoutResult(status -> {
        try {
          task.run();
        } catch (Exception e) {
          throw new UndeclaredThrowableException(e);
        }
      });
    }

    @Override
    public boolean meansRollback(Exception error) {
      return error instanceof UnexpectedRollbackException;
    }
  }
}
