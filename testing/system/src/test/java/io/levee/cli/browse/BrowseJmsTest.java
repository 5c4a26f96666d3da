package io.levee.cli.browse;

import static io.levee.BrokerSetups.logPolicy;
import static io.levee.BrokerSetups.logTopics;
import static io.levee.Jms.delayed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.BrokerSetups;
import io.levee.cli.FileTree;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.system.TestBroker;
import io.levee.system.TestBroker.Store;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.activemq.broker.BrokerService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code levee browse} on a store that a broker wrote. No test here may change a file. */
@Tag("slow")
final class BrowseJmsTest {

  private static final String TEXT = "gr\u00fc\u00df \uD83D\uDE00 \0\u001b[31m\nend\u009b";
  private static final String LARGE = "0123456789".repeat(150_000);
  private static final int BULK = 600;

  @TempDir private static Path directory;
  private static Map<Path, String> files;

  /** Fails the command if it is ever deserialized. */
  private static final class Tripwire implements Serializable {
    private static final long serialVersionUID = 1L;

    private void readObject(ObjectInputStream in) {
      throw new AssertionError("deserialized");
    }
  }

  @BeforeAll
  static void fill() throws Exception {
    try (TestBroker broker =
        BrokerSetups.forCommands(Store.LEVEE, directory).with(BrowseJmsTest::configure).start()) {
      sendEachType(broker.connect("jms.useCompression=true").createSession(), "packed");
      Session session = broker.connect("jms.clientID=app").createSession();
      sendEachType(session, "plain");
      publish(session);
      session
          .createProducer(session.createQueue("plain"))
          .send(delayed(session, "later", 86_400_000));
      sendLargeTransaction(broker.connect("").createSession(Session.SESSION_TRANSACTED));
    }
    files = FileTree.state(directory);
  }

  @AfterAll
  static void nothingWasWritten() throws IOException {
    assertThat(FileTree.state(directory)).isEqualTo(files);
  }

  private static void configure(BrokerService broker) {
    logTopics(broker, logPolicy("logged"));
    broker.setSchedulerSupport(true);
  }

  private static void sendEachType(Session session, String queue) throws JMSException {
    Message text = session.createTextMessage(TEXT);
    text.setJMSCorrelationID("order-7");
    text.setJMSReplyTo(session.createQueue("replies"));
    text.setStringProperty("note", "a\u001bb");
    text.setIntProperty("amount", 7);
    BytesMessage bytes = session.createBytesMessage();
    bytes.writeBytes(new byte[] {0, 1, -1});
    MapMessage map = session.createMapMessage();
    map.setString("name", TEXT);
    map.setBytes("raw", new byte[] {10, 11});
    map.setLong("count", 3);
    StreamMessage stream = session.createStreamMessage();
    stream.writeString(TEXT);
    stream.writeBoolean(true);
    stream.writeObject(null);
    MessageProducer producer = session.createProducer(session.createQueue(queue));
    for (Message each : List.of(text, bytes, map, stream)) {
      producer.send(each);
    }
    producer.send(session.createObjectMessage(new Tripwire()));
    producer.send(session.createMessage());
    producer.send(session.createTextMessage(LARGE));
  }

  private static void publish(Session session) throws JMSException {
    session.createDurableSubscriber(session.createTopic("news"), "idle").close();
    MessageConsumer busy = session.createDurableSubscriber(session.createTopic("news"), "busy");
    for (String text : List.of("one", "two")) {
      session.createProducer(session.createTopic("news")).send(session.createTextMessage(text));
      session.createProducer(session.createTopic("logged")).send(session.createTextMessage(text));
    }
    assertThat(busy.receive(60_000)).isNotNull();
    busy.close();
  }

  /** The broker stores most of these with their headers in the body. */
  private static void sendLargeTransaction(Session session) throws JMSException {
    MessageProducer producer = session.createProducer(session.createQueue("bulk"));
    for (int number = 0; number < BULK; number++) {
      Message message = session.createTextMessage(number + " " + "x".repeat(5_000));
      message.setIntProperty("number", number);
      producer.send(message);
    }
    session.commit();
  }

  private static Levee.Result browse(Object... arguments) {
    return Levee.run(Stream.concat(Stream.of("browse", directory), Stream.of(arguments)).toArray());
  }

