package io.levee.faults.cluster.edit;

import io.levee.faults.check.Progress;
import io.levee.faults.cluster.BrokerInspector;
import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.load.QueueClients;
import io.levee.faults.harness.Need;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Finding;
import io.levee.faults.history.Item;
import io.levee.faults.history.Rule;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.session.OpenedSnapshot;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.activemq.ActiveMQConnectionFactory;

/**
 * A long-lived producer and a slower consumer of a queue that an operator edits. The edits select
 * by a message's sequence, so the history knows which messages may vanish.
 */
public final class Edits extends QueueClients {
  static final String ORDERS = "orders";
  static final String PARKED = "parked";
  static final String SCRATCH = "scratch";

  private static final String DELETABLE = "deletable-orders";
  private static final List<String> QUEUES = List.of(ORDERS, PARKED, SCRATCH, DEAD_LETTERS);

  /** Enough for several batches in each edit. */
  private static final int BURST = 4_500;

  /** The words of {@code levee}. */
  enum Edit {
    MOVE("move", "DIR", ORDERS, "--to", PARKED, "--selector", SEQUENCE + " % 3 = 1"),
    DELETE("delete", "DIR", ORDERS, "--selector", SEQUENCE + " % 3 = 0"),
    RETRY("dlq", "retry", "DIR", PARKED, "--all"),
    PURGE("purge", "DIR", SCRATCH);

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> words;

    Edit(String... words) {
      this.words = List.of(words);
    }
  }

  private static final List<Edit> CYCLE =
      List.of(Edit.MOVE, Edit.DELETE, Edit.MOVE, Edit.RETRY, Edit.PURGE);

  private final Run run;
  private final Brokers brokers;
  private int edits;

  public Edits(Run run, Brokers brokers) {
    super(run.history(), 0);
    this.run = run;
    this.brokers = brokers;
    brokers
        .settings()
        .with(Setups.STATISTICS)
        // Keeps most of a backlog out of memory.
        .with(broker -> Setups.defaultPolicy(broker).setMemoryLimit(8 << 20));
  }

  @Override
  protected List<String> labels(String queue, long sequence) {
    return List.of(queue.equals(ORDERS) && sequence % 3 == 0 ? DELETABLE : queue);
  }

  @Override
  public void start() throws Exception {
    run.watch(this::requireNoError);
    history.declare(DELETABLE, Rule.AT_MOST_ONCE);
    history.declare(SCRATCH, Rule.AT_MOST_ONCE);
    Gate slowly =
        () -> {
          Thread.sleep(20);
          return true;
        };
    startSender(url(), List.of(ORDERS), 10, slowly);
    startReceiver(url(), ORDERS, slowly);
    burst(url(), List.of(ORDERS), BURST);
  }

  private String url() throws IOException {
    return brokers.url()
        + UNFILTERED
        + "&jms.redeliveryPolicy.initialRedeliveryDelay=0&jms.prefetchPolicy.all=20";
  }

  /** Adds a backlog for the next edit, and returns that edit. */
  Edit prepareNext() throws Exception {
    Edit edit = CYCLE.get(edits++ % CYCLE.size());
    burst(
        url(),
        List.of(edit == Edit.PURGE ? SCRATCH : ORDERS),
        edit == Edit.PURGE ? 4 * BURST : BURST);
    return edit;
  }

  ChildProcess launch(Edit edit, TestBroker broker) throws IOException {
    return levee(run, broker, edit.words, "--online", "--yes");
  }

  /** Starts the command, with the broker's directory for the word {@code DIR}. */
  static ChildProcess levee(Run run, TestBroker broker, List<String> words, String... more)
      throws IOException {
    return Launcher.jdkTool("java")
        .arguments("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
        .arguments("-jar", Need.commandJar().toString())
        .arguments(
            words.stream().map(word -> word.replace("DIR", broker.directory().toString())).toList())
        .arguments(more)
        .outputTo(run.directory().resolve("command.log"))
        .start();
  }

  static void requireStatus(ChildProcess command, Integer... allowed) throws InterruptedException {
    Finding.STALLED.unless(command.endsWithin(Run.LIMIT), "The command hangs. See command.log.");
    Finding.FAILED.unless(
        List.of(allowed).contains(command.join()),
        "The command ended with status " + command.join() + ". See command.log.");
  }

  @Override
  public void resume() throws Exception {
    Progress.EVENTUALLY.await(run);
    history.note("counters: " + whilePaused(this::agreedCounts));
  }

  /** Waits until the broker's counters equal the store's, and returns them. */
  private Map<String, Long> agreedCounts() throws Exception {
    long start = System.nanoTime();
    while (true) {
      TestBroker active = brokers.active();
      Map<String, Long> live = counts(active);
      Map<String, Long> stored = storedCounts(active);
      Finding.DEAD_LETTERED.unless(stored.get(DEAD_LETTERS) == 0, "The store has " + stored);
      if (live.equals(stored)) {
        return live;
      }
      Finding.INCONSISTENT.unless(
          System.nanoTime() - start < Run.LIMIT.toNanos(),
          "The broker counts " + live + ", but its store has " + stored);
    }
  }

  static Map<String, Long> counts(TestBroker broker) throws JMSException {
    Map<String, Long> counts = new TreeMap<>();
    try (Connection connection = new ActiveMQConnectionFactory(broker.url()).createConnection()) {
      connection.start();
      Session session = connection.createSession();
      for (String queue : QUEUES) {
        session.createProducer(session.createQueue(queue)).close(); // creates the queue
        counts.put(queue, BrokerInspector.statistics(session, queue, false).getLong("size"));
      }
    }
    return counts;
  }

  private static Map<String, Long> storedCounts(TestBroker broker) {
    OpenedSnapshot snapshot = OpenedSnapshot.paged(broker.directory().resolve("store"), false);
    Map<String, Long> counts = new TreeMap<>();
    try (MessageStore store =
        LevelDbMessageStore.openReadOnly(snapshot.engine(), StoreOptions.DEFAULT)) {
      for (String queue : QUEUES) {
        counts.put(
            queue,
            store.find(Destination.queue(queue)).map(DestinationInfo::messageCount).orElse(0L));
      }
    }
    return counts;
  }

  /** Completes the deletions, restarts, and compares the counters with what can be consumed. */
  @Override
  public void finish() throws Exception {
    stopSenders();
    stopReceivers();
    for (Edit edit : List.of(Edit.DELETE, Edit.PURGE)) {
      try (ChildProcess command = launch(edit, brokers.active())) {
        requireStatus(command, 0);
      }
    }
    Map<String, Long> before = agreedCounts();
    brokers.cluster().kill();
    brokers.recover();
    Map<String, Long> after = agreedCounts();
    Map<String, Long> consumed = new TreeMap<>();
    for (String queue : QUEUES) {
      List<Item> items = drain(brokers.cluster(), queue);
      history.consumed("drain", items);
      consumed.put(queue, (long) items.size());
      history.report(
          Finding.PHANTOM,
          "in " + queue + ", but deleted or never moved there",
          items.stream()
              .filter(item ->
                  !item.queue().equals(ORDERS)
                      || (queue.equals(PARKED) && item.sequence() % 3 != 1))
              .toList());
    }
    if (!before.equals(after) || !after.equals(consumed)) {
      history.report(
          Finding.INCONSISTENT,
          "The counters were %s before a restart and %s after it, and %s could be consumed"
              .formatted(before, after, consumed));
    }
  }
}
