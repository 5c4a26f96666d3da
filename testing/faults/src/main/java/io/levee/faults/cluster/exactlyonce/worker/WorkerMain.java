package io.levee.faults.cluster.exactlyonce.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.dtx.narayana.NamedConnectionFactory;
import io.levee.faults.cluster.exactlyonce.database.DatabaseType;
import io.levee.faults.cluster.exactlyonce.journal.Journal;
import io.levee.narayana.Narayana;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import jakarta.jms.XAConnectionFactory;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The process of one worker. It reads a {@link Command} per line from standard input.
 *
 * <p>Arguments: manager, transaction log, journal, broker URL, JDBC URL and seed.
 */
final class WorkerMain {

  /** What the campaign can ask of a worker. */
  enum Command {
    TIME_OUT,
    LOG_THREADS,
    STOP
  }

  private static final Logger log = LoggerFactory.getLogger(WorkerMain.class);

  /** Keeps a session that fails at once from flooding the journal. */
  private static final long PAUSE_AFTER_FAILURE_MILLIS = 20;

  private final Manager manager;
  private final XAConnectionFactory broker;
  private final SplittableRandom random;
  private final TimeoutRequests timeouts = new TimeoutRequests();
  private final CountDownLatch stop = new CountDownLatch(1);
  private final List<XAConnection> connections = new ArrayList<>();

  private WorkerMain(Manager manager, String brokerUrl, long seed) {
    this.manager = manager;
    broker = new NamedConnectionFactory("broker", new ActiveMQXAConnectionFactory(brokerUrl));
    random = new SplittableRandom(seed);
  }

  public static void main(String[] arguments) {
    WorkerMain worker =
        new WorkerMain(Manager.valueOf(arguments[0]), arguments[3], Long.parseLong(arguments[5]));
    startThread("commands", worker::readCommands);
    startThread(
        "worker",
        () -> {
          try (Journal journal = new Journal(Path.of(arguments[2]))) {
            worker.run(Path.of(arguments[1]), DatabaseType.dataSource(arguments[4]), journal);
          }
          System.exit(0);
        });
  }

  private void run(Path transactionLog, XADataSource database, Journal journal) throws Exception {
    XAResource recovery =
        new JournaledResource(
            connect().createXASession().getXAResource(), manager.id() + "-recovery", journal);
    try (Narayana narayana =
        Narayana.builder(transactionLog, manager.id())
            .database("shop", database)
            .recoverWith(new BrokerRecovery(recovery))
            .start()) {
      Application application =
          new Application(narayana, manager.demarcation(narayana), database, timeouts, journal);
      for (Thread session : startSessions(application)) {
        session.join();
      }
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

  private List<Thread> startSessions(Application application) throws JMSException {
    List<Thread> threads = new ArrayList<>();
    for (List<String> names : manager.connections()) {
      XAConnection connection = connect();
      for (String name : names) {
        OrderSession session =
            OrderSession.open(name, connection.createXASession(), application, random.split());
        threads.add(startThread(name, () -> bookOrders(application, session)));
      }
    }
    return threads;
  }

  private void bookOrders(Application application, OrderSession session)
      throws InterruptedException {
    long pauseMillis = 0;
    while (!stop.await(pauseMillis, TimeUnit.MILLISECONDS)) {
      boolean committed = new OrderTransaction(application, session).run();
      pauseMillis = committed ? 0 : PAUSE_AFTER_FAILURE_MILLIS;
    }
  }

  private void readCommands() throws Exception {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      switch (Command.valueOf(line)) {
        case TIME_OUT -> timeouts.add();
        case LOG_THREADS -> Thread.getAllStackTraces().forEach(WorkerMain::logThread);
        case STOP -> stop.countDown();
      }
    }
    throw new EOFException("The parent process has ended");
  }

  private static void logThread(Thread thread, StackTraceElement[] stack) {
    Throwable trace = new Throwable(thread.getState().toString());
    trace.setStackTrace(stack);
    log.warn("Stack of thread {}", thread.getName(), trace);
  }

  private static Thread startThread(String name, Narayana.Work task) {
    Thread thread =
        new Thread(
            () -> {
              try {
                task.run();
              } catch (Exception | Error e) {
                log.error("Thread {} failed", name, e);
                Runtime.getRuntime().halt(1);
              }
            },
            name);
    thread.start();
    return thread;
  }
}
