package io.levee.faults.cluster.load;

import io.levee.activemq.admin.OfflineStore;
import io.levee.activemq.schema.JmsMessages;
import io.levee.activemq.schema.JmsSubscriptions;
import io.levee.faults.archive.ArchiveOracle.Ledger;
import io.levee.faults.archive.ArchiveOracle.Ledger.Moment;
import io.levee.faults.check.Delivery;
import io.levee.faults.check.Delivery.Violation;
import io.levee.faults.check.Stores;
import io.levee.faults.cluster.Brokers;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Body;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import io.levee.faults.history.Operation;
import io.levee.faults.history.Rule;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.StoredMessage;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plain and transacted senders, and transacted receivers on a queue and a durable subscription. A
 * second queue and a second subscription are read only at the end, so they show what was stored
 * without the doubt of failed acknowledgements.
 */
public final class Queues extends QueueClients {

  /** A sender that has connected to one node, and sends one message on command. */
  public final class Probe {
    private final CountDownLatch released = new CountDownLatch(1);
    private final Sender sender;

    private Probe(String url) throws JMSException, InterruptedException {
      sender =
          launch(
              probes,
              new Sender("probe", url, once(BACKLOG), () -> released.await(1, TimeUnit.SECONDS)));
    }

    /** Does not wait for the answer. */
    public void send() {
      released.countDown();
    }

    public boolean isConfirmed() {
      return history.commits(sender.name) > 0;
    }

    /** Returns whether the send has returned or failed. */
    public boolean isAnswered() {
      return sender.isDone();
    }
  }

  /** The least and the most messages in a sender's transactions; 0 if it has none. */
  private record Kind(String name, int least, int most) {
    /** Such a sender sends too much for every round to wait for several of its commits. */
    static boolean isHeavy(String sender) {
      return sender.startsWith("large");
    }
  }

  static final String ORDERS = "orders";
  static final String BACKLOG = "backlog";
  static final String TOPIC = "events";
  static final List<String> SUBSCRIPTIONS = List.of("subscription", "subscription-backlog");

  private static final List<String> DESTINATIONS = List.of(ORDERS, BACKLOG, "topic://" + TOPIC);
  private static final List<Kind> SMALL =
      List.of(new Kind("plain", 0, 0), new Kind("transacted", 1, 5));
  private static final String LARGE_MESSAGES = "large-messages";
  private static final int BACKLOG_TRANSACTION_SIZE = 200;

  /** About the duration of a heavy commit. */
  private static final int AIM_MILLIS = 2_000;

  private final Callable<TestCluster> brokers;
  private final SplittableRandom random;
  private final List<Looping> probes = new ArrayList<>();
  private List<Kind> otherKinds = SMALL;
  private int transactionSize = 5;
  private String urlOptions = "";
  private Optional<Brokers> topology = Optional.empty();
  private TestCluster cluster;
  private Pace pace = Pace.LIGHT;

  /** For a test outside a campaign. {@code brokers} is called at the start. */
  public Queues(Callable<TestCluster> brokers, History history, SplittableRandom random) {
    super(history, 0);
    this.brokers = brokers;
    this.random = random;
  }

  /** Sends mostly small messages. A few exceed one Raft entry. */
  public static Queues usual(Run run, Brokers brokers) {
    Queues queues = new Queues(brokers::cluster, run.history(), run.random());
    run.watch(queues::requireNoError);
    queues.topology = Optional.of(brokers);
    return queues;
  }

  /** Adds messages of 10 to 100 MB, singly and in transactions. */
  public static Queues largeMessages(Run run, Brokers brokers) {
    Queues queues =
        heavy(run, brokers, new Kind(LARGE_MESSAGES, 0, 0), new Kind(LARGE_MESSAGES, 1, 2));
    queues.urlOptions = "&jms.prefetchPolicy.all=1"; // the default would not fit into any heap
    return queues;
  }

  /** Adds transactions of 2,000 to 20,000 sends, and acknowledges as many at once. */
  public static Queues largeTransactions(Run run, Brokers brokers) {
    Queues queues = heavy(run, brokers, new Kind("large-transactions", 2_000, 20_000));
    queues.transactionSize = 20_000;
    return queues;
  }

  private static Queues heavy(Run run, Brokers brokers, Kind... kinds) {
    brokers.settings().defaultJvm().jvmOptions("-Xmx3g");
    Queues queues = usual(run, brokers);
    queues.otherKinds = List.of(kinds);
    return queues;
  }

  @Override
  protected List<String> labels(String destination, long sequence) {
    return destination.endsWith(TOPIC) ? SUBSCRIPTIONS : List.of(destination);
  }

