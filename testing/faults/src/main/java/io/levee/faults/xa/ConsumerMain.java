package io.levee.faults.xa;

import io.levee.faults.history.Body;
import io.levee.faults.history.Event;
import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import io.levee.faults.system.Child;
import io.levee.faults.xa.Moment.Step;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.narayana.Narayana;
import io.levee.store.Bytes;
import io.levee.store.ConsumerOptions;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueDelivery;
import io.levee.store.QueueHandler;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.Settlement;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;

/**
 * A process with an embedded store, Narayana and its queue consumer. It sends numbered orders to
 * itself, and books each as a row and an invoice. Half of them also update one shared row. Some
 * orders fail at first, and some always.
 */
final class ConsumerMain implements QueueHandler {

  /** The dead-letter channel. */
  static final String FAILED = "failed";

  static final String CLIENT = "consumer";

  // Lines on standard output.
  static final String OPENED = "opened";
  static final String CONSUMING = "consuming";
  static final String PAUSED = "paused";

  // Commands on standard input.
  static final String PAUSE = "pause";
  static final String RESUME = "resume";
  static final String CONNECT = "connect";
  static final String STOP = "stop";

  private static final Destination ORDERS = Destination.queue(XaOrders.ORDERS);
  private static final Destination INVOICES = Destination.queue(XaOrders.INVOICES);
  private static final String COUNTS = "counts";
  private static final Bytes SENT = Bytes.utf8("sent");
  private static final String ATTEMPT = ".attempt";
  private static final int WORKERS = 4;
  private static final int BACKLOG = 100;
  private static final int BATCH = 20;
  private static final long LEASE_MILLIS = 400;

  /** Small, so that flushes and compactions run between the faults. */
  private static final long WRITE_BUFFER_BYTES = 1 << 20;

  /** Selects the job that pauses, by whether it has locked the shared row. */
  private record Aim(Moment moment, boolean sharedRow) {}

  private record Candidate(Aim aim, String session) {}

  private static final ThreadLocal<Candidate> CANDIDATE = new ThreadLocal<>();

  private final History history;
  private final boolean outsideXa;
  private final long maxRunMillis;
  private final AtomicReference<Aim> armed = new AtomicReference<>();
  private final Semaphore resumed = new Semaphore(0);

  /** One overrun at a time, so that they never take all workers. */
  private final Semaphore overrun = new Semaphore(1);

  private final XADataSource database;
  private volatile String url;
  private volatile Narayana narayana;
  private volatile long firstOverrun = 1;
  private volatile boolean stopping;

  private ConsumerMain(History history, String url, boolean outsideXa, long maxRunMillis) {
    this.history = history;
    this.url = url;
    this.outsideXa = outsideXa;
    this.maxRunMillis = maxRunMillis;
    database = observed(XADataSource.class, () -> Database.dataSource(this.url));
  }

  /** {@link ConsumerOrders} passes the arguments and sends the commands. */
  public static void main(String[] arguments) throws Exception {
    StoreOptions options = StoreOptions.DEFAULT.withWriteBufferBytes(WRITE_BUFFER_BYTES);
    try (History history = new History(Path.of(arguments[0]));
        MessageStore store = LevelDbMessageStore.open(Path.of(arguments[1]), options)) {
      ConsumerMain service =
          new ConsumerMain(
              history,
              arguments[3],
              Boolean.parseBoolean(arguments[4]),
              Long.parseLong(arguments[5]));
      Child.serve(command -> service.obey(command.split(" ", -1)));
      store.declare(ORDERS);
      store.declare(INVOICES);
      store.collections().declare(COUNTS);
      if (Boolean.parseBoolean(arguments[7])) {
        if (sent(store) == 0) {
          age(store);
        }
        // A job that was running at two kills runs alone, so its overrun would delay all others.
        service.firstOverrun = sent(store) + 1;
      }
      System.out.println(OPENED);
      service.run(store, Path.of(arguments[2]), Integer.parseInt(arguments[6]));
    }
  }

