package io.levee.activemq.logtopic;

import static io.levee.Jms.receive;
import static io.levee.Jms.started;
import static io.levee.activemq.AdapterInternals.handle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.ReplayCase;
import io.levee.store.topic.TopicInfo.ReaderInfo;
import jakarta.jms.Connection;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.List;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer whose client loses the broker, and comes back to it by itself. */
final class ReplayReconnectTest extends ReplayCase {

  private long reconnectMillis = 600_000;

  @Override
  public void configure(BrokerService toBeStarted) {
    plugin.setReconnectMillis(reconnectMillis);
  }

  /** The positions that are stored for consumers. */
  private List<Long> savedPositions() throws Exception {
    return savedPositions(TOPIC);
  }

  private List<Long> savedPositions(String topic) throws Exception {
    return handle(adapter)
        .gate()
        .call(store -> store.topics().find("topic://" + topic).orElseThrow().readers())
        .stream()
        .map(ReaderInfo::position)
        .toList();
  }

  /** More messages than a client recognizes when it gets them again. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itGoesOnWhereItWas(boolean transacted) throws Exception {
    int count = 3_000;
    try (Connection fast = connect("?jms.useAsyncSend=true");
        Session sender = fast.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
      send(sender, TOPIC, numbered(1, count));
    }
    try (Connection lasting = started("failover:(" + uri() + ")");
        Session own = lasting.createSession(transacted, Session.AUTO_ACKNOWLEDGE)) {
      MessageConsumer consumer = own.createConsumer(own.createTopic(TOPIC), FROM_BEGINNING);
      receive(consumer, count);
      if (transacted) {
        own.commit();
      }
      restart();
      send("after the restart");
      assertThat(receive(consumer, 1)).containsExactly("after the restart");
    }
  }

  @Test
  void oneAcknowledgementSpeaksForAllTopics() throws Exception {
    send(session, "news.a", "1", "2");
    send(session, "news.b", "3");
    try (Session own = connection.createSession(true, Session.AUTO_ACKNOWLEDGE);
        MessageConsumer consumer = own.createConsumer(own.createTopic("news.>"), FROM_BEGINNING)) {
      receive(consumer, 3);
      own.commit();

      await().untilAsserted(() -> assertThat(savedPositions("news.a")).containsExactly(2L));
      await().untilAsserted(() -> assertThat(savedPositions("news.b")).containsExactly(1L));
    }
  }

  @Test
  void aTopicThatComesAgainGoesOnWhereItWas() throws Exception {
    send(numbered(1, 3));
    try (Connection gullible = connect("?jms.checkForDuplicates=false");
        Session own = gullible.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
      MessageConsumer consumer = own.createConsumer(own.createTopic(TOPIC), FROM_BEGINNING);
      receive(consumer, 3);
      await().untilAsserted(() -> assertThat(savedPositions()).containsExactly(3L));
      broker
          .getBroker()
          .removeDestination(broker.getAdminConnectionContext(), new ActiveMQTopic(TOPIC), 1);

      assertThat(receiveAll(consumer)).isEmpty();
    }
  }

  @Test
  void itsPlaceIsForgottenWhenItIsClosed() throws Exception {
    send(numbered(1, 600));
    try (MessageConsumer consumer = replay(FROM_BEGINNING)) {
      receive(consumer, 600);
      await().untilAsserted(() -> assertThat(savedPositions()).hasSize(1));
    }
    await().untilAsserted(() -> assertThat(savedPositions()).isEmpty()); // nobody answers a close
  }

  @Test
  void itsPlaceIsForgottenWhenItDoesNotComeBackInTime() throws Exception {
    send("a", "b");
    try (Connection lost = connect("");
        Session own = lost.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
      MessageConsumer consumer = own.createConsumer(own.createTopic(TOPIC), FROM_BEGINNING);
      receive(consumer, 2);
      await()
          .untilAsserted(
              () -> assertThat(savedPositions()).containsExactly(2L)); // acks have no reply
      restart();
      assertThat(savedPositions()).containsExactly(2L);
      await().until(((ActiveMQConnection) lost)::isTransportFailed); // or the close fails
    }
    reconnectMillis = 1;
    restart();
    await().untilAsserted(() -> assertThat(savedPositions()).isEmpty());
  }
}
