package io.levee.faults.xa;

import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.load.Client;
import io.levee.faults.cluster.load.QueueClients;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Option;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Body;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.Item;
import io.levee.faults.system.Child;
import io.levee.system.Logins;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Orders for two long-lived {@link WorkerMain}s. A producer in this process sends them. With
 * delays, local transactions here also consume the invoices and send each again with a delay, so
 * that a split transaction loses or doubles one.
 */
final class WorkerOrders extends BrokerOrders {

  static final Option LOGINS =
      Option.flag("--logins", "the brokers require a password, and each worker has its own user");
  static final Option JVM_OPTIONS =
      Option.text("--worker-jvm-option", "OPTIONS", "for the workers' JVMs, separated by spaces");

  /** It exceeds the workers' usual transaction timeout. */
  static final Duration PROGRESS_LIMIT = Duration.ofSeconds(90);

  /** Covers several recovery scans and the orphan safety interval. */
  private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(45);

  /** How long nothing may commit while messages are missing, before they count as lost. */
  private static final Duration IDLE_LIMIT = Duration.ofSeconds(15);

  private static final List<String> WORKER_OPTIONS =
      List.of(
          "-XX:+ExitOnOutOfMemoryError",
          // With the defaults, a branch would stay in doubt for minutes.
          "-DRecoveryEnvironmentBean.periodicRecoveryPeriod=3",
          "-DJTAEnvironmentBean.orphanSafetyInterval=5000");

  /** Only delays differ from the client's defaults. */
  private static final String REDELIVERY_DELAYS =
      "&jms.redeliveryPolicy.initialRedeliveryDelay=50&jms.redeliveryPolicy.redeliveryDelay=50";

  private static final Pattern STARTED = Pattern.compile("Apache ActiveMQ .* started");
  private static final String PRODUCER = "producer";
  private static final String FORWARDER = "forwarder";
  private static final String FORWARDED = "forwarded";
  private static final int FORWARDERS = 3;
  private static final int MAX_BATCH = 5;

  /** Keeps every session busy. Beyond it orders only trickle, which still reaches every session. */
  private static final int BACKLOG = 100;

  private static final long TRICKLE_MILLIS = 40;
  private static final long RECEIVE_MILLIS = 50;
  private static final long RECOVERY_POLL_MILLIS = 300;

  /** A worker across its restarts. */
  final class Worker {

    private final WorkerMain.Api api;
    private final AtomicInteger openTimeouts = new AtomicInteger();
    private Child process;

    private Worker(WorkerMain.Api api) {
      this.api = api;
    }

    /** Returns at once. The process inherits the timeouts that a kill has cut short. */
    private void launch() throws IOException {
      String name = Fault.label(api);
      List<String> options = new ArrayList<>(WORKER_OPTIONS);
      run.options().optional(JVM_OPTIONS).ifPresent(o -> options.addAll(List.of(o.split(" +"))));
      Object[] arguments = {
        api,
        log(name + "-transactions"),
        url(name),
        database.url(),
        random.nextLong(),
        openTimeouts.get()
      };
      process = run.launch(name + ".log", options, this::hear, WorkerMain.class, arguments);
    }

    private boolean hear(String line) {
      if (line.equals(WorkerMain.TIMED_OUT)) {
        openTimeouts.decrementAndGet();
        run.tally().add("transactions", "timed-out", 1);
      }
      return false;
    }

    /** Asks for one transaction whose work outlasts its timeout. */
    void requestTimeout() {
      openTimeouts.incrementAndGet();
      process.send(WorkerMain.TIME_OUT);
    }

    void killAndLaunch() throws IOException {
      process.requireAlive();
      process.close();
      launch();
    }
  }

  private final boolean delayed;
  private final List<Worker> workers = Stream.of(WorkerMain.Api.values()).map(Worker::new).toList();
  private final List<Client> clients = new ArrayList<>();
  private boolean workersStopping;
  private volatile boolean producing = true;
  private volatile boolean forwarding = true;
  private volatile boolean fullLoad;

  WorkerOrders(Run run, Brokers brokers, boolean delayed) throws IOException, SQLException {
    super(run, brokers, Database.start(run));
    this.delayed = delayed;
    if (run.options().flag(LOGINS)) {
      brokers.settings().users(Stream.concat(Stream.of(AUDIT), branchOwners().stream()).toList());
    }
    if (delayed) {
      brokers.settings().with(Setups.SCHEDULER);
    }
  }

  @Override
  String login(String user) {
    return run.options().flag(LOGINS) ? Logins.urlOptions(user) : "";
  }

  @Override
  List<String> branchOwners() {
    return Stream.of(WorkerMain.Api.values()).map(Fault::label).toList();
  }

  private String url(String user) throws IOException {
    return brokers.url() + login(user) + REDELIVERY_DELAYS;
  }

  Worker worker(WorkerMain.Api api) {
    return workers.stream().filter(worker -> worker.api == api).findFirst().orElseThrow();
  }

