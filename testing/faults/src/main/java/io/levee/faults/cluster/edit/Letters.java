package io.levee.faults.cluster.edit;

import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.Brokers.Shape;
import io.levee.faults.cluster.load.QueueClients;
import io.levee.faults.harness.Option;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Body;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.Item;
import io.levee.leveldb.edit.Edit;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import io.levee.testkit.process.ChildProcess;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.activemq.ActiveMQSession;
import org.apache.activemq.command.ActiveMQMessage;

/**
 * Fan-out to consumers that fail, with messages that expire. A copy is known by its body and its
 * target, never by its ID. A consumer commits a receipt with its acknowledgements, which tells the
 * outcome of a commit whose reply was lost.
 */
public final class Letters extends QueueClients {
  public static final Option TOPOLOGY =
      Option.choice(
          "--topology",
          "with all, series of 50 rounds take them in turn",
          "all",
          Shape.SINGLE,
          Shape.CLUSTER);

  static final String PARKED = "parked";
  static final String BILLING = "Consumer.billing.VirtualTopic.orders";
  static final String SHIPPING = "Consumer.shipping.VirtualTopic.orders";

  /** It has no consumer until the end, like the subscription {@link #OFFLINE}. */
  static final String IDLE = "Consumer.idle.VirtualTopic.orders";

  /** A parked message that expires would have the parking queue as its origin. */
  static final String LASTING = "JMSExpiration = 0";

  private static final String TAKEN = "parked-from-consumer";
  private static final String OFFLINE = "offline";
  private static final String NEWS = "topic://news";
  private static final String RECEIPTS = "receipts";
  private static final List<String> DESTINATIONS =
      List.of("topic://VirtualTopic.orders", "left,right", NEWS);
  private static final List<String> SUBSCRIPTIONS = List.of("first", "second", OFFLINE);
  private static final List<List<String>> TARGETS =
      List.of(List.of(BILLING, SHIPPING, IDLE), List.of("left", "right"), SUBSCRIPTIONS);

  /** A copy's stay in its target. A move or retry begins a new one, whose delivery is a first. */
  private record Stay(Item copy, long since, long brokerSequence) {}

  /** What a receipt proves, if it arrives. */
  private record Receipt(String fate, int copies) {}

  private final Run run;
  private final Brokers brokers;
  private final Map<Item, Integer> attempts = new ConcurrentHashMap<>();
  private final AtomicLong receiptNumbers = new AtomicLong();
  private final Map<Item, Receipt> receipts = new ConcurrentHashMap<>();
  private final Set<String> seen = ConcurrentHashMap.newKeySet();
  private final Set<Item> held = ConcurrentHashMap.newKeySet();
  private final Set<Item> unmarked = ConcurrentHashMap.newKeySet();

  /** The number of kills before each stay's latest delivery. */
  private final Map<Stay, Integer> delivered = new ConcurrentHashMap<>();

  final AtomicInteger kills = new AtomicInteger();

  /** Its consumers fall behind, so that the command still finds messages when it has started. */
  volatile String slowQueue = "";

  private volatile Pace pace = Pace.LIGHT;
  private volatile boolean ending;
  private volatile String fate = "consumed";

  public static Brokers brokers(Run run) {
    Shape shape = run.variant(TOPOLOGY, List.of(Shape.SINGLE, Shape.CLUSTER));
    return new Brokers(run, shape, run.directory());
  }

  public Letters(Run run, Brokers brokers) {
    super(run.history(), 0);
    this.run = run;
    this.brokers = brokers;
    brokers
        .settings()
        .jvmOptions("-Djava.rmi.server.hostname=127.0.0.1")
        .with(broker -> {
          broker.setUseJmx(true);
          Setups.defaultPolicy(broker).setSendDuplicateFromStoreToDLQ(false); // the default
          // No broker lives for the default of 30 s.
          Setups.defaultPolicy(broker).setExpireMessagesPeriod(1_000);
        });
  }

