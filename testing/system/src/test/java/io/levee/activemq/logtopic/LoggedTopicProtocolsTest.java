package io.levee.activemq.logtopic;

import static io.levee.Jms.receive;
import static io.levee.activemq.AdapterInternals.handle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.Stomp;
import io.levee.activemq.ReplayCase;
import io.levee.store.topic.TopicInfo;
import jakarta.jms.Connection;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.policy.JmsDefaultMessageIDPolicy;
import org.fusesource.mqtt.client.BlockingConnection;
import org.fusesource.mqtt.client.MQTT;
import org.fusesource.mqtt.client.Message;
import org.fusesource.mqtt.client.QoS;
import org.fusesource.mqtt.client.Topic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** AMQP, MQTT and STOMP clients see the same on the logged topic as on a plain one. */
final class LoggedTopicProtocolsTest extends ReplayCase {

  private static final List<String> BOTH = List.of("plain", TOPIC);
  private static final long TIMEOUT_MILLIS = 60_000;

  @Override
  public void configure(BrokerService toBeStarted) throws Exception {
    adapter.setMaxMessageSize("100kb");
    for (String protocol : List.of("amqp", "mqtt", "stomp")) {
      toBeStarted.addConnector(protocol + "://127.0.0.1:0").setName(protocol);
    }
  }

  private Connection amqp(String idOfEveryMessage) throws Exception {
    JmsConnectionFactory factory =
        new JmsConnectionFactory("amqp://127.0.0.1:" + server.port("amqp"));
    JmsDefaultMessageIDPolicy ids = new JmsDefaultMessageIDPolicy();
    ids.setMessageIDBuilder((producer, sequence) -> idOfEveryMessage);
    factory.setMessageIDPolicy(ids);
    Connection client = factory.createConnection();
    client.setClientID("amqp");
    client.start();
    return client;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2_000})
  void amqpMessagesWithOneIdAreDistinct(int idLength) throws Exception {
    String id = "ID:" + "x".repeat(idLength);
    try (Connection client = amqp(id)) {
      Session auto = client.createSession(false, Session.AUTO_ACKNOWLEDGE);
      Session transacted = client.createSession(true, Session.SESSION_TRANSACTED);
      for (String topic : BOTH) {
        MessageConsumer live = auto.createConsumer(auto.createTopic(topic));
        send(auto, topic, "1", "2");
        send(transacted, topic, "3", "4");
        transacted.commit();
        assertThat(receive(live, 4)).as(topic).containsExactly(numbered(1, 4));
      }
      MessageConsumer replay = auto.createConsumer(auto.createTopic(TOPIC), FROM_BEGINNING);
      assertThat(replay.receive(TIMEOUT_MILLIS).getJMSMessageID()).isEqualTo(id);
      assertThat(receiveAll(replay)).containsExactly(numbered(2, 4));
    }
  }

  @Test
  void anAmqpDurableSubscriptionResumesAndEnds() throws Exception {
    try (Connection client = amqp("ID:unused")) {
      Session own = client.createSession(false, Session.AUTO_ACKNOWLEDGE);
      for (String topic : BOTH) {
        own.createDurableSubscriber(own.createTopic(topic), topic).close();
        send(session, topic, "offline");
        try (MessageConsumer back = own.createDurableSubscriber(own.createTopic(topic), topic)) {
          assertThat(receive(back, 1)).as(topic).containsExactly("offline");
        }
        own.unsubscribe(topic);
        assertThat(adapter.createTopicMessageStore(new ActiveMQTopic(topic)).getAllSubscriptions())
            .isEmpty();
      }
    }
  }

  private BlockingConnection mqtt(String clientId, boolean cleanSession) throws Exception {
    MQTT settings = new MQTT();
    settings.setHost("127.0.0.1", server.port("mqtt"));
    settings.setClientId(clientId);
    settings.setCleanSession(cleanSession);
    settings.setReconnectAttemptsMax(0);
    settings.setKeepAlive((short) 0); // its timer can outlive the broker and throw in a later test
    BlockingConnection client = settings.blockingConnection();
    client.connect();
    return client;
  }

  private static void subscribe(BlockingConnection client, String topic) throws Exception {
    assertThat(client.subscribe(new Topic[] {new Topic(topic, QoS.AT_LEAST_ONCE)}))
        .as("granted QoS")
        .containsExactly(1);
  }

  private static String next(BlockingConnection client) throws Exception {
    Message message = client.receive(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    assertThat(message).isNotNull();
    message.ack();
    return new String(message.getPayload(), StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void everyMqttSubscribeGetsTheRetainedMessage(boolean cleanSession) throws Exception {
    for (String topic : BOTH) {
      BlockingConnection client = mqtt(topic, cleanSession);
      client.publish(topic, "retained".getBytes(StandardCharsets.UTF_8), QoS.AT_LEAST_ONCE, true);
      for (int round = 0; round < 2; round++) {
        subscribe(client, topic);
        assertThat(next(client)).as(topic).isEqualTo("retained");
      }
      client.disconnect();
    }
    TopicInfo log = handle(adapter).gate().call(store -> store.topics().get("topic://news").info());
    assertThat(log.count()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", TOPIC})
  void aRefusedMqttPublishIsNotConfirmed(String topic) throws Exception {
    BlockingConnection subscriber = mqtt("subscriber", false);
    subscribe(subscriber, topic);
    BlockingConnection refused = mqtt("refused", true);
    assertThatThrownBy(() -> refused.publish(topic, new byte[200_000], QoS.AT_LEAST_ONCE, false))
        .isInstanceOf(IOException.class);
    refused.kill(); // or a thread of the client spins on the closed socket until the JVM ends
    send(session, topic, "accepted");
    assertThat(next(subscriber)).isEqualTo("accepted");
    subscriber.disconnect();
  }

  @Test
  void anMqttSessionSurvivesARestart() throws Exception {
    for (String topic : BOTH) {
      BlockingConnection client = mqtt(topic, false);
      subscribe(client, topic);
      client.disconnect();
      send(session, topic, "offline");
    }
    restart();
    for (String topic : BOTH) {
      BlockingConnection client = mqtt(topic, false);
      assertThat(next(client)).as(topic).isEqualTo("offline");
      client.disconnect();
    }
  }

  @Test
  void stompTransactionsDeliverOnlyWhatIsCommitted() throws Exception {
    try (Stomp client = new Stomp(server.port("stomp"))) {
      for (String topic : BOTH) {
        client.subscribe("/topic/" + topic);
        client.begin("a");
        client.send("/topic/" + topic, "aborted", "a", null);
        client.abort("a");
        client.begin("b");
        client.send("/topic/" + topic, "committed", "b", null);
        client.commit("b");
        assertThat(client.receive(TIMEOUT_MILLIS).getBody()).as(topic).isEqualTo("committed");
      }
      client.subscribe(
          "/topic/news", "auto", new HashMap<>(Map.of("id", "replay", "selector", FROM_BEGINNING)));
      assertThat(client.receive(TIMEOUT_MILLIS).getBody()).isEqualTo("committed");
    }
  }
}
