package io.levee.activemq;

import static io.levee.Jms.started;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.BrokerSetups;
import io.levee.Jms;
import io.levee.engine.Engine;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two brokers in processes of their own on one directory, and clients that know both.
 *
 * <p>A lock on a local disk goes with its process. One on a network file system can go while its
 * process is paused; deleting the lock files comes to the same, for the next broker locks new ones.
 */
@Tag("slow")
final class MasterSlaveTest {

  private static final ActiveMQQueue QUEUE = new ActiveMQQueue("orders");
  private static final int SENDERS = 3;
  private static final int TAKEN_BEFORE = 50;

  @TempDir private Path directory;

  private final Queue<String> asked = new ConcurrentLinkedQueue<>();
  private final Queue<String> confirmed = new ConcurrentLinkedQueue<>();
  private final List<String> taken = new ArrayList<>();
  private final AtomicBoolean enough = new AtomicBoolean();

  private static Connection connect(String address) throws JMSException {
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(address);
    factory.setAlwaysSyncSend(true);
    factory.setSendAcksAsync(false);
    factory.setWatchTopicAdvisories(false);
    factory.getPrefetchPolicy().setAll(1);
    return started(factory.createConnection());
  }

  /** Starts one of the pair, which wants to be the master. */
  private TestBroker launch() throws IOException {
    return TestBroker.levee(Files.createTempDirectory(directory, "data"))
        .storeIn(directory.resolve("levee"))
        .with(broker -> broker.setBrokerName("pair"))
        .forked(BrokerSetups.LOG_TO_CONSOLE)
        .launch();
  }

  private static String address(TestBroker broker) {
    return broker.url() + "?wireFormat.maxInactivityDuration=0";
  }

  /** Gives up a silent broker soon. Only a client that reconnects can afford that. */
  private static String both(TestBroker one, TestBroker other) {
    String options =
        "?wireFormat.maxInactivityDuration=2000&wireFormat.maxInactivityDurationInitalDelay=2000";
    return "failover:("
        + String.join(",", address(one) + options, address(other) + options)
        + ")?randomize=false&initialReconnectDelay=50&maxReconnectDelay=500";
  }

  /** Sends until told that it is enough, or until {@code address} does not answer any more. */
  private Thread sender(String name, String address) {
    Thread sender =
        new Thread(() -> {
          try (Connection connection = connect(address)) {
            send(name, connection.createSession(false, Session.AUTO_ACKNOWLEDGE));
          } catch (JMSException expected) {
            // What was not confirmed may or may not be there.
          }
        });
    sender.start();
    return sender;
  }

  private void send(String name, Session session) throws JMSException {
    MessageProducer producer = session.createProducer(QUEUE);
    for (int number = 0; !enough.get(); number++) {
      String text = name + number;
      asked.add(text);
      producer.send(session.createTextMessage(text));
      confirmed.add(text);
    }
  }

  private List<Thread> startSenders(String address) {
    List<Thread> senders = new ArrayList<>();
    for (int number = 0; number < SENDERS; number++) {
      senders.add(sender("sender " + number + " message ", address));
    }
    return senders;
  }

  private void awaitConfirmed(int more) {
    int wanted = confirmed.size() + more;
    await().atMost(Duration.ofSeconds(90)).until(() -> confirmed.size() >= wanted);
  }

  private void take(String address, int wanted) throws JMSException {
    try (Connection connection = connect(address)) {
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      MessageConsumer consumer = session.createConsumer(QUEUE);
      taken.addAll(Jms.receive(consumer, wanted));
    }
  }

  private void loseTheLocks() throws IOException {
    Path adapter = directory.resolve("levee");
    for (String lock : List.of("lock", "store/levee.lock", "store/LOCK")) {
      Files.delete(adapter.resolve(lock));
    }
  }

  /** All that was confirmed, and nothing twice; then the store is looked through. */
  private void assertNothingIsLostOrDoubled(TestBroker master) throws Exception {
    try (Connection connection = connect(address(master))) {
      Session session = connection.createSession();
      int certain = confirmed.size() - taken.size();
      taken.addAll(QueueDrain.upToMarker(session, QUEUE, session.createConsumer(QUEUE), certain));
    }
    assertThat(taken)
        .doesNotHaveDuplicates()
        .containsAll(confirmed)
        .isSubsetOf(asked)
        .hasSizeGreaterThan(TAKEN_BEFORE);
    master.stop();
    Path store = directory.resolve("levee/store");
    EngineOptions options = EngineOptions.defaults().withDiskReserve(0, 0);
    try (Engine engine = LevelDbEngine.openExisting(store, options).engine()) {
      assertThat(StoreCheck.faults(engine)).isEmpty();
    }
  }

  private void end(List<Thread> senders) throws InterruptedException {
    enough.set(true);
    for (Thread sender : senders) {
      sender.join();
    }
  }

  @Test
  void theSlaveTakesOverWhenTheMasterIsKilled() throws Exception {
    try (TestBroker master = launch()) {
      master.awaitStarted();
      try (TestBroker slave = launch()) {
        slave.process().awaitLineWith("is now in slave mode waiting a lock to be acquired");
        List<Thread> senders = startSenders(both(master, slave));
        awaitConfirmed(200);
        take(address(master), TAKEN_BEFORE);
        master.kill();
        slave.awaitStarted();
        awaitConfirmed(200);
        end(senders);
        assertNothingIsLostOrDoubled(slave);
      }
    }
  }

  @Test
  void aMasterThatWasPausedStopsAndHasWrittenNothingIntoTheStoreOfTheNext() throws Exception {
    try (TestBroker master = launch()) {
      master.awaitStarted();
      try (TestBroker slave = launch()) {
        slave.process().awaitLineWith("is now in slave mode waiting a lock to be acquired");
        List<Thread> senders = startSenders(both(master, slave));
        // One that knows only the first: it is in the middle of a send when that wakes up.
        senders.add(sender("faithful ", address(master)));
        awaitConfirmed(200);
        take(address(master), TAKEN_BEFORE);
        master.pause();
        loseTheLocks();
        slave.awaitStarted();
        awaitConfirmed(200);
        List<String> before = epochs();
        master.resume();
        master
            .process()
            .awaitLineWith("no longer able to keep the exclusive lock so giving up being a master");
        master.process().exitCode();
        awaitConfirmed(200);
        assertThat(epochs()).isEqualTo(before).hasSize(1);
        end(senders);
        assertNothingIsLostOrDoubled(slave);
      }
    }
  }

  private List<String> epochs() throws IOException {
    return DurableFiles.list(directory.resolve("levee/store")).stream()
        .map(file -> file.getFileName().toString())
        .filter(name -> name.startsWith("levee.epoch."))
        .toList();
  }
}