  @Override
  protected List<String> labels(String destination, long sequence) {
    return TARGETS.get(DESTINATIONS.indexOf(destination));
  }

  /** From expiry on arrival to expiry in a backlog. A sender's first messages last. */
  @Override
  protected long timeToLive(long sequence) {
    return sequence % 5 == 4 ? 1L << (sequence % 13) : 0;
  }

  /** Some messages fail in all targets, and some in one. Most succeed after a retry. */
  private boolean fails(Item copy) {
    long number = copy.sequence();
    boolean bad = number % 23 == 0 || (number + copy.queue().hashCode()) % 29 == 0;
    return number % 101 == 100 || (bad && attempts.merge(copy, 1, Integer::sum) <= 1 + number % 4);
  }

  @Override
  protected Event process(String client, String transaction, Session session, List<Item> items)
      throws JMSException, InterruptedException {
    Item receipt = new Item(RECEIPTS, client, receiptNumbers.incrementAndGet());
    receipts.put(receipt, new Receipt(fate, items.size()));
    history.write(client, transaction, Event.SEND, List.of(receipt));
    BytesMessage message = session.createBytesMessage();
    message.writeBytes(Body.of(receipt, 0));
    try (MessageProducer producer = session.createProducer(session.createQueue(RECEIPTS))) {
      producer.send(message);
    } catch (jakarta.jms.IllegalStateException e) {
      if (!((ActiveMQSession) session).getTransactionContext().isRollbackOnly()) {
        throw e;
      }
      session.rollback(); // a failover has interrupted the transaction
      return Event.ROLLED_BACK;
    }
    boolean slow = items.get(0).queue().equals(slowQueue);
    held.addAll(slow ? items : List.of());
    Thread.sleep(slow ? 500 : 10); // so that a kill or a move finds delivered messages
    if (!ending && items.stream().anyMatch(this::fails)) {
      session.rollback();
      return Event.ROLLED_BACK;
    }
    return commit(session);
  }

  @Override
  protected Item read(String source, Message received) throws JMSException {
    ActiveMQMessage message = (ActiveMQMessage) received;
    String origin =
        message.getOriginalDestination() == null
            ? ""
            : message.getOriginalDestination().getPhysicalName();
    boolean setAside = source.equals(DEAD_LETTERS) || source.equals(PARKED);
    Item copy = Body.read(setAside ? origin : source, received.getBody(byte[].class));
    Integer before =
        delivered.put(
            new Stay(
                setAside ? new Item(source, copy.toString(), 0) : copy,
                message.getBrokerInTime(),
                message.getMessageId().getBrokerSequenceId()),
            kills.get());
    if (before != null && !message.getJMSRedelivered()) {
      unmarked.add(copy);
    } else if (before != null && before < kills.get()) {
      saw("redelivered-after-kill", copy);
    } else if (before == null) {
      String cause = message.getStringProperty(ActiveMQMessage.DLQ_DELIVERY_FAILURE_CAUSE_PROPERTY);
      if (source.equals(PARKED) || origin.equals(PARKED)) {
        saw(held.remove(copy) ? TAKEN : "parked", copy);
      } else if (cause != null) {
        saw(cause.contains("Expired") ? "expired" : "given-up", copy);
      }
      if (!setAside && (cause != null || origin.equals(PARKED))) {
        saw("retried", copy);
      }
    }
    return copy;
  }

  private void saw(String event, Item copy) {
    String kind = SUBSCRIPTIONS.contains(copy.queue()) ? "subscriptions" : "queues";
    seen.add(event + " in " + kind);
    run.tally().add("in " + kind, event, 1);
  }

  private String url() throws IOException {
    return brokers.url()
        + "&jms.redeliveryPolicy.initialRedeliveryDelay=0&jms.redeliveryPolicy.redeliveryDelay=0"
        + "&jms.redeliveryPolicy.maximumRedeliveries="
        + (ending ? -1 : 1)
        + (ending ? "" : "&jms.prefetchPolicy.all=20");
  }

