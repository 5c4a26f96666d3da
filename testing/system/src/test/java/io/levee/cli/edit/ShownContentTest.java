package io.levee.cli.edit;

import static io.levee.Commands.succeed;
import static io.levee.Jms.nextMessage;
import static io.levee.Jms.started;
import static io.levee.Tasks.until;
import static io.levee.system.LoginBrokerService.PASSWORD;
import static io.levee.system.LoginBrokerService.USER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.levee.BrokerSetups;
import io.levee.Stomp;
import io.levee.activemq.schema.MessageCorrection;
import io.levee.system.TestBroker;
import io.levee.system.TestBroker.Store;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.virtual.VirtualTopic;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.transport.stomp.StompFrame;
import org.apache.activemq.util.BrokerSupport;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.fusesource.mqtt.client.BlockingConnection;
import org.fusesource.mqtt.client.MQTT;
import org.fusesource.mqtt.client.QoS;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * After each operation, the consumers of every protocol get what {@code levee browse} shows, for
 * the producers of every protocol. Each consumer has a queue with one message of each producer.
 */
@Tag("slow")
final class ShownContentTest {

  enum Producer {
    OPENWIRE,
    COMPRESSED,
    NATIVE,
    RAW,
    JMS,
    STOMP,
    MQTT
  }

  enum Client {
    OPENWIRE,
    AMQP,
    STOMP,
    MQTT;

    /** An MQTT subscriber reads the queue of a virtual topic. */
    String queue() {
      return this == MQTT ? "Consumer.reader:AT_LEAST_ONCE.VirtualTopic.in" : "in." + this;
    }

    String parked() {
      return "parked." + this;
    }
  }

  enum Tool {
    STOPPED,
    ONLINE,
    JMX
  }

  enum Load {
    RESEND,
    IMPORT
  }

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String DLQ = "ActiveMQ.DLQ";
  private static final long HOUR = 3_600_000;
  private static final int COUNT = Producer.values().length;

  @TempDir private Path directory;
  @TempDir private Path files;
  private TestBroker broker;

