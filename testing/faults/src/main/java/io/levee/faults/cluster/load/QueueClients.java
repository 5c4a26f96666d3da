package io.levee.faults.cluster.load;

import io.levee.faults.cluster.BrokerInspector;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload;
import io.levee.faults.history.Body;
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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.apache.activemq.RedeliveryPolicy;
import org.apache.activemq.command.ActiveMQDestination;

/**
 * The base of the workloads of plain JMS clients. A message's {@link Body} names its item, so the
 * message can move to another queue or broker. A client's error, other than a failed commit, fails
 * the campaign.
 */
public abstract class QueueClients implements Workload {
  /** The property with a message's sequence, for selectors. */
  public static final String SEQUENCE = "n";

  public static final String DEAD_LETTERS = "ActiveMQ.DLQ";

  /** For a URL. The client's duplicate filter would hide a second copy. */
  public static final String UNFILTERED = "&jms.checkForDuplicates=false";

  /** For a URL. A {@link Client} otherwise has no redelivery limit. */
  public static final String USUAL_REDELIVERIES =
      "&jms.redeliveryPolicy.maximumRedeliveries=" + RedeliveryPolicy.DEFAULT_MAXIMUM_REDELIVERIES;

  /** A receiver ends after a message from a sender whose name begins so. */
  static final String LAST = "last";

  private static final long WAIT_MILLIS = 20;

  /** A client keeps the messages of its open transaction. */
  private static final long MAX_RECEIVED_BYTES = 20 << 20;

  /** Waits before a client's next step, and returns whether it may take the step. */
  protected interface Gate {
    Gate OPEN = () -> true;

    boolean pass() throws InterruptedException;
  }

  /**
   * What a sender sends.
   *
   * @param size of the next transaction; always 0 for a sender without transactions
   * @param destination a queue's name, or {@code topic://NAME}, by a message's sequence
   * @param limit it ends after this many messages
   */
  record Traffic(
      IntSupplier size, LongFunction<String> destination, IntSupplier bodyBytes, long limit) {}

  protected final History history;
  final List<Looping> senders = new CopyOnWriteArrayList<>();
  final List<Looping> receivers = new CopyOnWriteArrayList<>();
  private final int bodyBytes;
  private final ReadWriteLock working = new ReentrantReadWriteLock(true);
  private int started;

  /** Bodies are padded to {@code bodyBytes}. */
  protected QueueClients(History history, int bodyBytes) {
    this.history = history;
    this.bodyBytes = bodyBytes;
  }

  /** Returns the queues in the history that a message must reach. They decide on its rules. */
  protected List<String> labels(String destination, long sequence) {
    return List.of(destination);
  }

  /** Returns the item that has arrived in a queue or subscription. It is called before a commit. */
  protected Item read(String source, Message message) throws JMSException {
    return Body.read(message.getBody(byte[].class));
  }

  protected Event commit(Session session) throws JMSException {
    return Client.commit(session);
  }

  /** Ends a receiver's transaction, which has begun in the history. */
  protected Event process(String client, String transaction, Session session, List<Item> items)
      throws JMSException, InterruptedException {
    return commit(session);
  }

  /** Returns a message's time to live in milliseconds, or 0 if it never expires. */
  protected long timeToLive(long sequence) {
    return 0;
  }

  /** Starts a client that sends to the queues in turn. With a size of 0 it has no transactions. */
  protected final void startSender(String url, List<String> queues, int transactionSize, Gate gate)
      throws JMSException, InterruptedException {
    launch(
        senders,
        new Sender(
            "sender",
            url,
            new Traffic(() -> transactionSize, inTurn(queues), () -> bodyBytes, Long.MAX_VALUE),
            gate));
  }

  private static LongFunction<String> inTurn(List<String> queues) {
    return sequence -> queues.get((int) (sequence % queues.size()));
  }

  /** Adds a backlog in large transactions, and waits for them. */
  protected final void burst(String url, List<String> queues, int messages) throws Exception {
    Sender sender =
        new Sender(
            "sender",
            url,
            new Traffic(() -> 500, inTurn(queues), () -> bodyBytes, messages),
            Gate.OPEN);
    launch(senders, sender).join();
    senders.remove(sender);
  }

  /** Starts a client that receives in transactions. */
  protected final void startReceiver(String url, String queue, Gate gate)
      throws JMSException, InterruptedException {
    launch(receivers, new Receiver("receiver-" + started++, url, queue, 10, gate));
  }

  /** Starts a receiver of a queue, or of a topic's durable subscription {@code name}. */
  protected final void startReceiver(String name, String url, String source, int transactionSize)
      throws JMSException, InterruptedException {
    launch(receivers, new Receiver(name, url, source, transactionSize, Gate.OPEN));
  }

  /** Sends each destination a last message, and waits until all receivers have consumed theirs. */
  protected final void endReceivers(String url, List<String> destinations) throws Exception {
    Traffic once = new Traffic(() -> 0, inTurn(destinations), () -> 0, destinations.size());
    launch(senders, new Sender(LAST, url, once, Gate.OPEN));
    for (Looping receiver : receivers) {
      receiver.join();
    }
    stopSenders();
    stopReceivers();
  }

