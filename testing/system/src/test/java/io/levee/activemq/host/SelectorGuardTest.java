package io.levee.activemq.host;

import static io.levee.Jms.nextText;
import static io.levee.Jms.receive;
import static io.levee.Jms.textsOf;
import static io.levee.Tasks.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.FaultCase;
import io.levee.activemq.TopicLogPlugin;
import io.levee.activemq.TopicLogPolicy;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.region.DestinationInterceptor;
import org.apache.activemq.broker.region.TempQueue;
import org.apache.activemq.broker.region.virtual.CompositeQueue;
import org.apache.activemq.broker.region.virtual.FilteredDestination;
import org.apache.activemq.broker.region.virtual.VirtualDestination;
import org.apache.activemq.broker.region.virtual.VirtualDestinationInterceptor;
import org.apache.activemq.broker.region.virtual.VirtualTopic;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTempQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A selector that throws for a message affects only its own consumer. */
final class SelectorGuardTest extends FaultCase {

  /** Throws if the property is text. */
  private static final String EVEN = "size % 2 = 0";

  private static final ActiveMQTopic TOPIC = new ActiveMQTopic("events");

  @ParameterizedTest
  @CsvSource({
    "queue,false",
    "queue,true",
    "topic,false",
    "topic,true",
    "temporary queue,false",
    "temporary queue,true",
    "temporary topic,false"
  })
  void otherConsumersGetTheMessage(String kind, boolean setLater) throws Exception {
    start();
    Session session = session();
    Destination to =
        switch (kind) {
          case "queue" -> QUEUE;
          case "topic" -> TOPIC;
          case "temporary queue" -> session.createTemporaryQueue();
          default -> session.createTemporaryTopic();
        };
    MessageConsumer even = session.createConsumer(to, setLater ? "size = 0" : EVEN);
    if (setLater) { // as JMX does
      broker.getDestination((ActiveMQDestination) to).getConsumers().getFirst().setSelector(EVEN);
    }
    MessageConsumer texts = session.createConsumer(to, "size = 'large'");

    String first = publish(to, "large", "large", 2);

    assertThat(receive(texts, 2)).containsExactly("large", "large");
    assertThat(nextText(even)).isEqualTo("2");
    assertThat(log.lines())
        .filteredOn(line -> line.contains("counts as no match"))
        .singleElement()
        .asString()
        .contains(EVEN, first, "the consumer ID:", to.toString());
  }

  /** Older versions of ActiveMQ create it, and newer ones refuse it. */
  @Test
  void aTemporaryQueueWithoutAConnectionIsLeftToActiveMq() throws Exception {
    start();
    ActiveMQTempQueue name = new ActiveMQTempQueue("replies");

    try {
      assertThat(broker.getBroker().addDestination(broker.getAdminConnectionContext(), name, true))
          .isInstanceOf(TempQueue.class);
    } catch (IllegalArgumentException e) {
      assertThat(e).hasMessage("Temporary queue must have a connectionId");
    }
  }

  @Test
  void aPatternThatOverflowsTheStackIsNoMatch() throws Exception {
    start();
    MessageConsumer consumer = session().createConsumer(TOPIC, "REGEX('^(a|b)*$', size)");

    publish(TOPIC, "ab".repeat(30_000), "ab");

    assertThat(nextText(consumer)).isEqualTo("ab");
    assertThat(log.has("StackOverflowError")).isTrue();
  }

  @Test
  void aBrowserSkipsTheMessage() throws Exception {
    start();
    publish(QUEUE, 2, "large", 4);

    List<Message> browsed = new ArrayList<>();
    Enumeration<?> all = session().createBrowser(QUEUE, EVEN).getEnumeration();
    all.asIterator().forEachRemaining(each -> browsed.add((Message) each));

    assertThat(textsOf(browsed)).containsExactly("2", "4");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestoredSubscriptionSkipsTheMessage(boolean noLocal) throws Exception {
    start();
    session().createDurableSubscriber(TOPIC, "even", EVEN, noLocal);
    disconnect();
    stop();
    start();
    Session session = session();

    publish(TOPIC, "large", 2);
    MessageConsumer even = session.createDurableSubscriber(TOPIC, "even", EVEN, noLocal);
    publish(TOPIC, "large", 4);

    assertThat(receive(even, 2)).containsExactly("2", "4");
    until(() -> stored(TOPIC) == 0);
    assertThat(log.has("the consumer client-0:even of topic://events")).isTrue();
  }

  @Test
  void aReplaySkipsTheMessage() throws Exception {
    TopicLogPolicy policy = new TopicLogPolicy();
    policy.setTopic("events");
    TopicLogPlugin plugin = new TopicLogPlugin();
    plugin.setPolicies(List.of(policy));
    broker.setPlugins(new BrokerPlugin[] {plugin});
    start();
    publish(TOPIC, 2, "large", 4);

    MessageConsumer even = session().createConsumer(TOPIC, "levee_from = 'beginning' AND " + EVEN);

    assertThat(receive(even, 2)).containsExactly("2", "4");
  }

  @Test
  void virtualDestinationsServeTheirOtherQueues() throws Exception {
    ActiveMQQueue even = new ActiveMQQueue("Consumer.even.events");
    ActiveMQQueue all = new ActiveMQQueue("Consumer.all.events");
    VirtualTopic topic = new VirtualTopic();
    topic.setName("events");
    topic.setSelectorAware(true);
    FilteredDestination filtered = new FilteredDestination();
    filtered.setDestination(even);
    filtered.setSelector(EVEN);
    CompositeQueue composite = new CompositeQueue();
    composite.setName(QUEUE.getQueueName());
    composite.setForwardTo(List.of(filtered, all));
    VirtualDestinationInterceptor virtual = new VirtualDestinationInterceptor();
    virtual.setVirtualDestinations(new VirtualDestination[] {topic, composite});
    broker.setDestinationInterceptors(new DestinationInterceptor[] {virtual});
    start();
    MessageConsumer evens = session().createConsumer(even, EVEN);
    MessageConsumer others = session().createConsumer(all);

    publish(TOPIC, "large", 2);
    publish(QUEUE, "small", 4);

    assertThat(receive(others, 4)).containsExactly("large", "2", "small", "4");
    assertThat(receive(evens, 2)).containsExactly("2", "4");
    until(() -> stored(even) == 0);
  }

  /** Sends the first message by itself and the others in a transaction. Returns the first's ID. */
  private String publish(Destination to, Object... sizes) throws JMSException {
    Session transacted = connect().createSession(Session.SESSION_TRANSACTED);
    List<String> ids = new ArrayList<>();
    for (Object size : sizes) {
      Session session = ids.isEmpty() ? session() : transacted;
      Message message = session.createTextMessage(size.toString());
      message.setObjectProperty("size", size);
      session.createProducer(to).send(message);
      ids.add(message.getJMSMessageID());
    }
    transacted.commit();
    return ids.getFirst();
  }
}