  private void receive(Stream<String> targets) throws Exception {
    for (String target : targets.toList()) {
      String source = SUBSCRIPTIONS.contains(target) ? NEWS : target;
      startReceiver(target, url(), source, ending ? 500 : 2);
    }
  }

  private static Stream<String> targets() {
    return TARGETS.stream().flatMap(List::stream);
  }

  @Override
  public void start() throws Exception {
    run.watch(this::requireNoError);
    receive(Stream.of(IDLE, OFFLINE, PARKED, DEAD_LETTERS)); // creates them
    stopReceivers();
    receive(targets().filter(target -> !target.equals(IDLE) && !target.equals(OFFLINE)));
    startReceiver("competitor", url(), BILLING, 1);
    for (int transactionSize : List.of(0, 0, 3)) {
      Gate slowly =
          () -> {
            for (int i = 0; i < 30 && pace != Pace.FULL; i++) {
              Thread.sleep(5);
            }
            return true;
          };
      startSender(url(), DESTINATIONS, transactionSize, slowly);
    }
  }

  @Override
  public void setPace(Pace chosen) {
    pace = chosen;
  }

  /** Gives each target more than its consumers have prefetched. */
  void addBacklog(int size) throws Exception {
    burst(url(), DESTINATIONS, 500 * size);
  }

  /** Runs the command, which must succeed, and returns its output. */
  String levee(TestBroker broker, List<String> words, String... more) throws Exception {
    try (ChildProcess command = Edits.levee(run, broker, words, more)) {
      Finding.STALLED.unless(command.endsWithin(Run.LIMIT), words + " hangs. See command.log.");
      String output = Files.readString(run.directory().resolve("command.log"));
      String report = "%s ended with status %d: %s".formatted(words, command.join(), output);
      history.note(report);
      // A consumer may be quicker than the command.
      List<String> left = output.lines().filter(line -> line.startsWith("Left ")).toList();
      boolean overtaken =
          words.contains(slowQueue)
              && !output.contains("levee move:")
              && left.size() == 1
              && left.get(0).contains(Edit.GONE);
      Finding.FAILED.unless(command.join() == 0 || overtaken, report);
      return output;
    }
  }

  @Override
  public boolean finishesAfterFailure() {
    return true;
  }

  /** Consumes each copy where it is, but a topic's dead letters only after their retry. */
  @Override
  public void finish() throws Exception {
    brokers.recover();
    stopSenders();
    stopReceivers();
    levee(brokers.active(), List.of("check", "DIR"));
    ending = true;
    slowQueue = "";
    fate = "pending";
    // A subscription may not see a message that expired at its commit until the next start.
    brokers.active().terminate();
    brokers.recover();
    receive(targets());
    endReceivers(url(), DESTINATIONS);
    fate = DEAD_LETTERS;
    // Only a retry shows for which subscription a dead letter stands.
    List<String> retry = List.of("dlq", "retry", "DIR", "--selector", SEQUENCE + " % 3 = 2");
    levee(brokers.active(), retry, "--online", "--yes");
    receive(SUBSCRIPTIONS.stream());
    endReceivers(url(), List.of(NEWS));
    for (String queue : List.of(DEAD_LETTERS, PARKED, RECEIPTS)) {
      List<Item> items = drain(brokers.cluster(), queue);
      history.consumed(queue, items);
      for (Item item : items) {
        Receipt found = receipts.getOrDefault(item, new Receipt(queue, 1));
        run.tally().add("copies at the end", found.fate(), found.copies());
      }
    }
    history.report(Finding.UNMARKED, "delivered again without JMSRedelivered", unmarked);
    List<String> expected = new ArrayList<>();
    for (String event : List.of("given-up", "expired", "redelivered-after-kill")) {
      expected.addAll(List.of(event + " in queues", event + " in subscriptions"));
    }
    if (run.faults().contains(LetterFault.PARK_DISPATCHED)) {
      expected.add(TAKEN + " in queues");
    }
    expected.removeAll(seen);
    history.report(Finding.FAILED, "events that never happened", expected);
  }
}