  /** Gives a new store tables, deleted keys in the queue of orders, and a resting backlog. */
  private static void age(MessageStore store) {
    Destination archive = Destination.queue("archive");
    store.declare(archive);
    Random random = new Random(1);
    byte[] body = new byte[500];
    for (int batch = 0; batch < 100; batch++) {
      StoreTransaction send = store.begin();
      for (int i = 0; i < 500; i++) {
        random.nextBytes(body);
        send.enqueue(i < 50 ? archive : ORDERS, Message.of(Bytes.EMPTY, Bytes.copyOf(body)));
      }
      send.commit();
      StoreTransaction receive = store.begin();
      for (StoredMessage message : store.browse(ORDERS, PageRequest.first(500)).items()) {
        receive.acknowledge(message.position());
      }
      receive.commit();
    }
  }

  private void run(MessageStore store, Path log, int attempts) throws Exception {
    WorkQueueOptions queue =
        WorkQueueOptions.DEFAULT
            .withLeaseMillis(LEASE_MILLIS)
            .backingOff(List.of(0L, 20L))
            .deadLetteringTo(FAILED, attempts);
    // Narayana's timers keep their defaults, because the time to recover is under test.
    try (Narayana started =
        Narayana.builder(log, CLIENT).store("queues", store).database("shop", database).start()) {
      narayana = started;
      ConsumerOptions options = ConsumerOptions.DEFAULT.withMaxRunMillis(maxRunMillis);
      QueueConsumer consumer =
          started.consume(store, store.workQueue(ORDERS, queue), WORKERS, options, this);
      System.out.println(CONSUMING);
      while (true) {
        if (!consumer.isRunning()) {
          throw new IllegalStateException("The consumer has ended by itself");
        }
        boolean last = stopping;
        long backlog = store.find(ORDERS).orElseThrow().messageCount();
        if (last && backlog == 0) {
          return;
        } else if (last || backlog >= BACKLOG) {
          Thread.sleep(5);
        } else {
          send(store);
        }
      }
    }
  }

  private void obey(String[] words) {
    switch (words[0]) {
      case PAUSE -> {
        Moment moment = new Moment(Moment.When.valueOf(words[1]), Step.valueOf(words[2]));
        armed.set(new Aim(moment, Boolean.parseBoolean(words[3])));
      }
      case RESUME -> resumed.release();
      case CONNECT -> url = words[1];
      case STOP -> stopping = true;
      default -> throw new IllegalArgumentException("Unknown command " + words[0]);
    }
  }

  /** Returns the number of orders, which is committed together with them. */
  static long sent(MessageStore store) {
    return store.collections().get(COUNTS, SENT).map(n -> Long.parseLong(n.toUtf8())).orElse(0L);
  }

  private void send(MessageStore store) {
    long sent = sent(store);
    List<Item> orders = Job.orders(sent + 1, sent + BATCH);
    String id = history.begin(Job.PRODUCER, Event.SEND, orders);
    StoreTransaction send = store.begin();
    orders.forEach(order -> send.enqueue(ORDERS, message(order)));
    send.put(COUNTS, SENT, Bytes.utf8(Long.toString(sent + BATCH)));
    send.commit();
    history.end(Job.PRODUCER, id, Event.COMMITTED);
  }

  private static Message message(Item item) {
    return Message.of(Bytes.utf8(item.toString()), Bytes.wrap(Body.of(item, 0)));
  }