  /** Returns when the client is connected, so that the first fault finds it at work. */
  static <C extends Looping> C launch(List<Looping> group, C client) throws InterruptedException {
    group.add(client);
    client.start(client);
    boolean connected = client.connected.await(Run.LIMIT.toSeconds(), TimeUnit.SECONDS);
    client.requireNoError();
    Finding.STALLED.unless(connected, "Client " + client.name + " cannot connect");
    return client;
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
      items.add(read(queue, message));
    }
    return items;
  }

  @Override
  public List<String> clients() {
    return all().map(client -> client.name).toList();
  }

  /** Throws if a client has failed. */
  public final void requireNoError() {
    all().forEach(Client::requireNoError);
  }

  @Override
  public void close() {
    all().forEach(client -> client.stopping = true);
    all().forEach(Client::abort);
  }

  private Stream<Looping> all() {
    return Stream.concat(senders.stream(), receivers.stream());
  }

  private static ActiveMQDestination destination(String name) {
    return ActiveMQDestination.createDestination(name, ActiveMQDestination.QUEUE_TYPE);
  }

  interface Step {
    void take() throws JMSException, InterruptedException;
  }

  abstract class Looping extends Client implements Client.Work {
    private final Gate gate;
    volatile boolean stopping;

    /** Whether it waits for the broker to store what it has sent. */
    volatile boolean storing;

    final CountDownLatch connected = new CountDownLatch(1);

    Looping(String name, String url, Gate gate) throws JMSException {
      super(name, url);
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

  final class Sender extends Looping {
    private final Traffic traffic;
    private long sequence;

    Sender(String role, String url, Traffic traffic, Gate gate) throws JMSException {
      super(role + "-" + started++, url, gate);
      this.traffic = traffic;
    }

    @Override
    public void run(Connection connection) throws JMSException, InterruptedException {
      Session session =
          connection.createSession(
              traffic.size().getAsInt() > 0
                  ? Session.SESSION_TRANSACTED
                  : Session.AUTO_ACKNOWLEDGE);
      MessageProducer producer = session.createProducer(null);
      repeat(() -> send(session, producer));
    }

    private void send(Session session, MessageProducer producer) throws JMSException {
      List<String> targets = new ArrayList<>();
      List<Item> items = new ArrayList<>();
      for (long number = sequence, end = sequence + Math.max(1, traffic.size().getAsInt());
          number < end;
          number++) {
        targets.add(traffic.destination().apply(number));
        for (String label : labels(targets.getLast(), number)) {
          items.add(new Item(label, name, number));
        }
      }
      String transaction = history.begin(name, Event.SEND, items);
      for (String target : targets) {
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(
            Body.of(
                new Item(labels(target, sequence).get(0), name, sequence),
                traffic.bodyBytes().getAsInt()));
        producer.setTimeToLive(timeToLive(sequence));
        message.setLongProperty(SEQUENCE, sequence++);
        storing = !session.getTransacted();
        producer.send(destination(target), message);
      }
      storing = true;
      Event outcome = session.getTransacted() ? QueueClients.this.commit(session) : Event.COMMITTED;
      storing = false;
      history.end(name, transaction, outcome);
      if (sequence >= traffic.limit()) {
        stopping = true;
      }
    }
  }

  /** On a topic, it has a durable subscription of its own name. */
  final class Receiver extends Looping {
    private final ActiveMQDestination source;
    private final int transactionSize;

    Receiver(String name, String url, String source, int transactionSize, Gate gate)
        throws JMSException {
      super(name, url, gate);
      this.source = destination(source);
      this.transactionSize = transactionSize;
    }

    @Override
    public void run(Connection connection) throws JMSException, InterruptedException {
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      MessageConsumer consumer =
          source instanceof jakarta.jms.Topic topic
              ? session.createDurableSubscriber(topic, name)
              : session.createConsumer(source);
      repeat(() -> receive(session, consumer));
    }

    private void receive(Session session, MessageConsumer consumer)
        throws JMSException, InterruptedException {
      List<Item> items = new ArrayList<>();
      long bytes = 0;
      for (Message next;
          items.size() < transactionSize
              && bytes < MAX_RECEIVED_BYTES
              && (next = consumer.receive(WAIT_MILLIS)) != null; ) {
        bytes += ((BytesMessage) next).getBodyLength();
        items.add(read(source.isTopic() ? name : source.getPhysicalName(), next));
      }
      if (items.isEmpty()) {
        QueueClients.this.commit(session); // ends a transaction that a failover has left open
        return;
      }
      String transaction = history.begin(name, Event.RECEIVE, items);
      Event outcome = process(name, transaction, session, items);
      history.end(name, transaction, outcome);
      if (outcome != Event.ROLLED_BACK
          && items.stream().anyMatch(item -> item.producer().startsWith(LAST))) {
        stopping = true;
      }
    }
  }
}
