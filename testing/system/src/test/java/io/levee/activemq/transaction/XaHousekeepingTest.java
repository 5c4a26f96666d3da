package io.levee.activemq.transaction;

import static io.levee.Branches.xid;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.Branches;
import io.levee.Jms;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.XaBrokerCase;
import io.levee.cli.Levee;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of a branch's messages when consumers go, and when somebody tidies up. */
final class XaHousekeepingTest extends XaBrokerCase {

  private void purge() throws Exception {
    queue().purge();
  }

  private org.apache.activemq.broker.region.Queue queue() throws Exception {
    return (org.apache.activemq.broker.region.Queue)
        broker.getDestination(new ActiveMQQueue(QUEUE));
  }

  @Test
  void whatABranchTookIsGivenToNobodyWhenItsConsumerIsGone() throws Exception {
    put("taken", "free");
    prepareTake(1, "taken");
    connection.close();
    connect();
    assertThat(drain()).containsExactly("free");
    resource.rollback(xid(1));
    assertThat(drain()).containsExactly("taken");
  }

  @Test
  void aQueueThatABranchNeedsIsNotRemovedAndGoesOnWorking() throws Exception {
    put("taken", "free");
    prepareTake(1, "taken");
    assertThatThrownBy(() -> broker.getAdminView().removeQueue(QUEUE))
        .isInstanceOf(JMSException.class)
        .hasMessageContaining("queue://orders cannot be removed while an XA branch uses it")
        .hasMessageContaining(branch(1));
    put("later");
    assertThat(drain()).containsExactly("free", "later");
    resource.commit(xid(1), false);
    broker.getAdminView().removeQueue(QUEUE);
    put("new");
    assertThat(drain()).containsExactly("new");
  }

  @Test
  void aPurgeLeavesABranchWhatItTook() throws Exception {
    put("taken", "free");
    prepareTake(1, "taken");
    purge();
    assertThat(drain()).isEmpty();
    assertThat(listed()).containsExactly(branch(1) + " PREPARED");
    resource.commit(xid(1), false);
    restart("0");
    assertThat(drain()).isEmpty();
  }

