package io.levee.cli.broker;

import static io.levee.cli.Levee.forkBroker;
import static io.levee.cli.Levee.url;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.testkit.ForkedJvm;
import jakarta.jms.Connection;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker, and the commands that work with it and with its store. */
@Tag("slow")
final class BrokerTest {

  private static final int STATUS_OF_SIGTERM = 143;

  @TempDir private Path directory;
  private StoreBroker inProcess;

  /** A broker in this JVM, for tests that neither signal it nor need its process id. */
  private StoreBroker startInProcess() throws Exception {
    StoreBroker broker = new StoreBroker(StoreLimitTest.settings(directory, 0), null);
    inProcess = broker;
    broker.start();
    return broker;
  }

  @AfterEach
  void stopInProcess() throws Exception {
    if (inProcess != null) {
      inProcess.stop();
      inProcess = null;
    }
  }

  private static void terminate(ForkedJvm broker) {
    ProcessHandle.of(broker.pid()).orElseThrow().destroy();
    assertThat(broker.exitCode()).isEqualTo(STATUS_OF_SIGTERM);
  }

  private static void assertDone(Levee.Result result, String said) {
    assertThat(result.err()).isEmpty();
    assertThat(result.lastLine()).startsWith(said);
    assertThat(result.status()).isEqualTo(Exit.DONE);
  }

  private static Levee.Result receive(String url, String ack, int count) {
    return Levee.run(
        "receive", "--yes", "--url", url, "--queue", "q", "--ack", ack, "--count", count, "--idle",
        60);
  }

  private JsonNode stats() throws IOException {
    return Levee.run("stats", directory, "--json").assertDone().json();
  }

  @Test
  void receiveRemovesNothingWithoutConsent() throws Exception {
    String url = startInProcess().address();
    assertDone(Levee.run("send", "--url", url, "--queue", "q", "--count", 3), "sent 3 ");
    Object[] two = {"receive", "--url", url, "--queue", "q", "--count", 2, "--idle", 60};

    Levee.Result unasked = Levee.run(two);
    Levee.Result cancelled = Levee.answering(() -> "no", two);

    assertThat(unasked.status()).isEqualTo(Exit.USAGE);
    assertThat(unasked.err()).singleElement().asString().contains("--yes", "levee browse");
    assertThat(cancelled.status()).isEqualTo(Exit.FAILED);
    assertThat(cancelled.err().get(0)).contains("up to 2 messages from queue://q");
    assertThat(Levee.answering(() -> "yes", two).lastLine()).startsWith("received 2 ");
    assertDone(receive(url, "auto", 1), "received 1 ");
  }

  @Test
  void whatIsSentIsReceivedOnceHoweverItIsAcknowledged() throws Exception {
    String url = startInProcess().address();
    for (String ack : List.of("auto", "individual", "client", "transacted")) {
      assertDone(
          Levee.run("send", "--url", url, "--queue", "q", "--count", 120, "--producers", 3),
          "sent 120 in ");
      assertDone(receive(url, ack, 50), "received 50 in ");
      assertDone(receive(url, ack, 70), "received 70 in ");
    }
    stopInProcess();

    assertThat(stats().get("messageCount").asLong()).isZero();
    assertThat(Levee.run("check", directory).lastLine()).startsWith("no faults in ");
  }

  @Test
  void fewerMessagesThanWantedAreABadResult() throws Exception {
    String url = startInProcess().address();
    assertDone(Levee.run("send", "--url", url, "--queue", "q", "--count", 3), "sent 3 in ");
    Levee.Result result =
        Levee.run("receive", "--yes", "--url", url, "--queue", "q", "--count", 4, "--idle", 5);
    assertThat(result.lastLine()).startsWith("received 3 in ");
    assertThat(result.status()).isEqualTo(Exit.BAD);
  }

  @Test
  void anArchiveHindersNoTool(@TempDir Path other) throws IOException {
    Path archive = other.resolve("archive");
    try (ForkedJvm broker = forkBroker(directory, "--archive", archive.toString())) {
      assertDone(Levee.run("send", "--url", url(broker), "--queue", "q", "--count", 3), "sent 3");
      terminate(broker);
    }

    Files.move(archive, directory.resolve("data-archive"));
    assertThat(stats().get("messageCount").asLong()).isEqualTo(3);
    Levee.run("check", directory).assertDone();
    Levee.run("backup", directory, other.resolve("b")).assertDone();
    Levee.run("repair", directory, "--to", other.resolve("r")).assertDone();
  }

  @Test
  void aStoppedStoreShowsWhatWaitsInIt() throws IOException {
    try (ForkedJvm broker = forkBroker(directory)) {
      String url = url(broker);
      Levee.run(
          "receive", "--yes", "--url", url, "--topic", "t", "--subscription", "s", "--idle", 1);
      Levee.run("send", "--url", url, "--topic", "t", "--count", 5);
      Levee.run("send", "--url", url, "--queue", "q", "--count", 20, "--transacted", 7);
      terminate(broker);
    }
    JsonNode stats = stats();
    assertThat(stats.get("messageCount").asLong()).isEqualTo(25);
    assertThat(stats.get("messageBytes").asLong()).isGreaterThan(25 * 1024);
    assertThat(stats.at("/destinations/0/name").asText()).isEqualTo("q");
    assertThat(stats.at("/destinations/0/messageCount").asLong()).isEqualTo(20);
    assertThat(stats.at("/destinations/1/subscriptions/0/name").asText()).isEqualTo("levee:s");
    assertThat(stats.at("/destinations/1/subscriptions/0/pendingCount").asLong()).isEqualTo(5);
    assertThat(stats.at("/holders").findValuesAsText("name"))
        .contains("queue://q", "topic://t", "topic://t levee:s");
    assertThat(Levee.run("stats", directory).text())
        .containsPattern("Queue +Messages +Bytes +Enqueued\nq +20 +[\\d,]+ +20\n")
        .containsPattern("\nlevee:s +t +5 +[\\d,]+\n")
        .contains("native library");
  }

