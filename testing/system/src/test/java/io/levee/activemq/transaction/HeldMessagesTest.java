package io.levee.activemq.transaction;

import static io.levee.Branches.xid;
import static io.levee.Jms.nextMessage;
import static io.levee.Jms.started;
import static io.levee.system.Setups.defaultPolicy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.QueueDrain;
import io.levee.activemq.XaBrokerCase;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.DestinationStatistics;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A message that a prepared branch holds is left to that branch, and the others keep flowing. */
final class HeldMessagesTest extends XaBrokerCase {

  private static final int PAGE = 3;
  private static final ActiveMQQueue ORDERS = new ActiveMQQueue(QUEUE);
  private static final ActiveMQTopic NEWS = new ActiveMQTopic("news");
  private static final ActiveMQQueue DEAD_LETTERS = new ActiveMQQueue("ActiveMQ.DLQ");

  private ActiveMQDestination source = ORDERS;
  private MessageConsumer consumer;
  private int branches;

  @Override
  protected void configure(BrokerService starting) {
    PolicyEntry policy = defaultPolicy(starting);
    policy.setMaxPageSize(PAGE);
    policy.setUseCache(false);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void aSecondAttemptFailsAndReleasesNothing(boolean topic, boolean commit) throws Exception {
    openConsumer(topic, 6);
    publish(0, "held", "second", "third");
    prepare("held");
    rollBack("second");

    receive("held"); // from the client's memory
    assertThatThrownBy(() -> resource.prepare(xid(branches)))
        .isInstanceOf(XAException.class)
        .hasMessageContaining("MESSAGE_HELD");
    openConsumer(topic, 6);

    commit("second", "third");
    end(commit);
    assertRemaining(commit ? List.of() : List.of("held"));
    assertThat(deadLetters()).isEmpty();
  }

  @Test
  void aSecondAttemptFailsAlsoIfTheFirstCommitsBeforeItsPrepare() throws Exception {
    openConsumer(false, 6);
    publish(0, "held", "second");
    prepare("held");
    rollBack("second");
    receive("held");
    awaitBroker();

    manage("commitBranch", 1);

    assertThatThrownBy(() -> resource.prepare(xid(branches))).isInstanceOf(XAException.class);
    openConsumer(false, 6);
    assertRemaining(List.of("second"));
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void aPoisonAcknowledgementLeavesItOut(boolean topic, boolean commit) throws Exception {
    openConsumer(topic, 0);
    publish(0, "held", "poison", "third");
    prepare("held");

    rollBack("poison"); // the client gives up both

    commit("third");
    assertThat(deadLetters()).containsExactly("poison");
    end(commit);
    assertRemaining(commit ? List.of() : List.of("held"));
    assertThat(deadLetters()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false"})
  void itExpiresOnlyAfterARollback(boolean topic, boolean commit) throws Exception {
    openConsumer(topic, 6);
    long expiry = publish(2_500, "held");
    publish(0, "second");
    prepare("held");
    rollBack("second");
    await().until(() -> System.currentTimeMillis() > expiry);

    commit("second"); // the client reports the first message as expired
    broker.getDestination(source).browse();
    assertThat(deadLetters()).isEmpty();

    end(commit);
    publish(0, "later");
    assertRemaining(List.of("later"));
    assertThat(deadLetters()).isEqualTo(commit ? List.of() : List.of("held"));
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, true"})
  void theExpiryScanSkipsIt(boolean topic, boolean restart) throws Exception {
    openConsumer(topic, 6);
    long expiry = publish(2_500, "held");
    prepare("held");
    connection.close();
    if (restart) {
      restart("0");
    }
    await().until(() -> System.currentTimeMillis() > expiry);

    broker.getDestination(source).browse();
    broker.getDestination(source).browse();
    assertThat(deadLetters()).isEmpty();

    manage("rollbackBranch", 1);
    openConsumer(topic, 6);
    publish(0, "later");
    assertRemaining(List.of("later"));
    assertThat(deadLetters()).containsExactly("held");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void moreThanAPageOfThemBlocksNothing(boolean topic) throws Exception {
    String[] held = IntStream.range(0, 2 * PAGE).mapToObj(n -> "held " + n).toArray(String[]::new);
    openConsumer(topic, 6);
    publish(0, held);
    prepare(held);
    openConsumer(topic, 6);

    publish(0, "later");
    commit("later");

    end(false);
    resource.start(xid(++branches), XAResource.TMNOFLAGS);
    List<String> again = new ArrayList<>();
    while (again.size() < held.length) {
      Message message = consumer.receive(60_000);
      assertThat(message.getJMSRedelivered()).isTrue();
      again.add(message.getBody(String.class));
    }
    resource.end(xid(branches), XAResource.TMSUCCESS);
    resource.commit(xid(branches), true);
    assertThat(again).containsExactlyInAnyOrder(held);
    assertRemaining(List.of());
  }

  @Test
  void theMessagesOfAnUnpreparedBranchComeFirstAfterItsConnectionIsLost() throws Exception {
    openConsumer(false, 6);
    publish(0, "first", "second", "third");
    receive("first", "second");
    awaitBroker();

    ((ActiveMQConnection) connection).getTransport().stop();
    await().until(() -> broker.getBroker().getClients().length == 0);
    var _ = catchThrowable(connection::close); // it may report the lost transport

    openConsumer(false, 6);
    assertRemaining(List.of("first", "second", "third"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void jmxNeitherCopiesMovesNorRemovesIt(boolean restart) throws Exception {
    ActiveMQQueue other = new ActiveMQQueue("other");
    openConsumer(false, 6);
    publish(0, "held", "moved");
    String id = receive("held").getJMSMessageID();
    resource.prepare(xid(1));
    connection.close();
    if (restart) {
      restart("0");
    }
    Queue queue = (Queue) broker.getDestination(ORDERS);
    var admin = broker.getAdminConnectionContext();

    assertThat(queue.copyMessageTo(admin, id, other)).isFalse();
    assertThat(queue.moveMessageTo(admin, queue.getMessage(id), other)).isFalse();
    assertThat(queue.removeMessage(id)).isFalse();
    assertThat(queue.moveMatchingMessagesTo(admin, "", other)).isOne();

    assertThat(drain(other)).containsExactly("moved");
    openConsumer(false, 6);
    end(false);
    assertRemaining(List.of("held"));
  }

  /** Replaces the connection and its consumer. */
  private void openConsumer(boolean topic, int maxRedeliveries) throws Exception {
    connection.close();
    source = topic ? NEWS : ORDERS;
    ActiveMQXAConnectionFactory factory = new ActiveMQXAConnectionFactory(uri());
    factory.setClientID("worker");
    factory.getRedeliveryPolicy().setInitialRedeliveryDelay(0);
    factory.getRedeliveryPolicy().setRedeliveryDelay(0);
    factory.getRedeliveryPolicy().setMaximumRedeliveries(maxRedeliveries);
    factory.getRedeliveryPolicy().setPreDispatchCheck(false);
    connection = factory.createXAConnection();
    connection.start();
    session = connection.createXASession();
    resource = session.getXAResource();
    consumer =
        topic ? session.createDurableSubscriber(NEWS, "all") : session.createConsumer(ORDERS);
  }

  /** Returns when the last message expires. */
  private long publish(long timeToLive, String... texts) throws Exception {
    try (Connection direct = new ActiveMQConnectionFactory(uri()).createConnection()) {
      Session plain = direct.createSession();
      MessageProducer producer = plain.createProducer(source);
      Message message = null;
      for (String text : texts) {
        message = plain.createTextMessage(text);
        producer.send(message, DeliveryMode.PERSISTENT, Message.DEFAULT_PRIORITY, timeToLive);
      }
      return message.getJMSExpiration();
    }
  }

  /** Receives in a new branch, and returns the last message. */
  private Message receive(String... texts) throws Exception {
    resource.start(xid(++branches), XAResource.TMNOFLAGS);
    Message message = null;
    for (String text : texts) {
      message = nextMessage(consumer);
      assertThat(message.getBody(String.class)).isEqualTo(text);
    }
    resource.end(xid(branches), XAResource.TMSUCCESS);
    return message;
  }

  private void prepare(String... texts) throws Exception {
    receive(texts);
    assertThat(resource.prepare(xid(branches))).isEqualTo(XAResource.XA_OK);
  }

  private void commit(String... texts) throws Exception {
    prepare(texts);
    resource.commit(xid(branches), false);
  }

  private void rollBack(String... texts) throws Exception {
    receive(texts);
    resource.rollback(xid(branches));
  }

  private void awaitBroker() throws Exception {
    recovered();
  }

  /** Ends the first branch. */
  private void end(boolean commit) throws Exception {
    if (commit) {
      resource.commit(xid(1), false);
    } else {
      resource.rollback(xid(1));
    }
  }

  /** Consumes {@code texts}, after which the broker and the store have nothing left. */
  private void assertRemaining(List<String> texts) throws Exception {
    if (!texts.isEmpty()) {
      commit(texts.toArray(String[]::new));
    }
    DestinationStatistics counts = broker.getDestination(source).getDestinationStatistics();
    await().untilAsserted(() -> assertThat(counts.getInflight().getCount()).isZero());
    if (source.isQueue()) { // ActiveMQ does not keep this count for a topic
      assertThat(counts.getMessages().getCount()).isZero();
    }
    assertThat(broker.getDestination(source).getMessageStore().getMessageCount()).isZero();
  }

  private List<String> deadLetters() throws Exception {
    return drain(DEAD_LETTERS);
  }

  private List<String> drain(ActiveMQQueue queue) throws Exception {
    broker.getDestination(source).getMessageStore().getMessageCount(); // waits for its writes
    try (Connection direct = started(uri())) {
      return QueueDrain.texts(broker, direct.createSession(), queue);
    }
  }
}