  private static JsonNode json(Object... arguments) throws IOException {
    Levee.Result result =
        browse(Stream.concat(Stream.of(arguments), Stream.of("--json")).toArray());
    assertThat(result.status()).as("%s", result.err()).isEqualTo(Exit.DONE);
    return new ObjectMapper().readTree(result.text());
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "packed"})
  void showsEveryMessageType(String queue) throws IOException {
    JsonNode messages = json(queue).get("messages");

    assertThat(messages.findValuesAsText("type"))
        .containsExactly("text", "bytes", "map", "stream", "object", "message", "text");
    assertThat(messages.at("/0/body/value").asText()).isEqualTo(TEXT);
    assertThat(messages.at("/0/headers/JMSCorrelationID").asText()).isEqualTo("order-7");
    assertThat(messages.at("/0/headers/JMSReplyTo").asText()).isEqualTo("queue://replies");
    assertThat(messages.at("/0/headers/compressed").asBoolean()).isEqualTo(queue.equals("packed"));
    assertThat(messages.at("/0/properties/amount").intValue()).isEqualTo(7);
    assertThat(messages.at("/1/body/value").asText()).isEqualTo("0001ff");
    assertThat(messages.at("/2/body/value/name").asText()).isEqualTo(TEXT);
    assertThat(messages.at("/2/body/value/raw").asText()).isEqualTo("0a0b");
    assertThat(messages.at("/3/body/value/0").asText()).isEqualTo(TEXT);
    assertThat(messages.at("/3/body/value/2").isNull()).isTrue();
    assertThat(messages.at("/4/body/value").asText()).startsWith("aced0005");
    assertThat(messages.get(5).has("body")).isFalse();
    assertThat(messages.at("/6/body/value").asText()).isEqualTo(LARGE.substring(0, 2048));
    assertThat(messages.at("/6/body/truncated").asBoolean()).isTrue();
  }

  @Test
  void escapesControlCharacters() {
    assertThat(browse("plain").out())
        .contains("  property note: a\\u001bb")
        .noneMatch(line -> line.chars().anyMatch(Character::isISOControl));
    assertThat(browse("plain", "--json").out())
        .noneMatch(line -> line.chars().anyMatch(Character::isISOControl));
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "packed"})
  void savesAWholeBodyToANewFile(String queue, @TempDir Path elsewhere) throws IOException {
    Path file = elsewhere.resolve("body");

    assertThat(browse(queue, "--save-body", file).status()).as("several").isEqualTo(Exit.FAILED);
    assertThat(elsewhere).isEmptyDirectory();
    assertThat(browse(queue, "--id", "1/7", "--save-body", file).status()).isEqualTo(Exit.DONE);
    assertThat(browse(queue, "--id", "1/1", "--save-body", file).status()).isEqualTo(Exit.FAILED);
    assertThat(Files.readString(file, UTF_8)).isEqualTo(LARGE);
  }

  @Test
  void cutsMapsAndStreams() throws IOException {
    JsonNode messages = json("plain", "--id", "1/3", "--id", "1/4", "--max-body", "3");

    assertThat(messages.findValuesAsText("truncated")).containsExactly("true", "true");
    assertThat(messages.at("/messages/1/body/value").toString()).isEqualTo("[\"gr\u00fc\"]");
  }

  @Test
  void pagesThroughASelection() throws IOException {
    List<String> numbers = new ArrayList<>();
    JsonNode page = json("bulk", "--selector", "number % 100 = 99", "--limit", 4);
    numbers.addAll(page.findValuesAsText("number"));
    page = json("bulk", "--selector", "number % 100 = 99", "--after", page.get("next").asText());
    numbers.addAll(page.findValuesAsText("number"));

    assertThat(numbers).containsExactly("99", "199", "299", "399", "499", "599");
    assertThat(page.get("next").isNull()).isTrue();
    assertThat(page.at("/messages/0/body/value").asText()).startsWith("499 xxx");
  }

  @Test
  void findsAMessageByItsId() throws IOException {
    JsonNode wanted = json("bulk", "--selector", "number = 7").at("/messages/0");

    assertThat(json("bulk", "--id", wanted.get("id").asText()).get("messages"))
        .containsExactly(wanted);
    Levee.Result elsewhere = browse("plain", "--id", wanted.get("id").asText());
    assertThat(elsewhere.status()).isEqualTo(Exit.BAD);
    assertThat(elsewhere.err()).singleElement().asString().startsWith("No message ID:");
  }

  @Test
  void showsTopicsSubscriptionsLogTopicsAndJobs() throws IOException {
    assertThat(json("news").findValuesAsText("value")).containsExactly("one", "two");
    assertThat(json("news", "--subscription", "app:busy").findValuesAsText("value"))
        .containsExactly("two");
    assertThat(json("log://logged", "--after", 1).findValuesAsText("value")).containsExactly("two");
    JsonNode job = json("scheduler://JMS").at("/messages/0");
    assertThat(job.at("/body/value").asText()).isEqualTo("later");
    assertThat(job.at("/headers/JMSDestination").asText()).isEqualTo("queue://plain");
    assertThat(json("JMS", "--id", job.at("/fields/jobId").asText()).get("messages")).hasSize(1);
  }

  @Test
  void refusesBadInputInOneLine() {
    assertRefused(Exit.USAGE, "is not a JMS selector", "plain", "--selector", "amount >");
    assertRefused(Exit.USAGE, "the selector is empty", "plain", "--selector", " ");
    assertRefused(Exit.USAGE, "not supported", "plain", "--selector", "NOT XPATH '/a'");
    assertRefused(Exit.USAGE, "such as 1/42", "plain", "--after", "3");
    assertRefused(Exit.FAILED, "The store has no nowhere", "nowhere");
    assertRefused(Exit.FAILED, "log://logged, topic://logged", "logged");
    assertRefused(Exit.FAILED, "has no subscription busy", "news", "--subscription", "busy");
  }

  private static void assertRefused(int status, String reason, Object... arguments) {
    Levee.Result result = browse(arguments);
    assertThat(result.err()).singleElement().asString().contains(reason);
    assertThat(result.out()).isEmpty();
    assertThat(result.status()).isEqualTo(status);
  }
}
