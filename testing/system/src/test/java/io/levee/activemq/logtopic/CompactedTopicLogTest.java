package io.levee.activemq.logtopic;

import static io.levee.BrokerSetups.logPolicy;
import static io.levee.Jms.nextMessage;
import static io.levee.Jms.receive;
import static io.levee.activemq.AdapterInternals.handle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.ReplayCase;
import io.levee.activemq.TopicLogPolicy;
import io.levee.store.Bytes;
import io.levee.store.topic.StoredTopicMessage;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.TextMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.broker.BrokerService;
import org.junit.jupiter.api.Test;

/** Topics of a broker that keep the newest message of each key, as clients over TCP see them. */
final class CompactedTopicLogTest extends ReplayCase {

  private static final String PRICES = "prices.tea";
  private static final String ORDERS = "orders";

  @Override
  public void configure(BrokerService toBeStarted) {
    TopicLogPolicy byProperty = logPolicy("prices.>");
    byProperty.setCompactBy("sku");
    byProperty.setTombstoneMillis(0);
    TopicLogPolicy byHeader = logPolicy(ORDERS);
    byHeader.setCompactBy("JMSCorrelationID");
    byHeader.setCompactLagMillis(86_400_000);
    plugin.setPolicies(List.of(byProperty, byHeader));
  }

  private interface Change {
    void of(Message message) throws JMSException;
  }

  private void send(String topic, Message message, Change change) throws JMSException {
    change.of(message);
    try (MessageProducer producer = session.createProducer(session.createTopic(topic))) {
      producer.send(message);
    }
  }

  private void sell(String sku, String price) throws JMSException {
    send(
        PRICES, session.createTextMessage(price), message -> message.setStringProperty("sku", sku));
  }

  /** What a new consumer is given, up to a message that replaces the last one of its kind. */
  private List<String> history() throws JMSException {
    List<String> texts = new ArrayList<>();
    try (MessageConsumer consumer =
        session.createConsumer(session.createTopic(PRICES), FROM_BEGINNING)) {
      String end = "end " + System.nanoTime();
      sell("end", end);
      while (!texts.contains(end)) {
        Message next = nextMessage(consumer);
        texts.add(next instanceof TextMessage message ? message.getText() : "nothing more");
      }
    }
    texts.removeIf(text -> text.startsWith("end "));
    return texts;
  }

  @Test
  void aNewConsumerIsGivenTheNewestMessageOfEachKey() throws Exception {
    sell("green", "1");
    sell("black", "2");
    send(PRICES, session.createTextMessage("all teas"), message -> {});
    sell("green", "3");
    await().untilAsserted(() -> assertThat(history()).containsExactly("2", "all teas", "3"));

    send(PRICES, session.createMessage(), message -> message.setStringProperty("sku", "black"));
    await().untilAsserted(() -> assertThat(history()).containsExactly("all teas", "3"));
    restart();
    assertThat(history()).containsExactly("all teas", "3");
  }

  @Test
  void aHeaderIsAKeyAndTheLagKeepsWhatIsNew() throws Exception {
    for (String text : List.of("ordered", "shipped")) {
      send(ORDERS, session.createTextMessage(text), message -> message.setJMSCorrelationID("o-1"));
    }
    try (MessageConsumer consumer =
        session.createConsumer(session.createTopic(ORDERS), FROM_BEGINNING)) {
      assertThat(receive(consumer, 2)).containsExactly("ordered", "shipped");
    }
    Optional<StoredTopicMessage> newest =
        handle(adapter)
            .gate()
            .call(store -> store.topics().get("topic://" + ORDERS).findNewest(Bytes.utf8("o-1")));
    assertThat(newest.orElseThrow().message().value().toUtf8()).endsWith("shipped");
  }
}
