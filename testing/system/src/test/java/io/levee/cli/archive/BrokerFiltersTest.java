package io.levee.cli.archive;

import static io.levee.Commands.succeed;
import static io.levee.Jms.delayed;
import static io.levee.cli.archive.ArchivedStoreCase.browse;
import static io.levee.cli.archive.ArchivedStoreCase.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.levee.BrokerSetups;
import io.levee.Stomp;
import io.levee.cli.Levee;
import io.levee.cli.Main;
import io.levee.cli.console.Exit;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import org.apache.activemq.command.ActiveMQMapMessage;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.util.ByteSequence;
import org.apache.activemq.util.MarshallingSupport;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.fusesource.mqtt.client.BlockingConnection;
import org.fusesource.mqtt.client.MQTT;
import org.fusesource.mqtt.client.QoS;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The filters on a running broker and its archive. Each test has destinations of its own. */
@Tag("slow")
final class BrokerFiltersTest {

  private static final String WANTED = "M\u00fcller\uD83D\uDE00";
  private static final String OTHER = "M\u00fcller\uD83D\uDE01";

  @TempDir private static Path root;
  private static Path data;
  @AutoClose private static TestBroker broker;
  private static Session session;

  /** Fails the command if it is ever deserialized. */
  private static final class Tripwire implements Serializable {
    private static final long serialVersionUID = 1L;

    final String text;

    Tripwire(String text) {
      this.text = text;
    }

    private void readObject(ObjectInputStream in) {
      throw new AssertionError("deserialized " + text);
    }
  }

  @BeforeAll
  static void start() throws Exception {
    data = root.resolve("data");
    broker =
        Archiving.archivingTo(root.resolve("archive"), data)
            .with(Setups.SCHEDULER)
            .with(BrokerSetups.logTopic("logged"))
            .with(service -> {
              for (String protocol : List.of("amqp", "mqtt", "stomp")) {
                service.addConnector(protocol + "://127.0.0.1:0").setName(protocol);
              }
              service
                  .addConnector("amqp://127.0.0.1:0?transport.transformer=jms")
                  .setName("mapped");
            })
            .start();
    Archiving.awaitArchived(broker);
    session = broker.connect("jms.clientID=app").createSession();
  }

  private static void send(Session through, String queue, Message message) throws JMSException {
    through.createProducer(through.createQueue(queue)).send(message);
  }

  private static void sendTexts(String queue, String... texts) throws JMSException {
    for (String text : texts) {
      send(session, queue, session.createTextMessage(text));
    }
  }

  private static List<Message> eachType(Session of, String text) throws JMSException {
    BytesMessage bytes = of.createBytesMessage();
    bytes.writeBytes(("<" + text + ">").getBytes(UTF_8));
    BytesMessage modified = of.createBytesMessage();
    modified.writeUTF(text);
    MapMessage map = of.createMapMessage();
    map.setDouble(WANTED, 1.5); // a name is no value
    map.setString("name", "x".repeat(70_000) + text);
    StreamMessage stream = of.createStreamMessage();
    stream.writeLong(4711);
    stream.writeObject(null);
    stream.writeString(text);
    return List.of(
        of.createTextMessage("to " + text),
        of.createTextMessage("x".repeat((1 << 20) - 9) + text),
        bytes,
        modified,
        map,
        stream,
        of.createObjectMessage(new Tripwire(text)));
  }

  private static String export(Path from, Object... filters) throws Exception {
    Path file = Files.createTempFile(root, "export", ".jsonl");
    succeed(ArchivedStoreCase.line(Stream.of("export", from, file), filters));
    return Files.readString(file);
  }

