package io.levee.activemq.limit;

import static io.levee.Tasks.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.host.PrivateMembers;
import jakarta.jms.BytesMessage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.PrefetchSubscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The duplicate audit of durable subscriptions. */
final class DurableAuditTest extends MemoryCase {

  private static final ActiveMQTopic EVENTS = new ActiveMQTopic("events");
  private static final int PRODUCERS = 150;
  private static final int EACH = 40;

  @Test
  void prioritizedMessagesOfManyProducersArriveOnce() throws Exception {
    policy.setPrioritizedMessages(true);
    startBroker();
    broker.getSystemUsage().setSendFailIfNoSpace(false);
    ActiveMQConnection subscriber = (ActiveMQConnection) connect("subscriber");
    subscriber.setCheckForDuplicates(false);
    MessageConsumer consumer = subscriber.createSession().createDurableSubscriber(EVENTS, "s");
    List<FutureTask<Void>> producers = new ArrayList<>();
    for (int producer = 0; producer < PRODUCERS; producer++) {
      Session session = connect("producer " + producer).createSession();
      int first = producer * EACH;
      producers.add(new FutureTask<>(() -> sendWithAllPriorities(session, first)));
    }

    producers.forEach(producer -> new Thread(producer, "producer").start());

    Topic topic = (Topic) broker.getDestination(EVENTS);
    var subscription = (DurableTopicSubscription) topic.getConsumers().getFirst();
    PendingMessageCursor cursor = PrivateMembers.persistent(subscription, topic).orElseThrow();
    until(() -> !cursor.isCacheEnabled() && cursor.size() > EACH); // it pages from here on
    Set<Integer> received = new HashSet<>();
    while (received.size() < PRODUCERS * EACH) {
      int number = receive(consumer);
      assertThat(received.add(number)).as("message %d is new", number).isTrue();
    }
    for (FutureTask<Void> producer : producers) {
      producer.get();
    }
  }

  private static Void sendWithAllPriorities(Session session, int first) throws JMSException {
    MessageProducer producer = session.createProducer(EVENTS);
    for (int number = first; number < first + EACH; number++) {
      BytesMessage message = session.createBytesMessage();
      message.writeInt(number);
      message.writeBytes(new byte[1000]);
      producer.send(message, DeliveryMode.PERSISTENT, number * 7 % 10, 0);
    }
    return null;
  }

  @ParameterizedTest
  @CsvSource({",1024", "32,32", "5000,5000"})
  void newAndStoredSubscriptionsTrack1024ProducersUnlessAPolicySetsAnother(
      Integer set, int expected) throws Exception {
    policy.setPrioritizedMessages(true);
    if (set != null) {
      policy.setMaxProducersToAudit(set);
    }
    startBroker();
    connect("subscriber").createSession().createDurableSubscriber(EVENTS, "s");
    assertThat(auditedProducers()).isEqualTo(expected);

    restart();
    publish(EVENTS, 0, 1);

    assertThat(auditedProducers()).isEqualTo(expected);
  }

  @Test
  void withoutPrioritiesTheAuditStaysSmall() throws Exception {
    startBroker();

    connect("subscriber").createSession().createDurableSubscriber(EVENTS, "s");

    assertThat(auditedProducers()).isEqualTo(64);
  }

  private int auditedProducers() throws Exception {
    var subscription = (PrefetchSubscription) broker.getDestination(EVENTS).getConsumers().get(0);
    return subscription.getPending().getMessageAudit().getMaximumNumberOfProducersToTrack();
  }
}
