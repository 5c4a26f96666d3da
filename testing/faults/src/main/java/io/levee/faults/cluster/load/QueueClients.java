package io.levee.faults.cluster.load;

import io.levee.faults.cluster.BrokerInspector;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import io.levee.system.TestCluster;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The base of a workload that chooses its own queues, brokers and clients. A message's body is its
 * {@link Item}, so the message can move to another queue or broker.
 */
public abstract class QueueClients implements Workload {
  /** The property with a message's sequence, for selectors. */
  public static final String SEQUENCE = "n";

  public static final String DEAD_LETTERS = "ActiveMQ.DLQ";

  /** For a URL. The client's duplicate filter would hide a second copy. */
  public static final String UNFILTERED = "&jms.checkForDuplicates=false";

  private static final int RECEIVES_PER_COMMIT = 10;
  private static final long WAIT_MILLIS = 100;

  /** Waits before a client's next step, and returns whether it may take the step. */
  protected interface Gate {
    Gate OPEN = () -> true;

    boolean pass() throws InterruptedException;
  }

  protected final History history;
  private final int bodyBytes;
  private final List<Looping> senders = new CopyOnWriteArrayList<>();
  private final List<Looping> receivers = new CopyOnWriteArrayList<>();
  private final ReadWriteLock working = new ReentrantReadWriteLock(true);
  private int started;

  /** Bodies are padded to {@code bodyBytes}. */
  protected QueueClients(History history, int bodyBytes) {
    this.history = history;
    this.bodyBytes = bodyBytes;
  }

  /** Returns the queue's name in the history, which decides on a message's rules. */
  protected String label(String queue, long sequence) {
    return queue;
  }

  /** Is called on a receiver's thread, before the commit. */
  protected void received(Item item, Message message) {}

  protected Event commit(Session session) throws JMSException {
    return Client.commit(session);
  }

  /** Starts a client that sends to the queues in turn. With a size of 0 it has no transactions. */
  protected final void startSender(String url, List<String> queues, int transactionSize, Gate gate)
      throws JMSException, InterruptedException {
    launch(senders, new Sender(url, queues, transactionSize, Long.MAX_VALUE, gate));
  }

  /** Adds a backlog in large transactions, and waits for them. */
  protected final void burst(String url, String queue, int messages) throws Exception {
    Sender sender = new Sender(url, List.of(queue), 500, messages, Gate.OPEN);
    launch(senders, sender);
    sender.join();
    senders.remove(sender);
  }

  /** Starts a client that receives in transactions. */
  protected final void startReceiver(String url, String queue, Gate gate)
      throws JMSException, InterruptedException {
    launch(receivers, new Receiver(url, queue, gate));
  }

  /** Returns when the client is connected, so that the first fault finds it at work. */
  private static void launch(List<Looping> group, Looping client) throws InterruptedException {
    group.add(client);
    client.start();
    boolean connected = client.connected.await(Run.LIMIT.toSeconds(), TimeUnit.SECONDS);
    client.requireNoError();
    Finding.STALLED.unless(connected, "Client " + client.name + " cannot connect");
  }

  /** Returns the confirmed sends and transactions of the running senders. */
  protected final long sendCommits() {
    return senders.stream().mapToLong(sender -> history.commits(sender.name)).sum();
  }

  /** Keeps the clients between their transactions during {@code action}. */
  protected final <R> R whilePaused(Callable<R> action) throws Exception {
    Finding.STALLED.unless(
        working.writeLock().tryLock(Run.LIMIT.toSeconds(), TimeUnit.SECONDS),
        "A client's transaction does not end");
    try {
      return action.call();
    } finally {
      working.writeLock().unlock();
    }
  }

  /** Waits for the sends in progress, and closes the connections. */
  protected final void stopSenders() throws Exception {
    stop(senders);
  }

  /** Waits for the open transactions, and returns the prefetched messages to the broker. */
  protected final void stopReceivers() throws Exception {
    stop(receivers);
  }

  private static void stop(List<Looping> group) throws Exception {
    group.forEach(client -> client.stopping = true);
    for (Looping client : group) {
      client.join();
    }
    group.clear();
  }