  private static List<String> positions(String source, String text) throws Exception {
    return json("browse", data, source, "--contains", text).findValuesAsText("position");
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "packed", "amqp", "mapped"})
  void findsTheTextInEveryTypeOfBody(String kind) throws Exception {
    try (Connection connection =
        kind.startsWith("p")
            ? broker.connect("jms.useCompression=" + kind.equals("packed"))
            : new JmsConnectionFactory("amqp://127.0.0.1:" + broker.port(kind))
                .createConnection()) {
      Session own = connection.createSession();
      for (String text : List.of(WANTED, OTHER)) {
        for (Message message : eachType(own, text)) {
          message.setStringProperty("note", WANTED); // nor is a property
          send(own, kind, message);
        }
      }
      send(own, kind, own.createMessage());
    }

    assertThat(positions(kind, WANTED))
        .containsExactly("1/1", "1/2", "1/3", "1/4", "1/5", "1/6", "1/7");
    assertThat(positions(kind, "m\u00fcller")).isEmpty();
    assertThat(positions(kind, "4711")).containsExactly("1/6", "1/13");
  }

  @Test
  void findsNestedValues() throws Exception {
    MapMessage map = session.createMapMessage();
    map.setObject("order", Map.of("items", List.of("bolt", 4711L)));
    send(session, "nested", map);

    assertThat(positions("nested", "bolt")).containsExactly("1/1");
    assertThat(positions("nested", "4711")).containsExactly("1/1");
    assertThat(positions("nested", "items")).isEmpty();
  }

  @Test
  void findsWhatStompAndMqttSentToALogTopic() throws Exception {
    MQTT settings = new MQTT();
    settings.setHost("127.0.0.1", broker.port("mqtt"));
    settings.setKeepAlive((short) 0);
    BlockingConnection mqtt = settings.blockingConnection();
    mqtt.connect();
    try (Stomp stomp = new Stomp(broker.port("stomp"))) {
      for (String text : List.of(OTHER, WANTED)) {
        mqtt.publish("logged", text.getBytes(UTF_8), QoS.AT_LEAST_ONCE, false);
        stomp.sendFrame(
            "SEND\ndestination:/topic/logged\npersistent:true\nreceipt:1\n\n" + text + "\0");
        assertThat(stomp.receive(60_000).getAction()).isEqualTo("RECEIPT");
      }
    }
    mqtt.disconnect();

    assertThat(positions("log://logged", WANTED)).containsExactly("3", "4");
  }

  private static void sendCompressed(String queue, ActiveMQMessage message, byte[] content)
      throws JMSException {
    message.setContent(new ByteSequence(content));
    message.setCompressed(true);
    send(session, queue, message);
  }

  @Test
  void anUnreadableBodyIsReportedAndStopsNothingElse() throws Exception {
    sendCompressed("broken", new ActiveMQTextMessage(), "no zlib".getBytes(UTF_8));
    sendTexts("broken", "wanted", "other");
    Path whole = root.resolve("broken.jsonl");
    succeed("export", data, whole, "--destination=broken");

    for (Levee.Result result :
        List.of(
            Levee.run("browse", data, "broken", "--contains=wanted"),
            Levee.run(
                "export",
                data,
                root.resolve("part.jsonl"),
                "--destination=broken",
                "--contains=wanted"),
            Levee.run("resend", whole, "--queue=fixed", "--url", broker.url(), "--contains=wanted"),
            Levee.run("delete", data, "broken", "--contains=wanted", "--online", "--yes"))) {
      assertThat(result.status()).as("%s", result).isEqualTo(Exit.BAD);
      assertThat(result.toString()).contains("1/1 in queue://broken", "its body cannot be read");
    }
    assertThat(Archiving.drainTexts(broker, "fixed")).containsExactly("wanted");
    assertThat(json("browse", data, "broken").findValuesAsText("position"))
        .containsExactly("1/1", "1/3");
  }

  @Test
  void searchesABodyThatInflatesBeyondTheHeap() throws Exception {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    Deflater fast = new Deflater(Deflater.BEST_SPEED);
    try (DataOutputStream out = new DataOutputStream(new DeflaterOutputStream(packed, fast))) {
      out.writeInt(1);
      out.writeUTF("value");
      out.writeByte(MarshallingSupport.BYTE_ARRAY_TYPE);
      out.writeInt((100 << 20) + 6);
      for (int mebibyte = 0; mebibyte < 100; mebibyte++) {
        out.write(new byte[1 << 20]);
      }
      out.writeBytes("needle");
    }
    fast.end();
    sendCompressed("inflating", new ActiveMQMapMessage(), packed.toByteArray());

    Path log = root.resolve("inflating.log");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "browse",
                data.toString(),
                "inflating",
                "--contains=needle")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    int status = process.waitFor();
    assertThat(Files.readString(log)).contains("1 message shown");
    assertThat(status).isZero();
  }

  @Test
  void resendAndTheArchiveTakeTheFilters() throws Exception {
    sendTexts("sent", "red 1", "blue 2", "red 3", "red 4");
    JsonNode blue = json("browse", data, "sent", "--contains=blue").at("/messages/0");
    assertThat(Archiving.drain(broker, "sent")).hasSize(4);
    Archiving.awaitArchived(broker);
    Path archive = root.resolve("archive");
    Path file = root.resolve("sent.jsonl");
    String url = "--url=" + broker.url();

    assertThat(browse(archive, "sent", "--since=1h", "--contains=blue")).containsExactly("blue 2");
    assertThat(export(archive, "--destination=sent", "--contains=blue"))
        .contains("blue 2")
        .doesNotContain("red 1");
    succeed("export", archive, file, "--destination=sent");
    Object[] firstTwo = {"resend", file, "--queue=again", url, "--contains=red", "--limit=2"};
    succeed(firstTwo);
    assertThat(Levee.run(firstTwo).status()).as("already sent").isEqualTo(Exit.FAILED);
    assertThat(Levee.run("resend", file, "--queue=again", url, "--id=ID:no:1").status())
        .isEqualTo(Exit.FAILED);
    succeed("resend", file, "--queue=again", url, "--id", blue.get("id").asText());
    succeed("resend", file, "--queue=none", url, "--until=1h");
    succeed("resend", file, "--queue=again", url, "--since=1h", "--selector=JMSPriority = 4");

    List<String> again = new ArrayList<>();
    for (Message message : Archiving.drain(broker, "again")) {
      again.add(message.getBody(String.class));
      assertThat(message.getStringProperty("levee_original_id")).isNotNull();
    }
    assertThat(again).containsExactly("red 1", "red 3", "blue 2", "red 4");
    assertThat(Archiving.drain(broker, "none")).isEmpty();
  }

  @Test
  void theProducersIdFindsEachCopy() throws Exception {
    Message message = session.createTextMessage("fanned out");
    send(session, "left,right", message);
    for (String queue : List.of("left", "right")) {
      succeed("move", data, queue, "--to=both", "--all", "--online", "--yes");
    }

    List<String> copies =
        json("browse", data, "both", "--id", message.getJMSMessageID()).findValuesAsText("id");
    assertThat(copies).hasSize(2).doesNotHaveDuplicates();
    assertThat(browse(data, "both", "--id", copies.get(1))).hasSize(1);
  }

  @Test
  void anIdThatAMessageHasNamesNoneOfItsCopies() throws Exception {
    Message message = session.createTextMessage("twin");
    send(session, "twins,spare", message);
    succeed("move", data, "spare", "--to=twins", "--all", "--online", "--yes");
    String id = "--id=" + message.getJMSMessageID();
    Path file = Files.writeString(root.resolve("twins.jsonl"), export(data, "--destination=twins"));

    succeed("resend", file, "--queue=single", "--url", broker.url(), id);

    assertThat(browse(data, "twins")).hasSize(2);
    assertThat(browse(data, "twins", id)).hasSize(1);
    assertThat(export(data, "--destination=twins", id)).containsOnlyOnce("\"twin\"");
    assertThat(Archiving.drainTexts(broker, "single")).containsExactly("twin");
  }

  @Test
  void browseShowsTheBodyOfAnAmqpMessage() throws Exception {
    try (Connection connection =
        new JmsConnectionFactory("amqp://127.0.0.1:" + broker.port("amqp")).createConnection()) {
      Session own = connection.createSession();
      BytesMessage bytes = own.createBytesMessage();
      bytes.writeBytes(new byte[] {1, 2});
      for (Message message :
          List.of(own.createTextMessage(WANTED), own.createTextMessage("x".repeat(3_000)), bytes)) {
        send(own, "shown", message);
      }
    }

    assertThat(browse(data, "shown")).containsExactly(WANTED, "x".repeat(2_048), "0102");
    assertThat(browse(data, "shown", "--hex")).allMatch(whole -> whole.startsWith("0053"));
  }

  private static void schedule(String destination, String text) throws JMSException {
    send(session, destination, delayed(session, text, 86_400_000));
  }

  @Test
  void delayedSelectsTheBrokersJobsOfOneDestination() throws Exception {
    schedule("later", "pay 7");
    schedule("later", "call 8");
    schedule("later.too", "pay 9");
    schedule("later,topic://soon", "pay both");
    Path archive = root.resolve("archive");

    assertThat(browse(data, "later", "--delayed")).containsExactly("pay 7", "call 8", "pay both");
    assertThat(browse(data, "soon", "--delayed", "--since=1h")).containsExactly("pay both");
    assertThat(succeed("browse", data, "later").lastLine()).contains("3 delayed messages");
    assertThat(export(data, "--delayed", "--contains=call"))
        .contains("call 8")
        .doesNotContain("pay");
    sendTexts("later", "pay now");
    assertThat(succeed("purge", data, "later", "--online", "--yes").text())
        .contains("Deleted 1 message", "Kept 3 delayed messages");
    assertThat(Levee.run("run-now", data, "later", "--delayed", "--all", "--online", "--yes").err())
        .last()
        .asString()
        .contains("cannot be moved or run early");

    Levee.Result deleted =
        Levee.run("delete", data, "later", "--delayed", "--contains=pay", "--online", "--yes");

    assertThat(deleted.text()).contains("Deleted 2 messages");
    assertThat(browse(data, "scheduler://JMS")).containsExactly("call 8", "pay 9", "pay both");
    assertThat(browse(data, "topic://soon", "--delayed")).containsExactly("pay both");
    Archiving.awaitArchived(broker);
    List<Object> export = List.of(Archiving.undoCommands(deleted, root).get(0));
    succeed(export.toArray());
    assertThat(Files.readString((Path) export.get(2))).contains("pay 7");
    Object edit = export.get(export.indexOf("--edit") + 1);
    assertThat(browse(archive, "later", "--delayed", "--edit", edit))
        .containsExactly("pay 7", "pay both");
  }
}