  @Override
  void startClients() throws IOException, JMSException {
    for (Worker worker : workers) {
      worker.launch();
    }
    String url = url(AUDIT) + QueueClients.USUAL_REDELIVERIES;
    clients.add(new Client(PRODUCER, url).start(this::produce));
    for (int i = 0; delayed && i < FORWARDERS; i++) {
      SplittableRandom own = random.split();
      clients.add(new Client(FORWARDER + i, url).start(connection -> forward(connection, own)));
    }
    run.watch(this::requireAlive);
  }

  private void requireAlive() {
    clients.forEach(Client::requireNoError);
    if (!workersStopping) {
      workers.forEach(worker -> worker.process.requireAlive());
    }
  }

  private void produce(Connection connection) throws JMSException, InterruptedException {
    Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
    MessageProducer orders = session.createProducer(session.createQueue(ORDERS));
    for (long number = 1; producing; number++) {
      Item order = new Item(ORDERS, PRODUCER, number);
      String id = history.begin(PRODUCER, Event.SEND, List.of(order));
      orders.send(JmsMessages.message(session, Body.of(order, 0)));
      history.end(PRODUCER, id, Event.COMMITTED);
      if (!fullLoad || number - booked() >= BACKLOG) {
        Thread.sleep(TRICKLE_MILLIS);
      }
    }
  }

  private void forward(Connection connection, SplittableRandom own) throws JMSException {
    Session session = connection.createSession(Session.SESSION_TRANSACTED);
    MessageConsumer from = session.createConsumer(session.createQueue(INVOICES));
    MessageProducer to = session.createProducer(session.createQueue(FORWARDED));
    while (forwarding) {
      String id = UUID.randomUUID().toString();
      int batch = own.nextInt(1, MAX_BATCH + 1);
      int count = 0;
      try {
        for (Message message; count < batch && (message = from.receive(RECEIVE_MILLIS)) != null; ) {
          Item invoice = JmsMessages.item(INVOICES, message);
          Item copy = new Item(FORWARDED, id, count++);
          OrderTransaction.record(history, FORWARDER, id, Optional.of(invoice), List.of(copy));
          JmsMessages.checkDelay(history, invoice, message);
          to.send(JmsMessages.delayed(JmsMessages.message(session, Body.of(copy, 0)), own));
        }
        if (count > 0) {
          history.end(FORWARDER, id, Client.commit(session));
        }
      } catch (jakarta.jms.IllegalStateException e) {
        // ActiveMQ's client refuses a send by itself if the connection broke after a receive.
        if (!"transaction marked rollback only".equals(e.getMessage())) {
          throw e;
        }
        session.rollback();
        history.end(FORWARDER, id, Event.ROLLED_BACK);
      }
    }
  }

  private static Stream<String> sessions() {
    return Stream.of(WorkerMain.Api.values())
        .flatMap(api -> api.connections().stream())
        .flatMap(List::stream);
  }

  /** Returns the number of orders that the workers have seen committed. */
  long booked() {
    return sessions().mapToLong(history::commits).sum();
  }

  @Override
  public List<String> clients() {
    return Stream.concat(sessions(), delayed ? Stream.of(PRODUCER, FORWARDER) : Stream.of(PRODUCER))
        .toList();
  }

  @Override
  public void setPace(Pace pace) {
    fullLoad = pace == Pace.FULL;
  }

  @Override
  public void resume() throws Exception {
    await(
        "the requested timeouts",
        () -> workers.stream().allMatch(worker -> worker.openTimeouts.get() == 0));
  }

  void await(String what, Callable<Boolean> condition) throws Exception {
    Finding.STALLED.unless(
        run.reaches(PROGRESS_LIMIT, condition),
        "Waited " + PROGRESS_LIMIT.toSeconds() + " s for " + what);
  }

  @Override
  void drain() throws Exception {
    printVersions();
    producing = false;
    clients.get(0).join();
    // Only for what is in doubt now, because the sessions keep preparing new branches.
    Set<InDoubt> open = inDoubt();
    run.reaches(
        RECOVERY_LIMIT,
        () -> {
          Thread.sleep(RECOVERY_POLL_MILLIS);
          return Collections.disjoint(open, inDoubt());
        });
    long confirmed = history.commits(PRODUCER);
    run.progressesTo(IDLE_LIMIT, this::booked, () -> database.rows().size() >= confirmed);
    workersStopping = true;
    workers.forEach(worker -> worker.process.send(WorkerMain.STOP));
    for (Worker worker : workers) {
      worker.process.requireEnd(0);
    }
    history.report(Finding.STALLED, "orders that idle sessions left", consume(ORDERS, false));
    if (delayed) {
      run.progressesTo(IDLE_LIMIT, () -> history.commits(FORWARDER), () -> false);
    }
    consume(delayed ? FORWARDED : INVOICES, delayed);
    reportDeadLetters();
    run.requireAlive();
    brokers.verify();
  }

  /** {@code scripts/on-activemq} reads each broker's version from its first start line. */
  private void printVersions() throws IOException {
    for (TestBroker node : brokers.cluster().nodes()) {
      Matcher start = STARTED.matcher(Files.readString(node.log(), StandardCharsets.ISO_8859_1));
      if (start.find()) {
        run.print(node.id() + ": " + start.group());
      }
    }
  }

  @Override
  public void close() throws IOException {
    producing = false;
    forwarding = false;
    clients.forEach(Client::abort);
    super.close();
  }
}
