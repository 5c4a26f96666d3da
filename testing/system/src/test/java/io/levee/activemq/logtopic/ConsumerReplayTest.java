package io.levee.activemq.logtopic;

import static io.levee.Jms.receive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.ReplayCase;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Test;

/** Plain JMS clients over TCP are given what a topic was sent before they came. */
final class ConsumerReplayTest extends ReplayCase {

  @Test
  void aConsumerIsGivenWhatWasSentBeforeAndThenWhatComes() throws Exception {
    send("a", "b");
    MessageConsumer consumer = replay(FROM_BEGINNING);
    assertThat(receive(consumer, 2)).containsExactly("a", "b");
    send("c");
    assertThat(receiveAll(consumer)).containsExactly("c");
  }

  @Test
  void theNameOfTheTopicCanCarryTheRequest() throws Exception {
    send("a", "b");
    MessageConsumer consumer =
        session.createConsumer(
            session.createTopic(TOPIC + "?consumer.selector=levee_from='position:2'"));
    assertThat(receiveAll(consumer)).containsExactly("b");
  }

  @Test
  void othersAreGivenWhatComes() throws Exception {
    send("a");
    MessageConsumer consumer = session.createConsumer(session.createTopic(TOPIC));
    send("b");
    assertThat(receiveAll(consumer)).containsExactly("b");
  }

  @Test
  void nothingIsMissingOrDoubledWhileOthersPublish() throws Exception {
    int each = 3_000;
    List<CompletableFuture<Void>> publishers = new ArrayList<>();
    for (String name : List.of("x", "y")) {
      publishers.add(CompletableFuture.runAsync(() -> publish(name, each)));
    }
    List<MessageConsumer> consumers = new ArrayList<>();
    List<List<String>> received = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      consumers.add(replay(FROM_BEGINNING));
      received.add(receive(consumers.get(i), 2 * each / 5)); // so the next one comes in the middle
    }
    for (int i = 0; i < 4; i++) {
      received.get(i).addAll(receive(consumers.get(i), 2 * each - received.get(i).size()));
      assertThat(received.get(i)).doesNotHaveDuplicates().isEqualTo(received.get(0));
    }
    assertThat(received.get(0).stream().filter(text -> text.startsWith("x")))
        .containsExactly(texts("x", each));
    publishers.forEach(CompletableFuture::join);
  }

  private static String[] texts(String name, int count) {
    String[] texts = numbered(1, count);
    for (int i = 0; i < count; i++) {
      texts[i] = name + texts[i];
    }
    return texts;
  }

  private void publish(String name, int count) {
    try (Connection other = connect("?jms.useAsyncSend=true");
        Session publisher = other.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
      send(publisher, TOPIC, texts(name, count));
    } catch (Exception e) {
      throw new IllegalStateException("cannot publish", e);
    }
  }

  @Test
  void historySurvivesARestartOfTheBroker() throws Exception {
    send("a", "b");
    restart();
    send("c");
    assertThat(receiveAll(replay(FROM_BEGINNING))).containsExactly("a", "b", "c");
  }

  @Test
  void aTransactionIsKeptAtItsCommitAndNotAtAllAfterARollback() throws Exception {
    MessageConsumer consumer = replay(FROM_BEGINNING);
    try (Session transacted = connection.createSession(true, Session.SESSION_TRANSACTED)) {
      send(transacted, TOPIC, "rolled back");
      transacted.rollback();
      send(transacted, TOPIC, "committed");
      send("before the commit");
      transacted.commit();
    }
    assertThat(receiveAll(consumer)).containsExactly("before the commit", "committed");
  }

  @Test
  void whoAsksForManyTopicsIsGivenAlsoThoseThatTheBrokerHasRemoved() throws Exception {
    send(session, "news.old", "a");
    send(session, "news.older", "b");
    for (String idle : List.of("news.old", "news.older")) {
      broker.removeDestination(new ActiveMQTopic(idle));
    }

    for (String wanted : List.of("news.>", "news.old,news.older")) {
      try (MessageConsumer consumer =
          session.createConsumer(session.createTopic(wanted), FROM_BEGINNING)) {
        assertThat(receive(consumer, 2)).containsExactlyInAnyOrder("a", "b");
      }
    }
  }

  @Test
  void whoDoesNotWaitIsGivenAllThatIsThere() throws Exception {
    send(numbered(1, 50));
    try (Connection pulling = connect("?jms.prefetchPolicy.topicPrefetch=0");
        Session own = pulling.createSession(false, Session.AUTO_ACKNOWLEDGE);
        MessageConsumer consumer = own.createConsumer(own.createTopic(TOPIC), FROM_BEGINNING)) {
      for (int number = 1; number <= 50; number++) {
        TextMessage next = (TextMessage) consumer.receiveNoWait();
        assertThat(next).as("message %d", number).isNotNull();
        assertThat(next.getText()).isEqualTo("" + number);
      }
      assertThat(consumer.receiveNoWait()).isNull();
    }
  }

  @Test
  void aTopicThatIsNotKeptIsRefused() {
    assertThatThrownBy(() -> session.createConsumer(session.createTopic("weather"), FROM_BEGINNING))
        .isInstanceOf(JMSException.class)
        .hasMessageContaining("topic://weather: it is not a log topic")
        .hasMessageContaining("TopicLogPolicy");
  }
}
