package io.levee.activemq;

import static io.levee.Jms.delayed;
import static io.levee.Jms.receive;
import static io.levee.Jms.send;
import static io.levee.Tasks.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.system.TestBroker.Store;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.List;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.TransportFilter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One id may stand for several copies of a message, and one id text for several messages. */
final class MessageIdentityTest extends FailoverCase {

  private static final ActiveMQQueue BOTH = new ActiveMQQueue("orders.a,orders.b");
  private static final ActiveMQQueue ANY = new ActiveMQQueue("orders.>");

  private Connection client;
  private Session session;
  private MessageConsumer consumer;

  private void prefetchTwoCopiesAfterAReconnect(Store store) throws Exception {
    start(store);
    client = connect();
    reconnect(client);
    session = client.createSession(Session.SESSION_TRANSACTED);
    consumer = session.createConsumer(ANY);
    put(BOTH, "both");
    awaitPrefetched(consumer, 2);
  }

  private int storedAnywhere() throws Exception {
    return stored(A) + stored(B) + stored(DEAD_LETTERS);
  }

  @ParameterizedTest
  @EnumSource(Store.class)
  void aRangeWithTwoCopiesCommits(Store store) throws Exception {
    prefetchTwoCopiesAfterAReconnect(store);
    put(A, "one");
    assertThat(receive(consumer, 3)).containsExactly("both", "both", "one");
    session.commit();
    assertThat(storedAnywhere()).isZero();
  }

  @ParameterizedTest
  @EnumSource(Store.class)
  void twoCopiesCommitOneAtATime(Store store) throws Exception {
    prefetchTwoCopiesAfterAReconnect(store);
    for (int left = 1; left >= 0; left--) {
      assertThat(receive(consumer, 1)).containsExactly("both");
      session.commit();
      assertThat(storedAnywhere()).isEqualTo(left);
    }
  }

  @Test
  void aRangeThatEndsAtTheSecondCopyRemovesBothOnCommitAndNeitherOnRollback() throws Exception {
    prefetchTwoCopiesAfterAReconnect(Store.LEVEE);
    receive(consumer, 2);
    session.rollback();
    assertThat(storedAnywhere()).isEqualTo(2);
    receive(consumer, 2);
    session.commit();
    assertThat(storedAnywhere()).isZero();
  }

  @ParameterizedTest
  @EnumSource(Store.class)
  void aMessageResentAfterItWasConsumedIsRemovedAsADuplicate(Store store) throws Exception {
    policy.setUseCache(false);
    policy.setSendDuplicateFromStoreToDLQ(true);
    start(store);
    client = connect();
    session = client.createSession(Session.AUTO_ACKNOWLEDGE);
    session.createProducer(A).send(session.createTextMessage("once"));
    Message received = session.createConsumer(A).receive(60_000);
    until(() -> stored(A) == 0);

    ((ActiveMQConnection) client).syncSendPacket((ActiveMQMessage) received);

    assertThat(receive(session.createConsumer(DEAD_LETTERS), 1)).containsExactly("once");
    until(() -> stored(A) == 0);
  }

  @Test
  void anUnacknowledgedMessageThatIsReadAgainIsNoDuplicate() throws Exception {
    start(Store.LEVEE);
    session = connect().createSession(Session.SESSION_TRANSACTED);
    consumer = connect().createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(A);
    Queue queue = (Queue) broker.getRegionBroker().getDestinationMap().get(A);
    for (String text : List.of("cached", "paged in", "last")) {
      send(session, A, text);
      session.commit();
      assertThat(receive(consumer, 1)).containsExactly(text);
      queue.getMessages().setUseCache(false);
      queue.getMessages().gc(); // the next page starts at the head
    }
    assertThat(queue.getDestinationStatistics().getDuplicateFromStore().getCount()).isZero();
    assertThat(stored(A)).isEqualTo(3);
  }

  /** From KahaDB this is a migration, from Levee a restart. */
  @ParameterizedTest
  @EnumSource(Store.class)
  void messagesWithOneIdTextStayDistinct(Store first) throws Exception {
    start(first);
    client =
        connect(
            new ActiveMQConnectionFactory(url()) {
              @Override
              protected Transport createTransport() throws JMSException {
                return new OneIdText(super.createTransport());
              }
            });
    session = client.createSession(Session.AUTO_ACKNOWLEDGE);
    session.createDurableSubscriber(TOPIC, "durable").close();
    for (String text : List.of("1", "2", "3")) {
      send(session, A, text);
      send(session, TOPIC, text);
      session.createProducer(B).send(delayed(session, text, 1));
    }
    until(() -> stored(B) == 3);

    LeveePersistenceAdapter levee = (LeveePersistenceAdapter) adapter(Store.LEVEE);
    levee.setCopyFrom(adapter(Store.KAHADB));
    start(levee);
    roundTrip(client);

    assertThat(
            ((Message) session.createBrowser(A).getEnumeration().nextElement()).getJMSMessageID())
        .isEqualTo("ID:order");
    assertThat(receive(session.createConsumer(A), 3)).containsExactly("1", "2", "3");
    assertThat(receive(session.createConsumer(B), 3)).containsExactlyInAnyOrder("1", "2", "3");
    assertThat(receive(session.createDurableSubscriber(TOPIC, "durable"), 3))
        .containsExactly("1", "2", "3");
    until(() -> storedAnywhere() == 0);
  }

  /** Sets the id text as the broker's AMQP transport does for an application's message-id. */
  private static final class OneIdText extends TransportFilter {
    OneIdText(Transport next) {
      super(next);
    }

    @Override
    public Object request(Object command) throws IOException {
      if (command instanceof ActiveMQMessage message) {
        message.getMessageId().setTextView("order");
      }
      return super.request(command);
    }
  }
}
