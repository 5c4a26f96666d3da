package io.levee.faults.cluster.edit;

import io.levee.faults.cluster.BrokerInspector;
import io.levee.faults.cluster.ClusterCampaign;
import io.levee.faults.harness.Run;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.backup.OpenedSnapshot;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.system.ClusterBuilder;
import io.levee.system.ClusterFailure;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import jakarta.jms.Connection;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.activemq.ActiveMQConnectionFactory;

/** Kills the broker or the command during online edits of a queue that is in use. */
public final class OnlineEditCampaign implements ClusterCampaign {

  private static final String COMMAND_PROPERTY = "levee.faults.command";
  private static final String PARKED = "parked";
  private static final String SCRATCH = "scratch";
  private static final String DLQ = "ActiveMQ.DLQ";
  private static final List<String> QUEUES = List.of(EditLoad.QUEUE, PARKED, SCRATCH, DLQ);

  /** Enough for several batches in each edit. */
  private static final int BURST = 4_500;

  private static final List<String> DELETE =
      List.of("delete", "DIR", EditLoad.QUEUE, "--selector", EditLoad.DELETED);
  private static final List<String> PURGE = List.of("purge", "DIR", SCRATCH);
  private static final List<List<String>> EDITS =
      List.of(
          List.of("move", "DIR", EditLoad.QUEUE, "--to", PARKED, "--selector", EditLoad.MOVED),
          DELETE,
          List.of("move", "DIR", EditLoad.QUEUE, "--to", PARKED, "--selector", EditLoad.MOVED),
          List.of("dlq", "retry", "DIR", PARKED, "--all"),
          PURGE);

  private final boolean replicated;

  public OnlineEditCampaign(boolean replicated) {
    this.replicated = replicated;
  }

  @Override
  public String name() {
    return replicated ? "online-edit" : "online-edit-single";
  }

  @Override
  public int fullRounds() {
    return 30;
  }

  @Override
  public void checkPrerequisites() throws IOException {
    if (!Files.isRegularFile(Path.of(System.getProperty(COMMAND_PROPERTY, "")))) {
      throw new IOException("this campaign needs levee-cli.jar in -D" + COMMAND_PROPERTY);
    }
  }

  @Override
  public String run(Run run) throws Exception {
    ClusterBuilder builder =
        TestCluster.in(run.directory())
            .with(Setups.DUPLICATES_TO_DEAD_LETTERS)
            .with(Setups.STATISTICS)
            // Keeps most of a backlog out of memory.
            .with(broker -> Setups.defaultPolicy(broker).setMemoryLimit(8 << 20));
    SplittableRandom random = new SplittableRandom(run.seed());
    Map<String, Integer> outcomes = new TreeMap<>();
    try (TestCluster brokers = (replicated ? builder : builder.unreplicated()).build()) {
      brokers.launch();
      int sent;
      try (EditLoad load = new EditLoad(brokers.failoverUrl())) {
        load.burst(EditLoad.QUEUE, BURST);
        for (int round = 0, kills = 0; kills < run.rounds(); round++) {
          List<String> edit = EDITS.get(round % EDITS.size());
          load.burst(
              edit.equals(PURGE) ? SCRATCH : EditLoad.QUEUE,
              edit.equals(PURGE) ? 4 * BURST : BURST);
          String outcome = interrupt(brokers, edit, kills % 2 == 0, random, run);
          kills += outcome.startsWith("killed") ? 1 : 0;
          outcomes.merge(outcome, 1, Integer::sum);
          load.pauseAfterProgress(condition -> brokers.await("both clients", condition));
          run.out().println("  " + edit.get(0) + ", " + outcome + ": " + counts(brokers));
          load.resume();
        }
        load.stop();
        finish(brokers, load, run);
        sent = load.requireNoneLost();
      }
      return outcomes + "; none of " + sent + " confirmed messages was lost or doubled";
    }
  }

  private static String interrupt(
      TestCluster brokers, List<String> edit, boolean broker, SplittableRandom random, Run run)
      throws Exception {
    TestBroker active = brokers.awaitActive();
    long batches = loggedBatches(active);
    long scratch = counts(active).get(SCRATCH);
    try (ChildProcess command = start(edit, active, run)) {
      // A purge is logged only at its end.
      while (command.isAlive()
          && (edit.equals(PURGE)
              ? counts(active).get(SCRATCH) == scratch
              : loggedBatches(active) == batches)) {
        Thread.sleep(5);
      }
      Thread.sleep(random.nextInt(80));
      if (!command.isAlive()) {
        requireStatus(command, run, 0, 1);
        return "finished";
      }
      if (broker) {
        active.kill();
        active.launch();
        requireStatus(command, run, 0, 1); // 3 would say that nothing was changed
        return "killed broker";
      }
      command.kill();
      batches = loggedBatches(active);
    }
    Thread.sleep(1_000);
    if (loggedBatches(active) > batches + 1) {
      throw new ClusterFailure("The broker went on after the command had ended: " + active.log());
    }
    return "killed command";
  }

