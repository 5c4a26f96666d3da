package io.levee.activemq.logtopic;

import static io.levee.Branches.prepareBranch;
import static io.levee.Branches.xid;
import static io.levee.BrokerSetups.logPolicy;
import static io.levee.BrokerSetups.setVirtual;
import static io.levee.Jms.receive;
import static io.levee.activemq.AdapterInternals.handle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.ReplayCase;
import io.levee.activemq.TopicLogPolicy;
import io.levee.store.topic.TopicOptions;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.virtual.CompositeTopic;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions that are large enough to be staged commit, roll back and recover whole. */
final class StagedAppendsTest extends ReplayCase {

  private static final int COUNT = 12;
  private static final String PADDING = " ".repeat(1 << 20);

  private final TopicLogPolicy retention = logPolicy("news.>");

  @Override
  public void configure(BrokerService toBeStarted) {
    plugin.setPolicies(List.of(retention));
    adapter.setMaxTransactionSize("8mb");
    CompositeTopic twice = new CompositeTopic();
    twice.setName("twice");
    twice.setForwardTo(List.of(new ActiveMQTopic(TOPIC), new ActiveMQTopic(TOPIC)));
    setVirtual(toBeStarted, twice);
  }

  private static void sendLarge(Session sender, String topic) throws JMSException {
    for (String number : numbered(1, COUNT)) {
      send(sender, topic, number + PADDING);
    }
  }

  private List<StagingTopic> staging() throws IOException {
    return handle(adapter).gate().call(StagingTopic::list);
  }

  private static List<String> numbers(List<String> texts) {
    return texts.stream().map(String::strip).toList();
  }

  @Test
  void aCommitPublishesToEveryTopicInOrder() throws Exception {
    MessageConsumer first = replay(FROM_BEGINNING);
    MessageConsumer second = session.createConsumer(new ActiveMQTopic("news.b"), FROM_BEGINNING);
    Session sender = connection.createSession(true, Session.SESSION_TRANSACTED);
    sendLarge(sender, "news,news.b");
    assertThat(numbers(receiveAll(first))).isEmpty();
    assertThat(staging()).hasSize(1);
    sender.commit();
    assertThat(staging()).isEmpty();
    assertThat(numbers(receive(first, COUNT))).containsExactly(numbered(1, COUNT));
    assertThat(numbers(receive(second, COUNT))).containsExactly(numbered(1, COUNT));
  }

  @Test
  void aRollbackOrALostConnectionLeavesNothing() throws Exception {
    try (Connection client = connect("?jms.alwaysSyncSend=true")) {
      Session sender = client.createSession(true, Session.SESSION_TRANSACTED);
      sendLarge(sender, TOPIC);
      sender.rollback();
      assertThat(staging()).isEmpty();
      sendLarge(sender, TOPIC);
      assertThat(staging()).hasSize(1);
    }
    await().atMost(Duration.ofMinutes(1)).until(() -> staging().isEmpty());
    assertThat(numbers(receiveAll(replay(FROM_BEGINNING)))).isEmpty();
  }