  @Test
  void aStoreThatABrokerHasOpenIsInspectedButNotChanged() throws IOException {
    try (ForkedJvm broker = forkBroker(directory)) {
      url(broker);
      for (String command : List.of("stats", "check", "xa list")) {
        String[] words = (command + " " + directory).split(" ");
        Levee.Result result = Levee.run((Object[]) words).assertDone();
        assertThat(result.err())
            .anyMatch(line -> line.startsWith("Showing a snapshot of the running store in "));
      }
      Levee.Result purge = Levee.run("purge", directory, "q", "--yes");
      assertThat(purge.err())
          .singleElement()
          .asString()
          .isEqualTo(
              "levee purge: %s is open in another process, process %d; stop it first. Or pass"
                  + " --online, to make the change through that process.",
              directory.resolve("store"), broker.pid());
      assertThat(purge.status()).isEqualTo(Exit.FAILED);
    }
  }

  @Test
  void aSecondBrokerTakesOverWhenTheFirstIsKilled() throws IOException {
    try (ForkedJvm master = forkBroker(directory)) {
      String url = url(master);
      try (ForkedJvm slave = forkBroker(directory)) {
        slave.awaitLine("levee broker on standby: " + directory + " is locked by another broker");
        // Longer than the slave takes from one try to the next.
        assertDone(
            Levee.run("receive", "--yes", "--url", url, "--queue", "q", "--idle", 3),
            "received 0 in ");
        assertDone(Levee.run("send", "--url", url, "--queue", "q", "--count", 10), "sent 10 in ");
        master.kill();
        assertDone(receive(url(slave), "transacted", 10), "received 10 in ");
        terminate(slave);
      }
    }
  }

  @Test
  void aSlaveThatIsTerminatedWhileItWaitsHasNothingToComplainAbout() throws Exception {
    startInProcess();
    try (ForkedJvm slave = forkBroker(directory)) {
      String reason = "levee broker on standby: " + directory + " is locked by another broker";
      slave.awaitLine(reason);
      terminate(slave);
      assertThat(slave.readAll()).containsExactly(reason);
    }
  }

  @Test
  void aQueuesNameCannotSplitALogLine() throws Exception {
    try (MessageStore store =
        LevelDbMessageStore.open(directory.resolve("store"), StoreOptions.DEFAULT)) {
      store.declare(Destination.queue("a\nforged")); // the broker warns of a foreign queue
    }
    try (ForkedJvm broker = forkBroker(directory)) {
      assertThat(broker.awaitLineWith("The broker ignores this destination"))
          .contains("queue://a\\u000aforged");
    }
  }

  @Test
  void withJsonEachEventIsOneLine() throws Exception {
    startInProcess();
    try (ForkedJvm standby = forkBroker(directory, "--json")) {
      JsonNode waiting = new ObjectMapper().readTree("{" + standby.awaitLine("{"));
      assertThat(waiting.get("event").asText()).isEqualTo("standby");
      stopInProcess();
      JsonNode ready = new ObjectMapper().readTree("{" + standby.awaitLine("{"));
      assertThat(ready.get("event").asText()).isEqualTo("ready");
      assertThat(ready.get("address").asText()).startsWith("tcp://");
      assertThat(ready.get("directory").asText()).isEqualTo(directory.toString());
    }
  }

  @Test
  void aBrokerThatShallNotWaitFailsWhereAnotherOneIs() throws Exception {
    startInProcess();
    try (ForkedJvm second = forkBroker(directory, "--no-wait")) {
      assertThat(second.readAll())
          .containsExactly(
              "levee broker: "
                  + directory
                  + " is locked by another broker. Stop that broker, or omit --no-wait.");
      assertThat(second.exitCode()).isEqualTo(Exit.FAILED);
    }
  }

  @Test
  void createIfMissingDecidesWhetherAStoreIsCreated() throws IOException {
    try (ForkedJvm refused = forkBroker(directory, "--create-if-missing", "false")) {
      assertThat(refused.exitCode()).isNotZero();
    }
    assertThat(directory).isEmptyDirectory();

    try (ForkedJvm broker = forkBroker(directory, "--create-if-missing", "true")) {
      assertDone(Levee.run("send", "--url", url(broker), "--queue", "q", "--count", 1), "sent 1");
    }
  }

  @Test
  void aDelayedMessageIsNotDeliveredEarly() throws Exception {
    try (Connection connection =
        new ActiveMQConnectionFactory(startInProcess().address()).createConnection()) {
      connection.start();
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      Queue queue = session.createQueue("q");
      Message delayed = session.createTextMessage("delayed");
      delayed.setLongProperty("AMQ_SCHEDULED_DELAY", 3_600_000);
      session.createProducer(queue).send(delayed);
      session.createProducer(queue).send(session.createTextMessage("plain"));

      assertThat(((TextMessage) session.createConsumer(queue).receive(60_000)).getText())
          .isEqualTo("plain");
    }
  }
}