  @Override
  protected Item read(String source, Message message) throws JMSException {
    return Body.read(source, message.getBody(byte[].class));
  }

  @Override
  public void start() throws Exception {
    cluster = brokers.call();
    Stream.concat(Stream.of(ORDERS, BACKLOG), SUBSCRIPTIONS.stream())
        .forEach(queue -> history.declare(queue, Rule.ORDERED));
    receive(SUBSCRIPTIONS.get(1), 1);
    stopReceivers(); // the subscription stays
    receive(ORDERS, transactionSize);
    receive(SUBSCRIPTIONS.get(0), transactionSize);
    for (Kind kind : Stream.concat(SMALL.stream(), otherKinds.stream()).toList()) {
      SplittableRandom own = random.split();
      boolean heavy = Kind.isHeavy(kind.name());
      Traffic traffic =
          new Traffic(
              () -> own.nextInt(kind.least(), kind.most() + 1),
              // Only a little of a heavy load stays in the backlogs.
              sequence ->
                  heavy && own.nextInt(5) > 0
                      ? ORDERS
                      : DESTINATIONS.get(own.nextInt(DESTINATIONS.size())),
              () ->
                  kind.name().equals(LARGE_MESSAGES)
                      ? (int) Math.pow(10, own.nextDouble(7, 8))
                      : usualBytes(own),
              Long.MAX_VALUE);
      launch(senders, new Sender(kind.name(), url(), traffic, () -> pause(own, heavy ? 40 : 1)));
    }
  }

  private static int usualBytes(SplittableRandom random) {
    int draw = random.nextInt(2_000);
    return draw == 0 ? 1_200_000 : draw < 10 ? 100_000 : random.nextInt(1_000);
  }

  private String url() {
    return cluster.failoverUrl() + urlOptions;
  }

  private void receive(String queue, int size) throws JMSException, InterruptedException {
    String source = SUBSCRIPTIONS.contains(queue) ? "topic://" + TOPIC : queue;
    launch(receivers, new Receiver(queue, url(), source, size, Gate.OPEN));
  }

  @SuppressWarnings("WaitNotInLoop") // an early wake-up only shortens a random pause
  private synchronized boolean pause(SplittableRandom own, long factor)
      throws InterruptedException {
    if (pace != Pace.FULL) {
      wait(1 + factor * own.nextInt(pace == Pace.IDLE ? 1_500 : 250));
    }
    return true;
  }

  /** Also ends the current pauses. */
  @Override
  public synchronized void setPace(Pace next) {
    pace = next;
    notifyAll();
  }

  /** Looks at random times, so that the fault can meet any step of a heavy sender's commit. */
  @Override
  public void aim(SplittableRandom own) throws InterruptedException {
    List<Looping> heavy = senders.stream().filter(sender -> Kind.isHeavy(sender.name)).toList();
    long start = System.nanoTime();
    while (!heavy.isEmpty() && heavy.stream().noneMatch(sender -> sender.storing)) {
      requireNoError();
      Finding.STALLED.unless(
          System.nanoTime() - start < Run.LIMIT.toNanos(), "No heavy sender began a commit");
      Thread.sleep(own.nextInt(AIM_MILLIS));
    }
  }

  @Override
  public List<String> clients() {
    return super.clients().stream().filter(name -> !Kind.isHeavy(name)).toList();
  }

  /** Waits for one new commit of each heavy sender, which {@link #clients} leaves out. */
  @Override
  public void resume() throws InterruptedException {
    Map<String, Long> before =
        super.clients().stream()
            .filter(Kind::isHeavy)
            .collect(Collectors.toMap(name -> name, history::commits));
    for (Map.Entry<String, Long> client : before.entrySet()) {
      await(
          "a commit of " + client.getKey(),
          () -> history.commits(client.getKey()) > client.getValue());
    }
  }

  /** Returns how a restored store differs from what the clients had done, if it does. */
  public Optional<String> compare(MessageStore restored, Ledger.Moment moment)
      throws IOException, JMSException {
    List<Delivery.Violation> found =
        new RestoreOracle(history.operations(), history::queues)
            .violations(RestoreOracle.read(restored), moment);
    Delivery.report(history, found); // with their traces
    return found.stream().findFirst().map(first -> "with " + found.size() + " violations");
  }

  /** Connects a client to {@code node} alone. Its message is part of the history. */
  public Probe connectProbe(TestBroker node) throws JMSException, InterruptedException {
    return new Probe(node.url());
  }

  private static Traffic once(String destination) {
    return new Traffic(() -> 0, sequence -> destination, () -> 0, 1);
  }

