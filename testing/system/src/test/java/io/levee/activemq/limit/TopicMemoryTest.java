package io.levee.activemq.limit;

import static io.levee.Tasks.until;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.util.ByteSequence;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The copies that durable subscriptions keep in memory. */
final class TopicMemoryTest extends MemoryCase {

  @Test
  void subscribersOfAWildcardGetTheirPrefetchInOrder() throws Exception {
    startBroker();
    ActiveMQTopic all = new ActiveMQTopic("events.>");
    Session subscriber = connect("subscriber").createSession(Session.SESSION_TRANSACTED);
    subscriber.createDurableSubscriber(all, "s").close();
    publish(new ActiveMQTopic("events.a"), 0, 35);
    publish(new ActiveMQTopic("events.b"), 100, 135);

    MessageConsumer consumer = subscriber.createDurableSubscriber(all, "s");
    int[] next = {0, 100};
    for (int i = 0; i < 70; i++) {
      int number = receive(consumer);
      assertThat(number).isEqualTo(next[number / 100]++);
    }
    subscriber.commit();

    assertNothingIsLeft();
  }

  /** ActiveMQ's audit knows 64 producers, and the first page starts with what was cached. */
  @Test
  void aSubscriberGetsTheMessagesOfManyProducersOnceWhenItsCacheEnds() throws Exception {
    startBroker();
    ActiveMQTopic topic = new ActiveMQTopic("events");
    Session subscriber = connect("subscriber").createSession(Session.SESSION_TRANSACTED);
    subscriber.createDurableSubscriber(topic, "s").close();
    for (int number = 0; number < 90; number++) {
      BytesMessage small = sender.createBytesMessage();
      small.writeInt(number);
      sender.createProducer(topic).send(small);
    }
    sender.commit();
    publish(topic, 90, 160);

    assertThat(memoryPercent()).isBetween(68, 71);
    MessageConsumer consumer = subscriber.createDurableSubscriber(topic, "s");
    expect(consumer, 0, 160);
    subscriber.commit();

    assertNothingIsLeft();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void offlineSubscriptionsLeaveRoomAndGetEveryMessageOnce(boolean splitUsage) throws Exception {
    broker.setSplitSystemUsageForProducersConsumers(splitUsage);
    startBroker();
    Session subscriber = connect("subscriber").createSession(Session.AUTO_ACKNOWLEDGE);
    List<ActiveMQTopic> topics =
        IntStream.range(0, 5).mapToObj(i -> new ActiveMQTopic("events" + i)).toList();
    for (ActiveMQTopic topic : topics) {
      subscriber.createDurableSubscriber(topic, topic.getTopicName()).close();
    }

    for (ActiveMQTopic topic : topics) {
      publish(topic, 0, 40);
    }

    assertThat(memoryPercent())
        .isBetween(splitUsage ? 42 : 68, splitUsage ? 56 : 72); // producers get 60 %
    assertFlows();
    for (ActiveMQTopic topic : topics) {
      expect(subscriber.createDurableSubscriber(topic, topic.getTopicName()), 0, 40);
    }
    assertNothingIsLeft();
  }

  @Test
  void subscribersShareWhatTheyPageInAfterARestart() throws Exception {
    startBroker();
    ActiveMQTopic topic = new ActiveMQTopic("events");
    Session offline = connect("subscriber").createSession(Session.AUTO_ACKNOWLEDGE);
    for (int i = 0; i < 10; i++) {
      offline.createDurableSubscriber(topic, "s" + i).close();
    }
    publish(topic, 0, 40);
    restart();

    Session subscriber = connect("subscriber").createSession(Session.SESSION_TRANSACTED);
    for (int i = 0; i < 10; i++) {
      expect(subscriber.createDurableSubscriber(topic, "s" + i), 0, 40);
    }

    assertThat(memoryPercent()).isBetween(38, 42);
    subscriber.commit();
    assertNothingIsLeft();
  }

  /** A crash after a send's commit leaves its message pending for every selector. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSubscriberSkipsAndFreesWhatItsSelectorLeavesOut(boolean atTheMark) throws Exception {
    startBroker();
    ActiveMQTopic topic = new ActiveMQTopic("events");
    String selector = "JMSType = 'wanted' OR urgent";
    connect("subscriber").createSession().createDurableSubscriber(topic, "s", selector, false);
    for (int number = 1; number <= 30; number++) {
      ActiveMQBytesMessage message = storable(topic, number);
      message.setType(number % 20 == 0 ? "wanted" : "other");
      if (number == 10) { // the selector throws
        message.setMarshalledProperties(new ByteSequence(new byte[] {0, 0, 0, 1}));
      }
      broker.getDestination(topic).getMessageStore().addMessage(null, message);
    }
    restart();
    if (atTheMark) {
      reachTheMark();
    }

    expect(
        connect("subscriber").createSession().createDurableSubscriber(topic, "s", selector, false),
        20,
        21);

    var region = broker.getDestination(topic);
    until(() -> region.getMessageStore().getMessageCount() == 0);
    assertThat(region.getConsumers().get(0).getPendingQueueSize()).isZero();
  }

  @Test
  void aRedeliveryToOneSubscriberDoesNotMarkTheSharedCopy() throws Exception {
    startBroker();
    ActiveMQTopic topic = new ActiveMQTopic("events");
    Session offline = connect("subscriber").createSession(Session.AUTO_ACKNOWLEDGE);
    offline.createDurableSubscriber(topic, "a").close();
    offline.createDurableSubscriber(topic, "b").close();
    publish(topic, 0, 1);
    restart();
    Connection connection = connect("subscriber");
    try (Session failing = connection.createSession(Session.CLIENT_ACKNOWLEDGE)) {
      expect(failing.createDurableSubscriber(topic, "a"), 0, 1);
    }

    Session session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);

    assertThat(session.createDurableSubscriber(topic, "a").receive(60_000).getJMSRedelivered())
        .isTrue();
    assertThat(session.createDurableSubscriber(topic, "b").receive(60_000).getJMSRedelivered())
        .isFalse();
  }

  /** The broker counts a message once, however many subscriptions refer to it. */
  @Test
  void referencesCountTowardsTheMarkUntilSubscribersHaveCaughtUp() throws Exception {
    startBroker();
    ActiveMQTopic topic = new ActiveMQTopic("events");
    Session subscriber = connect("subscriber").createSession(Session.AUTO_ACKNOWLEDGE);
    for (int i = 0; i < 160; i++) { // their references to a message need as much heap as it does
      subscriber.createDurableSubscriber(topic, "s" + i).close();
    }

    publish(topic, 0, 50);

    assertThat(memoryPercent()).isBetween(34, 42);
    for (int i = 0; i < 160; i++) {
      try (MessageConsumer consumer = subscriber.createDurableSubscriber(topic, "s" + i)) {
        expect(consumer, 0, 50);
      }
    }
    publish(QUEUE, 0, 60);
    assertThat(region(QUEUE).getMessages().isCacheEnabled()).isTrue();
  }
}