  /** Consumes all that is in a queue. The caller records it. */
  protected final List<Item> drain(TestCluster brokers, String queue)
      throws JMSException, InterruptedException {
    List<Item> items = new ArrayList<>();
    for (Message message : new BrokerInspector(brokers).drain(queue)) {
      items.add(read(message));
    }
    return items;
  }

  private Item read(Message message) throws JMSException {
    Item item =
        Item.parse(new String(message.getBody(byte[].class), StandardCharsets.UTF_8).strip());
    received(item, message);
    return item;
  }

  @Override
  public final List<String> clients() {
    return all().map(client -> client.name).toList();
  }

  /** Throws if a client has failed. */
  public final void requireNoError() {
    all().forEach(Client::requireNoError);
  }

  @Override
  public final void close() {
    all().forEach(client -> client.stopping = true);
    all().forEach(Client::abort);
  }

  private Stream<Looping> all() {
    return Stream.concat(senders.stream(), receivers.stream());
  }

  private interface Step {
    void take() throws JMSException;
  }

  private abstract class Looping extends Client {
    private final Gate gate;
    final CountDownLatch connected = new CountDownLatch(1);
    volatile boolean stopping;

    Looping(String role, String url, Gate gate) throws JMSException {
      super(role + "-" + started++, url, QueueClients.this.history);
      this.gate = gate;
    }

    final void repeat(Step step) throws JMSException, InterruptedException {
      connected.countDown();
      while (!stopping) {
        if (gate.pass()) {
          working.readLock().lock();
          try {
            step.take();
          } finally {
            working.readLock().unlock();
          }
        }
      }
    }
  }

  private final class Sender extends Looping {
    private final List<String> queues;
    private final int transactionSize;
    private final long limit;
    private long sequence;

    Sender(String url, List<String> queues, int transactionSize, long limit, Gate gate)
        throws JMSException {
      super("sender", url, gate);
      this.queues = queues;
      this.transactionSize = transactionSize;
      this.limit = limit;
    }

    @Override
    void run(Connection connection) throws JMSException, InterruptedException {
      Session session =
          connection.createSession(
              transactionSize > 0 ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE);
      MessageProducer producer = session.createProducer(null);
      repeat(() -> send(session, producer));
    }

    private void send(Session session, MessageProducer producer) throws JMSException {
      List<Item> items =
          LongStream.range(sequence, sequence + Math.max(1, transactionSize))
              .mapToObj(number -> new Item(label(queue(number), number), name, number))
              .toList();
      String transaction = history.begin(name, Event.SEND, items);
      for (Item item : items) {
        String text = item.toString();
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(
            (text + " ".repeat(Math.max(0, bodyBytes - text.length())))
                .getBytes(StandardCharsets.UTF_8));
        message.setLongProperty(SEQUENCE, sequence);
        producer.send(session.createQueue(queue(sequence++)), message);
      }
      history.end(
          name,
          transaction,
          transactionSize > 0 ? QueueClients.this.commit(session) : Event.COMMITTED);
      if (sequence >= limit) {
        stopping = true;
      }
    }

    private String queue(long number) {
      return queues.get((int) (number % queues.size()));
    }
  }

  private final class Receiver extends Looping {
    private final String queue;

    Receiver(String url, String queue, Gate gate) throws JMSException {
      super("receiver", url, gate);
      this.queue = queue;
    }

    @Override
    void run(Connection connection) throws JMSException, InterruptedException {
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      MessageConsumer consumer = session.createConsumer(session.createQueue(queue));
      repeat(() -> receive(session, consumer));
    }

    private void receive(Session session, MessageConsumer consumer) throws JMSException {
      List<Item> items = new ArrayList<>();
      for (Message next;
          items.size() < RECEIVES_PER_COMMIT && (next = consumer.receive(WAIT_MILLIS)) != null; ) {
        items.add(read(next));
      }
      if (items.isEmpty()) {
        QueueClients.this.commit(session); // ends a transaction that a failover has left open
      } else {
        String transaction = history.begin(name, Event.RECEIVE, items);
        history.end(name, transaction, QueueClients.this.commit(session));
      }
    }
  }
}