  @Override
  public void finish() throws Exception {
    senders.forEach(sender -> sender.stopping = true);
    setPace(Pace.FULL);
    stopSenders();
    if (topology.isPresent()) {
      topology.get().verify(); // this comparison includes the backlogs
    }
    receive(BACKLOG, BACKLOG_TRANSACTION_SIZE);
    receive(SUBSCRIPTIONS.get(1), BACKLOG_TRANSACTION_SIZE);
    for (String destination : DESTINATIONS) {
      launch(senders, new Sender(LAST, url(), once(destination), Gate.OPEN));
    }
    for (Client receiver : receivers) {
      // A large backlog may take longer than one wait, as long as it shrinks.
      while (!receiver.isDone()) {
        long commits = history.commits(receiver.name);
        await(
            "the last message in " + receiver.name,
            () -> receiver.isDone() || history.commits(receiver.name) > commits + 10);
      }
    }
    stopReceivers();
    // Clients and brokers send the duplicates that they suppress there.
    history.report(Finding.DEAD_LETTERED, "at the end", drain(cluster, DEAD_LETTERS));
  }

  private void await(String what, BooleanSupplier condition) throws InterruptedException {
    cluster.await(
        what,
        () -> {
          requireNoError();
          return condition.getAsBoolean();
        });
  }

  @Override
  public void close() {
    senders.addAll(probes);
    super.close();
  }

  /**
   * Checks a restored store against a {@link History}. Clients learn no commit numbers, so the
   * times decide. An operation that was under way at the moment must have taken effect wholly or
   * not at all.
   */
  record RestoreOracle(List<Operation> operations, Function<Rule, Set<String>> rules) {

    /** Returns the messages of {@link Queues} in their stored order, and checks their bodies. */
    static List<Item> read(MessageStore store) throws IOException, JMSException {
      Map<String, List<StoredMessage>> stored = new LinkedHashMap<>();
      for (String queue : List.of(Queues.ORDERS, Queues.BACKLOG, Queues.DEAD_LETTERS)) {
        stored.put(queue, Stores.messages(store, Destination.queue(queue)));
      }
      for (String name : Queues.SUBSCRIPTIONS) {
        store
            .subscriptions()
            .find(Destination.topic(Queues.TOPIC), JmsSubscriptions.name(name, name))
            .ifPresent(subscription -> stored.put(name, Stores.messages(store, subscription)));
      }
      JmsMessages codec = new OfflineStore(store).newMessageCodec();
      List<Item> items = new ArrayList<>();
      for (Map.Entry<String, List<StoredMessage>> queue : stored.entrySet()) {
        for (StoredMessage each : queue.getValue()) {
          BytesMessage message = (BytesMessage) codec.toJms(each).orElseThrow();
          message.reset();
          items.add(Body.read(queue.getKey(), message.getBody(byte[].class)));
        }
      }
      return items;
    }

    /** Cuts the history off at the moment, and lets a last transaction consume {@code content}. */
    List<Violation> violations(List<Item> content, Moment moment) {
      List<Operation> cut = new ArrayList<>();
      Set<Item> sent = new HashSet<>();
      for (Operation each : operations) {
        if (each.isRolledBack() || each.began().toEpochMilli() > moment.committedMillis()) {
          continue;
        }
        if (each.isCommitted() && each.ended().toEpochMilli() < moment.untilMillis()) {
          cut.add(each);
          sent.addAll(each.sends());
        } else {
          // What was dispatched before it was stored can be missing without an acknowledgement.
          List<Item> stored = each.receives().stream().filter(sent::contains).toList();
          cut.add(operation(each.id(), each.sends(), stored, Event.UNKNOWN));
          each.receives().stream()
              .filter(item -> !sent.contains(item))
              .forEach(item ->
                  cut.add(operation("" + cut.size(), List.of(), List.of(item), Event.UNKNOWN)));
        }
      }
      Operation restored = operation("restored", List.of(), content, Event.COMMITTED);
      cut.add(restored);
      // The split receipts are not in the order of their consumption, so only the content has one.
      Predicate<Violation> ofOrder = each -> each.finding() == Finding.OUT_OF_ORDER;
      return Stream.concat(
              new Delivery(cut, rules).violations().stream().filter(ofOrder.negate()),
              new Delivery(List.of(restored), rules).violations().stream().filter(ofOrder))
          .toList();
    }

    private static Operation operation(
        String id, List<Item> sends, List<Item> receives, Event end) {
      return new Operation(id, id, sends, receives, end, Instant.EPOCH, Instant.EPOCH);
    }
  }
}