  @Test
  void whatWasPurgedDoesNotComeBackWithARollback() throws Exception {
    put("taken", "free");
    prepareTake(1, "taken");
    purge();
    resource.rollback(xid(1));
    assertThat(drain()).isEmpty();
    restart("0");
    assertThat(drain()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatWasPurgedDoesNotComeBackAfterARestart(boolean commit) throws Exception {
    put("taken", "free");
    prepareTake(1, "taken");
    purge();
    restart("0");
    put("later");
    if (commit) {
      resource.commit(xid(1), false);
    } else {
      resource.rollback(xid(1));
    }
    assertThat(queue().getDestinationStatistics().getMessages().getCount()).isOne();
    assertThat(drain()).containsExactly("later");
    restart("0");
    assertThat(drain()).isEmpty();
    assertThat(storedBytes()).isZero();
  }

  @Test
  void whatWasPurgedDoesNotComeBackWithARollbackOfTheStoppedStore() throws Exception {
    put("taken");
    prepareTake(1, "taken");
    purge();
    Path store = ((LeveePersistenceAdapter) broker.getPersistenceAdapter()).getDirectory().toPath();
    connection.close();
    broker.stop();
    assertThat(Levee.run("xa", "rollback", store, "--all", "--yes").status()).isZero();
    restart("0");
    assertThat(drain()).isEmpty();
    assertThat(storedBytes()).isZero();
  }

  @Test
  void aQueueCountsTheBytesThatABranchHolds() throws Exception {
    put("taken");
    long bytes = storedBytes();
    prepareTake(1, "taken");
    assertThat(storedBytes()).isPositive().isEqualTo(bytes);
    resource.commit(xid(1), false);
    assertThat(storedBytes()).isZero();
  }

  private long storedBytes() throws Exception {
    return queue().getMessageStore().getMessageStoreStatistics().getMessageSize().getTotalSize();
  }

  @ParameterizedTest
  @CsvSource({
    "JMX, true, false",
    "JMX, true, true",
    "online, true, false",
    "online, false, false",
    "online, false, true",
    "stopped, false, false"
  })
  void everyPurgeReachesWhatABranchHolds(String how, boolean recovered, boolean restartsAfter)
      throws Exception {
    put("taken", "free");
    prepareTake(1, "taken");
    if (recovered) {
      restart("0");
    }
    Path store = adapter.getDirectory().toPath();
    switch (how) {
      case "JMX" -> purge();
      case "online" -> assertPurgesTwo(Levee.run("purge", store, QUEUE, "--online", "--yes"));
      default -> {
        connection.close();
        broker.stop();
        assertPurgesTwo(Levee.run("purge", store, QUEUE, "--yes"));
        restart("0");
      }
    }
    if (restartsAfter) {
      restart("0");
    }
    put("later");

    resource.rollback(xid(1));

    assertThat(queue().getDestinationStatistics().getMessages().getCount()).isOne();
    assertThat(drain()).containsExactly("later");
    restart("0");
    assertThat(storedBytes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSecondPurgeDoesNotFailOnWhatTheFirstHasTaken(boolean restarts) throws Exception {
    put("taken", "free");
    prepareTake(1, "taken");
    Path store = adapter.getDirectory().toPath();
    assertPurgesTwo(Levee.run("purge", store, QUEUE, "--online", "--yes"));
    if (restarts) {
      restart("0");
    }
    put("later");

    assertPurgesTwo(Levee.run("purge", store, QUEUE, "--online", "--yes"));

    resource.rollback(xid(1));
    assertThat(queue().getDestinationStatistics().getMessages().getCount()).isZero();
    assertThat(drain()).isEmpty();
  }

  private static void assertPurgesTwo(Levee.Result result) {
    assertThat(result.assertDone().text()).contains("Deleted 2 messages");
  }

  @Test
  void aPurgeSparesWhatTheSameBranchHoldsInAnotherQueue() throws Exception {
    ActiveMQQueue other = new ActiveMQQueue("other");
    put("purged");
    try (Connection direct = Jms.started(uri())) {
      Jms.send(direct.createSession(), other, "spared");
    }
    Branches.prepareBranch(
        resource,
        xid(1),
        () -> {
          Jms.nextMessage(session.createConsumer(session.createQueue(QUEUE)));
          Jms.nextMessage(session.createConsumer(other));
        });
    restart("0");

    purge();
    resource.rollback(xid(1));

    assertThat(drain()).isEmpty();
    try (Connection direct = Jms.started(uri())) {
      assertThat(Jms.nextText(direct.createSession().createConsumer(other))).isEqualTo("spared");
    }
  }

  @Test
  void aSubscriptionThatABranchNeedsIsNotRemovedAndGoesOnWorking() throws Exception {
    connection.close();
    connection = new ActiveMQXAConnectionFactory(uri()).createXAConnection();
    connection.setClientID("client");
    connection.start();
    session = connection.createXASession();
    resource = session.getXAResource();
    Topic topic = session.createTopic("prices");
    resource.start(xid(1), XAResource.TMNOFLAGS);
    try (MessageConsumer consumer = session.createDurableSubscriber(topic, "a")) {
      publish(topic, "first");
      assertThat(((TextMessage) consumer.receive(60_000)).getText()).isEqualTo("first");
      resource.end(xid(1), XAResource.TMSUCCESS);
      resource.prepare(xid(1));
    }
    assertThatThrownBy(() -> session.createDurableSubscriber(topic, "a", "n = 1", false))
        .hasMessageContaining("cannot be changed while an XA branch uses it");
    assertThatThrownBy(() -> session.unsubscribe("a"))
        .isInstanceOf(JMSException.class)
        .hasMessageContaining("cannot be removed while an XA branch uses it");
    publish(topic, "second");
    resource.commit(xid(1), false);
    session.unsubscribe("a");
  }

  /** Two consumers have all that is free, some of it in a message group, when the rest comes. */
  @Test
  void whatARecoveredBranchGivesBackReachesTheConsumersThatAreThere() throws Exception {
    try (Connection direct = new ActiveMQConnectionFactory(uri()).createConnection();
        Session plain = direct.createSession(false, Session.AUTO_ACKNOWLEDGE);
        MessageProducer producer = plain.createProducer(plain.createQueue(QUEUE))) {
      for (int number = 0; number < 8; number++) {
        TextMessage message = plain.createTextMessage("m" + number);
        if (number % 2 == 0) {
          message.setStringProperty("JMSXGroupID", "even");
        }
        producer.send(message, DeliveryMode.PERSISTENT, number == 5 ? 9 : 4, 0);
      }
    }
    prepareTake(1, "m0");
    prepareTake(2, "m1");
    restart("0");
    Queue<String> received = new ConcurrentLinkedQueue<>();
    try (Connection direct = new ActiveMQConnectionFactory(uri()).createConnection()) {
      for (int number = 0; number < 2; number++) {
        Session plain = direct.createSession(false, Session.AUTO_ACKNOWLEDGE);
        plain
            .createConsumer(plain.createQueue(QUEUE))
            .setMessageListener(message -> received.add(text(message)));
      }
      direct.start();
      await().until(() -> received.size() == 6);
      resource.rollback(xid(1));
      manage("rollbackBranch", 2);
      await().until(() -> received.size() >= 8);
    }
    assertThat(drain()).isEmpty();
    assertThat(received).containsExactlyInAnyOrder("m0", "m1", "m2", "m3", "m4", "m5", "m6", "m7");
    resource.forget(xid(2));
  }

  private static String text(Message message) {
    try {
      return ((TextMessage) message).getText();
    } catch (JMSException e) {
      throw new IllegalStateException(e);
    }
  }

  private void publish(Topic topic, String text) throws Exception {
    try (Connection direct = new ActiveMQConnectionFactory(uri()).createConnection();
        Session plain = direct.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
      plain.createProducer(topic).send(plain.createTextMessage(text));
    }
  }
}