  private static ChildProcess start(List<String> edit, TestBroker broker, Run run)
      throws IOException {
    return Launcher.jdkTool("java")
        .arguments("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
        .arguments("-jar", System.getProperty(COMMAND_PROPERTY))
        .arguments(
            edit.stream().map(it -> it.equals("DIR") ? broker.directory().toString() : it).toList())
        .arguments("--online", "--yes")
        .outputTo(run.directory().resolve("command.log"))
        .start();
  }

  private static void requireStatus(ChildProcess command, Run run, Integer... allowed)
      throws InterruptedException {
    if (!command.endsWithin(TestCluster.TIMEOUT) || !List.of(allowed).contains(command.join())) {
      throw new ClusterFailure(
          "The command hangs or has failed. See " + run.directory().resolve("command.log"));
    }
  }

  private static long loggedBatches(TestBroker broker) throws IOException {
    try (Stream<String> lines = Files.lines(broker.log())) {
      return lines.filter(line -> line.contains("Edit by an operator")).count();
    }
  }

  /** Waits until the broker's counters equal the store's, and returns them. */
  private static Map<String, Long> counts(TestCluster brokers) throws Exception {
    long start = System.nanoTime();
    while (true) {
      TestBroker active = brokers.awaitActive();
      Map<String, Long> live = counts(active);
      Map<String, Long> stored = storedCounts(active);
      if (stored.get(DLQ) > 0) {
        throw new ClusterFailure("Healthy messages were dead-lettered: " + stored);
      }
      if (live.equals(stored)) {
        return live;
      }
      if (System.nanoTime() - start > TestCluster.TIMEOUT.toNanos()) {
        throw new ClusterFailure("The broker counts " + live + ", but its store has " + stored);
      }
    }
  }

  private static Map<String, Long> counts(TestBroker broker) throws Exception {
    Map<String, Long> counts = new TreeMap<>();
    try (Connection connection = new ActiveMQConnectionFactory(broker.url()).createConnection()) {
      connection.start();
      Session session = connection.createSession();
      TemporaryQueue replies = session.createTemporaryQueue();
      MessageConsumer consumer = session.createConsumer(replies);
      for (String queue : QUEUES) {
        session.createProducer(session.createQueue(queue)).close(); // creates the queue
        Message request = session.createMessage();
        request.setJMSReplyTo(replies);
        session
            .createProducer(session.createQueue("ActiveMQ.Statistics.Destination." + queue))
            .send(request);
        MapMessage reply = (MapMessage) consumer.receive(TestCluster.TIMEOUT.toMillis());
        counts.put(queue, reply.getLong("size"));
      }
    }
    return counts;
  }

  private static Map<String, Long> storedCounts(TestBroker broker) {
    OpenedSnapshot snapshot =
        OpenedSnapshot.paged(broker.directory().resolve("store"), false).orElseThrow();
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

  /** Completes the delete, restarts, and compares the counters with what can be consumed. */
  private static void finish(TestCluster brokers, EditLoad load, Run run) throws Exception {
    for (List<String> edit : List.of(DELETE, PURGE)) {
      try (ChildProcess command = start(edit, brokers.awaitActive(), run)) {
        requireStatus(command, run, 0);
      }
    }
    Map<String, Long> before = counts(brokers);
    brokers.kill();
    brokers.launch();
    Map<String, Long> after = counts(brokers);
    Map<String, Long> consumed = new TreeMap<>();
    for (String queue : QUEUES) {
      List<Message> messages = new BrokerInspector(brokers).drain(queue);
      consumed.put(queue, (long) messages.size());
      for (Message message : messages) {
        int number = message.getIntProperty("n");
        if (number % 3 == 0 || (queue.equals(PARKED) && number % 3 != 1)) {
          throw new ClusterFailure("Message " + number + " should not be in " + queue);
        }
        load.found(number);
      }
    }
    if (!before.equals(after) || !after.equals(consumed)) {
      throw new ClusterFailure(
          "The counters were %s before a restart and %s after it, and %s could be consumed"
              .formatted(before, after, consumed));
    }
  }
}