  @BeforeEach
  void start() throws Exception {
    broker =
        BrokerSetups.forCommands(Store.LEVEE, directory)
            .with(it -> {
              VirtualTopic topics = new VirtualTopic();
              topics.setName("VirtualTopic.>");
              BrokerSetups.setVirtual(it, topics);
              it.addConnector("amqp://127.0.0.1:0").setName("NATIVE");
              it.addConnector("amqp://127.0.0.1:0?transport.transformer=raw").setName("RAW");
              it.addConnector("amqp://127.0.0.1:0?transport.transformer=jms").setName("JMS");
              it.addConnector("stomp://127.0.0.1:0").setName("stomp");
              it.addConnector(
                      "mqtt://127.0.0.1:0?transport.subscriptionStrategy=mqtt-virtual-topic-subscriptions")
                  .setName("mqtt");
            });
    broker.start();
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  @ParameterizedTest
  @EnumSource
  void editedHeadersAndPropertiesArrive(Load load) throws Exception {
    park();
    long expiration = System.currentTimeMillis() + 5 * HOUR;

    load(
        load,
        line -> {
          line.put("priority", 8).put("correlationId", "c-2").put("jmsType", "refund");
          line.put("replyTo", "topic://answers")
              .put("groupId", "g-2")
              .put("expiration", expiration);
          line.withObject("properties").put("account", "right").put("größe", 7).remove("stale");
          line.remove(List.of("id", "textId"));
        });

    assertArrivesAsShown(shown -> {
      assertThat(shown)
          .containsAllEntriesOf(Map.of("account", "right", "größe", "7", "body", "pay 125"))
          .containsAllEntriesOf(Map.of("priority", "8", "correlation-id", "c-2", "type", "refund"))
          .containsEntry("reply-to", "topic://answers")
          .doesNotContainKey("stale");
      assertThat(Long.parseLong(shown.get("expires"))).isBetween(expiration, expiration + HOUR);
    });
  }

  @ParameterizedTest
  @EnumSource
  void anEditedBodyArrives(Load load) throws Exception {
    park();

    load(load, line -> line.put("bodyType", "text").put("body", "pay 1,250 €").remove("rawBody"));

    assertArrivesAsShown(shown -> assertThat(shown).containsEntry("body", "pay 1,250 €"));
  }

  @Test
  void aResendRenewsTheExpiryAndNamesTheOriginal() throws Exception {
    park();

    load(Load.RESEND, line -> line.put("timestamp", 1_000).put("expiration", 1_000 + 3 * HOUR));

    assertArrivesAsShown(shown -> {
      assertThat(shown).containsEntry("levee_original_timestamp", "1000");
      assertThat(shown.get("levee_original_id")).startsWith("ID:").isNotEqualTo(shown.get("id"));
      assertThat(Long.parseLong(shown.get("expires")) - Long.parseLong(shown.get("timestamp")))
          .isEqualTo(3 * HOUR);
    });
  }

  @ParameterizedTest
  @EnumSource
  void aMovedMessageArrivesWithItsNewDestination(Tool tool) throws Exception {
    park();

    if (tool == Tool.STOPPED) {
      broker.close();
    }
    for (Client client : Client.values()) {
      if (tool == Tool.JMX) {
        queue(client.parked()).moveMatchingMessagesTo(admin(), "", name(client.queue()));
      } else {
        edit(tool, "move", directory, client.parked(), "--to", "queue://" + client.queue());
      }
    }
    if (tool == Tool.STOPPED) {
      start();
    }

    assertArrivesAsShown(shown -> assertThat(shown).containsEntry("body", "pay 125"));
  }

  @ParameterizedTest
  @EnumSource
  void aRetriedMessageNoLongerExpires(Tool tool) throws Exception {
    park();
    try (Connection giving = broker.connect("jms.redeliveryPolicy.maximumRedeliveries=0")) {
      Session session = giving.createSession(true, 0);
      for (Client client : Client.values()) {
        queue(client.parked()).moveMatchingMessagesTo(admin(), "", name(client.queue()));
        MessageConsumer consumer = session.createConsumer(name(client.queue()));
        for (int i = 0; i < COUNT; i++) {
          nextMessage(consumer);
          session.rollback();
        }
      }
      until(() -> broker.size(name(DLQ)) == (long) COUNT * Client.values().length);
    }

    retry(tool);

    assertArrivesAsShown(shown ->
        assertThat(shown).containsEntry("expires", "0").containsKey("dlqDeliveryFailureCause"));
  }

  /** An AMQP client drops a message whose encoding says that it has expired. */
  @ParameterizedTest
  @EnumSource
  void anExpiredAmqpMessageArrivesAfterItsRetry(Tool tool) throws Exception {
    for (Producer producer : List.of(Producer.NATIVE, Producer.RAW, Producer.JMS)) {
      try (Connection connection = connect(producer)) {
        Session session = connection.createSession();
        Message message = session.createTextMessage(producer.name());
        session.createProducer(session.createQueue("late")).send(message, 2, 4, 1);
        until(() -> System.currentTimeMillis() > message.getJMSExpiration());
      }
    }
    try (Connection connection = connect(Producer.NATIVE)) {
      Session session = connection.createSession();
      MessageConsumer consumer = session.createConsumer(session.createQueue("late"));
      until(() -> consumer.receiveNoWait() == null && broker.size(name(DLQ)) == 3);
    }

    retry(tool);

    try (Connection connection = connect(Producer.NATIVE)) {
      Session session = connection.createSession();
      assertThat(io.levee.Jms.receive(session.createConsumer(session.createQueue("late")), 3))
          .containsExactlyInAnyOrder("NATIVE", "RAW", "JMS");
    }
  }

  /** The broker learns of its expiry only from the move. */
  @Test
  void anExpiredRawMessageStaysInItsQueue() throws Exception {
    try (Connection connection = connect(Producer.RAW)) {
      Session session = connection.createSession();
      Message message = session.createTextMessage("late");
      session.createProducer(session.createQueue("late")).send(message, 2, 4, 1);
      until(() -> System.currentTimeMillis() > message.getJMSExpiration());
    }

    assertThat(queue("late").moveMatchingMessagesTo(admin(), "", name("next"))).isZero();

    assertThat(broker.size(name("late"))).isOne();
    assertThat(broker.size(name(DLQ))).isZero();
  }

  @ParameterizedTest
  @EnumSource(names = {"STOPPED", "ONLINE"})
  void aCorrectionByTheCommandArrives(Tool tool) throws Exception {
    park();

    if (tool == Tool.STOPPED) {
      broker.close();
    }
    for (Client client : Client.values()) {
      for (int i = 0; i < COUNT; i++) {
        edit(
            tool,
            "move",
            directory,
            client.parked(),
            "--to",
            "queue://" + client.queue(),
            "--limit=1",
            "--set-property=account=right",
            "--set-property=JMSPriority=1",
            "--remove-property=stale",
            "--body=pay 1,250 €");
      }
    }
    if (tool == Tool.STOPPED) {
      start();
    }

    assertArrivesAsShown(shown ->
        assertThat(shown)
            .containsAllEntriesOf(
                Map.of("account", "right", "priority", "1", "body", "pay 1,250 €"))
            .doesNotContainKey("stale"));
  }

  enum Change {
    PROPERTIES,
    TEXT,
    BYTES
  }

  @ParameterizedTest
  @EnumSource
  void aCorrectionArrives(Change change) throws Exception {
    park();
    MessageCorrection correction =
        new MessageCorrection(
            Map.of("account", "right", "limit", 5L, "JMSPriority", 1, "JMSReplyTo", "topic://t"),
            Set.of("stale", "JMSCorrelationID", "JMSExpiration"),
            switch (change) {
              case PROPERTIES -> Optional.empty();
              case TEXT -> Optional.of(new MessageCorrection.Text("pay 1,250 €"));
              case BYTES ->
                  Optional.of(
                      new MessageCorrection.Binary(io.levee.store.Bytes.utf8("pay 1,250 €")));
            });

    for (Client client : Client.values()) {
      for (var message : queue(client.parked()).browse()) {
        message = message.copy();
        message.setDestination(name(client.queue()));
        BrokerSupport.resendNoCopy(admin(), correction.applyTo(message), name(client.queue()));
      }
    }

    assertArrivesAsShown(shown -> {
      assertThat(shown)
          .containsAllEntriesOf(Map.of("account", "right", "limit", "5", "priority", "1"))
          .containsAllEntriesOf(Map.of("reply-to", "topic://t", "expires", "0"))
          .containsEntry("body", change == Change.PROPERTIES ? "pay 125" : "pay 1,250 €")
          .doesNotContainKeys("stale", "correlation-id");
      if (change != Change.PROPERTIES) {
        assertThat(shown).doesNotContainKey("JMS_AMQP_NATIVE");
      }
    });
  }

  @ParameterizedTest
  @EnumSource(names = {"OPENWIRE", "COMPRESSED", "NATIVE", "RAW", "JMS"})
  void mapsStreamsAndEmptyMessagesTakeANewBody(Producer producer) throws Exception {
    try (Connection connection = connect(producer)) {
      Session session = connection.createSession();
      for (int round = 0; round < 2; round++) {
        MapMessage map = session.createMapMessage();
        map.setLong("total", 125);
        StreamMessage stream = session.createStreamMessage();
        stream.writeLong(125);
        for (Message each :
            List.of(map, stream, session.createMessage(), session.createObjectMessage("pay"))) {
          each.setIntProperty("round", round);
          session.createProducer(session.createQueue("parked.AMQP")).send(each);
        }
      }
    }

    load(
        Load.RESEND,
        line -> {
          if (line.at("/properties/round").asInt() == 1) {
            line.put("bodyType", "map").remove("rawBody");
            line.putObject("body").put("total", 1_250);
          }
        });

    try (Connection connection = connect(Producer.NATIVE)) {
      Session session = connection.createSession();
      List<Message> got =
          io.levee.Jms.receiveMessages(session.createConsumer(session.createQueue("in.AMQP")), 8);
      assertThat(got.get(0).getBody(Map.class).get("total")).isEqualTo(125L);
      assertThat(got.get(3).getBody(Object.class)).isEqualTo("pay");
      for (Message edited : got.subList(4, 8)) {
        assertThat(edited.getBody(Map.class).get("total")).isEqualTo(1_250);
      }
    }
  }

  @Test
  void importingAnAmqpDeadLetterAgainSkipsIt() throws Exception {
    park();
    Path file = files.resolve("all.jsonl");
    broker.close();
    succeed("export", directory, file);
    // What a dead letter has in its headers, but not in its encoding.
    Files.writeString(
        file,
        Files.readString(file)
            .replace("\"account\":", "\"dlqDeliveryFailureCause\":\"poison\",\"account\":"));
    Path copy = files.resolve("copy");
    succeed("import", file, copy);
    Files.write(
        file, Files.readAllLines(file).stream().filter(it -> it.contains("\"id\"")).toList());

    for (Path store : List.of(directory, copy)) {
      succeed("import", file, store);

      assertThat(browse(store, "parked.AMQP")).hasSize(COUNT);
    }
  }

  // Operations.

  private void load(Load load, Consumer<ObjectNode> edit) throws Exception {
    Path file = files.resolve("parked.jsonl");
    succeed("export", directory, file);
    List<String> exported = Files.readAllLines(file);
    if (load == Load.IMPORT) {
      broker.close();
    }
    for (Client client : Client.values()) {
      List<String> lines = new ArrayList<>();
      for (String text : exported) {
        ObjectNode line = (ObjectNode) JSON.readTree(text);
        if (line.has("id") && line.get("destination").asText().endsWith(client.parked())) {
          edit.accept(line.put("destination", "queue://" + client.queue()));
          lines.add(line.without("jmsDestination").toString());
        }
      }
      Path edited = Files.write(files.resolve(client + ".jsonl"), lines);
      if (load == Load.IMPORT) {
        succeed("import", edited, directory);
      } else if (!lines.isEmpty()) {
        succeed(
            "resend",
            edited,
            "--queue",
            client.queue(),
            "--url",
            broker.url(),
            "--expired",
            "renew");
      }
    }
    if (load == Load.IMPORT) {
      start();
    }
  }

  private void retry(Tool tool) throws Exception {
    switch (tool) {
      case JMX -> {
        queue(DLQ).getActiveMQDestination().setDLQ(true);
        queue(DLQ).retryMessages(admin(), Integer.MAX_VALUE);
      }
      case ONLINE -> edit(tool, "dlq", "retry", directory, DLQ);
      case STOPPED -> {
        broker.close();
        edit(tool, "dlq", "retry", directory, DLQ);
        start();
      }
    }
  }

  private static void edit(Tool tool, Object... command) {
    List<Object> words = new ArrayList<>(List.of(command));
    words.addAll(List.of("--all", "--yes"));
    if (tool == Tool.ONLINE) {
      words.add("--online");
    }
    succeed(words.toArray());
  }

  // Producers.

  private void park() throws Exception {
    for (Producer producer : Producer.values()) {
      switch (producer) {
        case STOMP -> parkOverStomp();
        case MQTT -> parkOverMqtt();
        default -> parkOverJms(producer);
      }
    }
  }

  private void parkOverJms(Producer producer) throws Exception {
    try (Connection connection = connect(producer)) {
      Session session = connection.createSession();
      for (Client client : Client.values()) {
        Message message = session.createTextMessage("pay 125");
        message.setStringProperty("account", "wrong");
        message.setIntProperty("stale", 1);
        message.setStringProperty("JMSXGroupID", "g-1");
        message.setJMSCorrelationID("c-1");
        message.setJMSType("payment");
        message.setJMSReplyTo(session.createQueue("answers"));
        session
            .createProducer(session.createQueue(client.parked()))
            .send(message, DeliveryMode.PERSISTENT, 6, HOUR);
      }
    }
  }

  private void parkOverStomp() throws Exception {
    try (Stomp stomp = new Stomp(broker.port("stomp"))) {
      for (Client client : Client.values()) {
        HashMap<String, String> headers = new HashMap<>();
        headers.putAll(Map.of("persistent", "true", "account", "wrong", "stale", "1"));
        headers.putAll(Map.of("amq-msg-type", "text", "content-length", "7", "receipt", "r"));
        stomp.send("/queue/" + client.parked(), "pay 125", null, headers);
        assertThat(stomp.receive(60_000).getAction()).isEqualTo("RECEIPT");
      }
    }
  }

  /** It can only publish to a topic, so its messages are moved on. */
  private void parkOverMqtt() throws Exception {
    var published = queue("Consumer.all.VirtualTopic.out");
    BlockingConnection mqtt = mqtt("writer");
    for (Client client : Client.values()) {
      mqtt.publish("out", "pay 125".getBytes(UTF_8), QoS.AT_LEAST_ONCE, false);
      published.moveMatchingMessagesTo(admin(), "", name(client.parked()));
    }
    mqtt.disconnect();
  }

  // Consumers. A message is a map of its properties, and of its headers under STOMP's names.

  private void assertArrivesAsShown(Consumer<Map<String, String>> expectation) throws Exception {
    for (Client client : Client.values()) {
      List<Map<String, String>> shown = browse(directory, client.queue());
      assertThat(shown).hasSize(COUNT).allSatisfy(expectation::accept);
      List<Map<String, String>> got = receive(client, shown);
      for (int i = 0; i < COUNT; i++) {
        Map<String, String> wanted = shown.get(i);
        String producersId = wanted.get("levee_copy_of");
        if (wanted.get("id").contains("~copy-") && client != Client.STOMP) {
          wanted.put("id", producersId);
        }
        wanted.keySet().removeIf(name -> !isVisible(client, name));
        got.get(i).keySet().removeIf(name -> !isVisible(client, name));
        assertThat(got.get(i)).as("%s to %s", Producer.values()[i], client).isEqualTo(wanted);
      }
    }
  }

  private static boolean isVisible(Client client, String name) {
    return switch (client) {
      case MQTT -> name.equals("body");
      case STOMP -> !name.equals("group") && !name.equals("content-length");
      case AMQP -> !name.startsWith("JMS_AMQP_");
      case OPENWIRE -> true;
    };
  }

  private static List<Map<String, String>> browse(Path store, String queue) throws Exception {
    List<Map<String, String>> all = new ArrayList<>();
    for (JsonNode message :
        succeed("browse", store, "queue://" + queue, "--json").json().get("messages")) {
      Map<String, String> shown = new TreeMap<>();
      message
          .get("properties")
          .properties()
          .forEach(it -> shown.put(it.getKey(), it.getValue().asText()));
      JsonNode headers = message.get("headers");
      Map.of(
              "destination", "JMSDestination",
              "priority", "JMSPriority",
              "correlation-id", "JMSCorrelationID",
              "type", "JMSType",
              "reply-to", "JMSReplyTo",
              "group", "JMSXGroupID")
          .forEach((name, header) -> shown.put(name, headers.path(header).asText(null)));
      shown.put("timestamp", millis(headers.path("JMSTimestamp")));
      shown.put("expires", millis(headers.path("JMSExpiration")));
      shown.put("id", message.get("id").asText());
      shown.put("body", message.at("/body/value").asText());
      shown.values().removeIf(it -> it == null);
      all.add(shown);
    }
    return all;
  }

  private static String millis(JsonNode time) {
    return time.isMissingNode() ? "0" : "" + Instant.parse(time.asText()).toEpochMilli();
  }

  private List<Map<String, String>> receive(Client client, List<Map<String, String>> shown)
      throws Exception {
    List<Map<String, String>> all = new ArrayList<>();
    switch (client) {
      case MQTT -> {
        BlockingConnection mqtt = mqtt("reader");
        mqtt.subscribe(
            new org.fusesource.mqtt.client.Topic[] {
              new org.fusesource.mqtt.client.Topic("in", QoS.AT_LEAST_ONCE)
            });
        for (Map<String, String> each : shown) {
          var message = mqtt.receive(1, TimeUnit.MINUTES);
          message.ack();
          all.add(new TreeMap<>(Map.of("body", body(message.getPayload(), each))));
        }
        mqtt.disconnect();
      }
      case STOMP -> {
        try (Stomp stomp = new Stomp(broker.port("stomp"))) {
          stomp.subscribe("/queue/" + client.queue());
          for (Map<String, String> each : shown) {
            StompFrame frame = stomp.receive(60_000);
            Map<String, String> got = new TreeMap<>(frame.getHeaders());
            got.keySet().removeAll(Set.of("persistent", "original-destination", "redelivered"));
            got.replaceAll((_, value) -> value.replaceFirst("^/(queue|topic)/", "$1://"));
            got.put("id", got.remove("message-id"));
            got.put("body", body(frame.getContent(), each));
            all.add(got);
          }
        }
      }
      case OPENWIRE, AMQP -> {
        try (Connection connection =
            connect(client == Client.AMQP ? Producer.NATIVE : Producer.OPENWIRE)) {
          Session session = connection.createSession();
          MessageConsumer consumer = session.createConsumer(session.createQueue(client.queue()));
          for (Map<String, String> each : shown) {
            all.add(read(nextMessage(consumer), each));
          }
        }
      }
    }
    return all;
  }

  private static Map<String, String> read(Message message, Map<String, String> shown)
      throws Exception {
    Map<String, String> got = new TreeMap<>();
    for (Object name : Collections.list((java.util.Enumeration<?>) message.getPropertyNames())) {
      if (!name.toString().startsWith("JMSX")) {
        got.put(name.toString(), message.getStringProperty(name.toString()));
      }
    }
    got.put("id", message.getJMSMessageID().replace("ID:AMQP_NO_PREFIX:", "ID:"));
    got.put("destination", address(message.getJMSDestination()));
    got.put("reply-to", address(message.getJMSReplyTo()));
    got.put("priority", "" + message.getJMSPriority());
    got.put("correlation-id", message.getJMSCorrelationID());
    got.put("type", message.getJMSType());
    got.put("group", message.getStringProperty("JMSXGroupID"));
    got.put("timestamp", "" + message.getJMSTimestamp());
    got.put("expires", "" + message.getJMSExpiration());
    if (message instanceof BytesMessage bytes) {
      byte[] content = new byte[(int) bytes.getBodyLength()];
      bytes.readBytes(content);
      got.put("body", body(content, shown));
    } else {
      got.put("body", ((TextMessage) message).getText());
    }
    got.values().removeIf(it -> it == null);
    return got;
  }

  /** ActiveMQ gives other protocols the whole encoding of a message with this property. */
  private static String body(byte[] content, Map<String, String> shown) {
    if (!shown.containsKey("JMS_AMQP_NATIVE")) {
      return new String(content, UTF_8);
    }
    var amqp = org.apache.qpid.proton.message.Message.Factory.create();
    amqp.decode(content, 0, content.length);
    assertThat(amqp.getApplicationProperties().getValue())
        .containsEntry("account", shown.get("account"));
    return (String) ((AmqpValue) amqp.getBody()).getValue();
  }

  private static String address(jakarta.jms.Destination destination) throws Exception {
    return switch (destination) {
      case null -> null;
      case Topic topic -> "topic://" + topic.getTopicName();
      default -> "queue://" + ((Queue) destination).getQueueName();
    };
  }

  private Connection connect(Producer protocol) throws Exception {
    return switch (protocol) {
      case OPENWIRE -> broker.connect("");
      case COMPRESSED -> broker.connect("jms.useCompression=true");
      default ->
          started(
              new JmsConnectionFactory(
                      "amqp://127.0.0.1:"
                          + broker.port(protocol.name())
                          + "?jms.validatePropertyNames=false")
                  .createConnection(USER, PASSWORD));
    };
  }

  private BlockingConnection mqtt(String clientId) throws Exception {
    MQTT settings = new MQTT();
    settings.setHost("127.0.0.1", broker.port("mqtt"));
    settings.setClientId(clientId);
    settings.setUserName(USER);
    settings.setPassword(PASSWORD);
    settings.setCleanSession(false);
    settings.setReconnectAttemptsMax(0);
    settings.setKeepAlive((short) 0);
    BlockingConnection client = settings.blockingConnection();
    client.connect();
    return client;
  }

  private static ActiveMQDestination name(String queue) {
    return new ActiveMQQueue(queue);
  }

  private org.apache.activemq.broker.region.Queue queue(String queue) throws Exception {
    var destination = broker.service().getDestination(name(queue));
    while (destination instanceof DestinationFilter filter) {
      destination = filter.getNext();
    }
    return (org.apache.activemq.broker.region.Queue) destination;
  }

  private ConnectionContext admin() throws Exception {
    return BrokerSupport.getConnectionContext(broker.service().getBroker());
  }
}