  @Override
  public Settlement handle(QueueDelivery delivery, StoreTransaction work) throws Exception {
    Item order = Item.parse(delivery.message().header().toUtf8());
    Job job = new Job(order.sequence());
    String id = UUID.randomUUID() + ATTEMPT + delivery.attempt();
    Item row = new Item(Database.ROWS, id, job.order());
    Item invoice = new Item(XaOrders.INVOICES, id, job.order());
    OrderTransaction.record(history, CLIENT, id, Optional.of(order), List.of(row, invoice));
    boolean planned = job.isPoison() || (delivery.attempt() == 1 && job.failsOnce());
    if (planned) {
      history.write(CLIENT, id, Event.ROLLED_BACK, "as planned");
    } else {
      recordOutcome(id);
    }
    work.enqueue(INVOICES, message(invoice));
    if (!outsideXa) {
      Connection connection = narayana.connection(database);
      book(connection, row);
      CANDIDATE.remove();
      Aim aim = armed.get();
      if (aim != null && aim.sharedRow() == job.sharesRow()) {
        String session = Database.execute(connection, Database.sessionQuery(url)).get(0);
        CANDIDATE.set(new Candidate(aim, session));
      }
    }
    Settlement settlement = settlement(job, delivery.attempt());
    if (outsideXa && !planned) { // only a crash can repeat this row
      try (Connection own = DriverManager.getConnection(url)) {
        book(own, row);
        Thread.sleep(100); // so that a few kills are enough
      }
    }
    return settlement;
  }

  private void recordOutcome(String id) throws RollbackException, SystemException {
    Synchronization outcome =
        new Synchronization() {
          @Override
          public void beforeCompletion() {}

          @Override
          public void afterCompletion(int status) {
            history.end(
                CLIENT,
                id,
                switch (status) {
                  case Status.STATUS_COMMITTED -> Event.COMMITTED;
                  case Status.STATUS_ROLLEDBACK -> Event.ROLLED_BACK;
                  default -> Event.UNKNOWN;
                });
          }
        };
    narayana.transactionManager().getTransaction().registerSynchronization(outcome);
  }

  private static void book(Connection connection, Item row) throws SQLException {
    try (PreparedStatement insert = connection.prepareStatement(Database.INSERT)) {
      insert.setString(1, row.toString());
      insert.execute();
    }
    if (new Job(row.sequence()).sharesRow()) {
      Database.execute(connection, Database.UPDATE_SHARED);
    }
  }

  private Settlement settlement(Job job, int attempt) throws Exception {
    boolean first = attempt == 1;
    if (job.isPoison()) {
      throw new IOException(Job.POISON);
    } else if (first && job.marksForRollback()) {
      narayana.transactionManager().setRollbackOnly();
    } else if (first && job.throwsOnce()) {
      throw new IOException("this order fails once");
    } else if (first && job.retriesOnce()) {
      return Settlement.RETRY;
    } else if (first && job.overruns() && job.order() >= firstOverrun && overrun.tryAcquire()) {
      try {
        Thread.sleep(2 * maxRunMillis);
      } finally {
        overrun.release();
      }
    } else if (job.outlastsLease()) {
      Thread.sleep(LEASE_MILLIS + 100);
    }
    return Settlement.ACKNOWLEDGE;
  }

  /** Returns whether a fault has cost the order of a row an attempt. */
  static boolean hadUnplannedAttempts(Item row) {
    Job job = new Job(row.sequence());
    String id = row.producer();
    int attempt = Integer.parseInt(id.substring(id.indexOf(ATTEMPT) + ATTEMPT.length()));
    return attempt > (job.failsOnce() || job.overruns() ? 2 : 1);
  }

  /** Returns a proxy of the driver whose XA resources can pause a job. */
  @SuppressWarnings("ReferenceEquality")
  private <T> T observed(Class<T> type, Callable<T> target) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          try {
            return switch (method.getName()) {
              case "equals" -> proxy == arguments[0];
              case "hashCode" -> System.identityHashCode(proxy);
              case "getXAConnection" -> {
                XAConnection connection = (XAConnection) method.invoke(target.call(), arguments);
                yield observed(XAConnection.class, () -> connection);
              }
              case "getXAResource" ->
                  new ObservedResource(
                      (XAResource) method.invoke(target.call()), this::pauseIfAimed);
              default -> method.invoke(target.call(), arguments);
            };
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return type.cast(
        Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, handler));
  }

  private void pauseIfAimed(Moment moment) {
    Candidate job = CANDIDATE.get();
    if (job != null && job.aim().moment().equals(moment) && armed.compareAndSet(job.aim(), null)) {
      System.out.println(PAUSED + " " + job.session());
      resumed.acquireUninterruptibly();
    }
  }
}