  @Test
  void aTransactionAboveTheRetentionLimitIsRefusedWhole() throws Exception {
    retention.setRetainMessages(COUNT - 1);
    Session sender = connection.createSession(true, Session.SESSION_TRANSACTED);
    sendLarge(sender, TOPIC);
    assertThatThrownBy(sender::commit).hasMessageContaining("TOPIC_RETAIN_EXCEEDED");
    assertThat(staging()).isEmpty();
    assertThat(numbers(receiveAll(replay(FROM_BEGINNING)))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {(8 << 20) - 400, 12 << 20})
  void aMessageTooLargeToPublishIsRefusedBeforeTheCommit(int bytes) throws Exception {
    Session sender = connection.createSession(true, Session.SESSION_TRANSACTED);
    send(sender, TOPIC, PADDING, PADDING, " ".repeat(bytes), "last");
    assertThatThrownBy(sender::commit)
        .hasMessageContainingAll("TRANSACTION_TOO_LARGE", "maxTransactionSize");
    assertThat(staging()).isEmpty();
    assertThat(numbers(receiveAll(replay(FROM_BEGINNING)))).isEmpty();
  }

  @Test
  void aMessageJustWithinTheLimitIsPublished() throws Exception {
    Session sender = connection.createSession(true, Session.SESSION_TRANSACTED);
    send(sender, TOPIC, "1" + PADDING, "2" + PADDING, "3" + " ".repeat((8 << 20) - 66_000), "4");
    sender.commit();
    assertThat(numbers(receiveAll(replay(FROM_BEGINNING)))).containsExactly(numbered(1, 4));
  }

  /** Commits a transaction whose middle message cannot be published: its log is missing. */
  private void commitWithARefusedPublish() throws Exception {
    try (Connection client = connect("?jms.alwaysSyncSend=true")) {
      Session sender = client.createSession(true, Session.SESSION_TRANSACTED);
      sendLarge(sender, TOPIC);
      send(sender, "news.b", "refused");
      send(sender, TOPIC, "next");
      send(sender, "twice", "forwarded");
      handle(adapter).gate().run(store -> store.topics().drop("topic://news.b"));
      sender.commit();
    }
  }

  @Test
  void aRefusedPublishIsRetriedFromWhereItStopped() throws Exception {
    MessageConsumer consumer = replay(FROM_BEGINNING);
    commitWithARefusedPublish();
    assertThat(numbers(receive(consumer, COUNT))).containsExactly(numbered(1, COUNT));
    assertThat(receiveAll(consumer)).as("not even copies with equal ids jump ahead").isEmpty();
    assertThat(staging()).hasSize(1);

    handle(adapter)
        .gate()
        .run(store -> store.topics().create("topic://news.b", TopicOptions.KEEP_ALL));
    assertThat(receive(consumer, 2)).containsExactly("next", "forwarded");
    await().atMost(Duration.ofMinutes(1)).until(() -> staging().isEmpty());
    assertThat(receiveAll(consumer)).isEmpty();
    send(session, "news.b", "later");
    assertThat(receive(session.createConsumer(new ActiveMQTopic("news.b"), FROM_BEGINNING), 2))
        .containsExactly("refused", "later");
  }

  private XAConnection connectXa() throws JMSException {
    return new ActiveMQXAConnectionFactory(uri()).createXAConnection();
  }

  private void prepare(Xid xid) throws Exception {
    try (XAConnection client = connectXa()) {
      XASession sender = client.createXASession();
      prepareBranch(sender.getXAResource(), xid, () -> sendLarge(sender, TOPIC));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void preparedBranchesWaitForTheirOutcome(boolean restart) throws Exception {
    prepare(xid(1));
    prepare(xid(2));
    if (restart) {
      restart();
    }
    MessageConsumer consumer = replay(FROM_BEGINNING);
    assertThat(numbers(receiveAll(consumer))).isEmpty();
    try (XAConnection client = connectXa()) {
      XAResource resource = client.createXASession().getXAResource();
      resource.rollback(xid(1));
      resource.commit(xid(2), false);
    }
    assertThat(numbers(receiveAll(consumer))).containsExactly(numbered(1, COUNT));
    assertThat(staging()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"2mb", "512kb"})
  void aLoweredRetentionLimitDoesNotBlockACommittedBranch(String limit) throws Exception {
    prepare(xid(1));
    retention.setRetainBytes(limit);
    restart();
    try (XAConnection client = connectXa()) {
      client.createXASession().getXAResource().commit(xid(1), false);
    }
    assertThat(staging()).isEmpty();
    send("small");
    List<String> expected = limit.equals("2mb") ? List.of("12", "small") : List.of("small");
    assertThat(numbers(receiveAll(replay(FROM_BEGINNING)))).isEqualTo(expected);
  }
}
