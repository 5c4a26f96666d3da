package io.levee.activemq.logtopic;

import static io.levee.Jms.receive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.ReplayCase;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer that replays can do whatever consumers do. */
final class ReplayingClientTest extends ReplayCase {

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 7})
  void itTakesAsManyAtATimeAsItsPrefetchSays(int prefetch) throws Exception {
    send(numbered(1, 50));
    try (Connection small = connect("?jms.prefetchPolicy.all=" + prefetch);
        Session own = small.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
      MessageConsumer consumer = own.createConsumer(own.createTopic(TOPIC), FROM_BEGINNING);
      assertThat(receive(consumer, 50)).containsExactly(numbered(1, 50));
      send("live");
      assertThat(receive(consumer, 1)).containsExactly("live");
    }
  }

  @Test
  void aRollbackGivesItTheSameMessagesAgain() throws Exception {
    send(numbered(1, 30));
    try (Connection small =
            connect("?jms.prefetchPolicy.all=5&jms.redeliveryPolicy.initialRedeliveryDelay=0");
        Session transacted = small.createSession(true, Session.SESSION_TRANSACTED)) {
      MessageConsumer consumer =
          transacted.createConsumer(transacted.createTopic(TOPIC), FROM_BEGINNING);
      assertThat(receive(consumer, 10)).containsExactly(numbered(1, 10));
      transacted.rollback();
      assertThat(receive(consumer, 10)).containsExactly(numbered(1, 10));
      transacted.commit();
      assertThat(receive(consumer, 20)).containsExactly(numbered(11, 30));
      transacted.commit();
    }
  }

  @Test
  void itGoesOnWhereItWas() throws Exception {
    send("a", "b", "c");
    long position;
    try (MessageConsumer first = replay(FROM_BEGINNING)) {
      receive(first, 1);
      position = first.receive().getLongProperty("levee_position");
    }
    MessageConsumer second = replay("levee_from = 'position:" + (position + 1) + "'");
    assertThat(receiveAll(second)).containsExactly("c");
  }

  @Test
  void itCanBeginAtATimeOrNow() throws Exception {
    send("a");
    MessageConsumer now = replay("levee_from = 'end'");
    MessageConsumer since = replay("levee_from = 'time:0'");
    send("b");
    assertThat(receive(now, 1)).containsExactly("b");
    assertThat(receive(since, 2)).containsExactly("a", "b");
  }

  @Test
  void itsOtherConditionsHoldForHistoryToo() throws Exception {
    try (MessageProducer producer = session.createProducer(session.createTopic(TOPIC))) {
      for (int price = 1; price <= 6; price++) {
        TextMessage message = session.createTextMessage("price " + price);
        message.setIntProperty("price", price);
        producer.send(message);
      }
    }
    MessageConsumer consumer = replay("price > 4 AND " + FROM_BEGINNING);
    assertThat(receive(consumer, 2)).containsExactly("price 5", "price 6");
    assertThat(consumer.receiveNoWait()).isNull();
  }

  @Test
  void messagesOfItsOwnConnectionAreLeftOutWhenItSaysSo() throws Exception {
    send("own");
    try (Connection other = connect("");
        Session foreign = other.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
      send(foreign, TOPIC, "foreign");
      MessageConsumer consumer =
          session.createConsumer(session.createTopic(TOPIC), FROM_BEGINNING, true);
      send("own again");
      send(foreign, TOPIC, "foreign again");
      assertThat(receive(consumer, 2)).containsExactly("foreign", "foreign again");
    }
  }

  @Test
  void wildcardsReplayEveryTopicAlsoThoseThatComeLater() throws Exception {
    send(session, "news.sport", "a");
    MessageConsumer consumer =
        session.createConsumer(session.createTopic("news.>"), FROM_BEGINNING);
    assertThat(receive(consumer, 1)).containsExactly("a");
    send(session, "news.weather", "b");
    assertThat(receive(consumer, 1)).containsExactly("b");
  }

  @Test
  void itMayLeaveInTheMiddle() throws Exception {
    send(numbered(1, 500));
    try (Connection small = connect("?jms.prefetchPolicy.all=10");
        Session own = small.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
      for (int round = 0; round < 5; round++) {
        MessageConsumer leaving = own.createConsumer(own.createTopic(TOPIC), FROM_BEGINNING);
        assertThat(receive(leaving, 20)).containsExactly(numbered(1, 20));
        leaving.close();
      }
    }
    assertThat(receive(replay(FROM_BEGINNING), 500)).containsExactly(numbered(1, 500));
  }

  @Test
  void theBrokerMayStopInTheMiddle() throws Exception {
    send(numbered(1, 500));
    CountDownLatch told = new CountDownLatch(1);
    try (Connection small = connect("?jms.prefetchPolicy.all=10")) {
      small.setExceptionListener(lost -> told.countDown());
      Session own = small.createSession(false, Session.AUTO_ACKNOWLEDGE);
      receive(own.createConsumer(own.createTopic(TOPIC), FROM_BEGINNING), 20);
      restart();
      assertThat(told.await(60, TimeUnit.SECONDS)).isTrue();
    }
    assertThat(receive(replay(FROM_BEGINNING), 500)).containsExactly(numbered(1, 500));
  }

  @Test
  void whatHasExpiredIsNotReplayed() throws Exception {
    try (MessageProducer producer = session.createProducer(session.createTopic(TOPIC))) {
      producer.setTimeToLive(1);
      Message expiring = session.createTextMessage("expired");
      producer.send(expiring);
      while (System.currentTimeMillis() <= expiring.getJMSExpiration()) {
        Thread.onSpinWait();
      }
    }
    assertThat(receiveAll(replay(FROM_BEGINNING))).isEmpty();
  }

  @Test
  void aPositionBeyondTheEndIsRefused() throws Exception {
    send("a");
    assertThatThrownBy(() -> replay("levee_from = 'position:3'"))
        .isInstanceOf(JMSException.class)
        .hasMessageContaining("ends at position 1, so a replay cannot start at position 3");
  }

  @Test
  void aDurableSubscriptionKeepsItsOwnPlaceAndIsRefused() throws Exception {
    try (Connection named = connect("?jms.clientID=reader");
        Session own = named.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
      assertThatThrownBy(() ->
              own.createDurableSubscriber(own.createTopic(TOPIC), "place", FROM_BEGINNING, false))
          .isInstanceOf(JMSException.class)
          .hasMessageContaining("Use a non-durable consumer to replay");
    }
  }
}
