package io.levee.activemq.logtopic;

import static io.levee.Branches.prepareBranch;
import static io.levee.Branches.xid;
import static io.levee.BrokerSetups.compositeQueue;
import static io.levee.BrokerSetups.logPolicy;
import static io.levee.BrokerSetups.setVirtual;
import static io.levee.Jms.receive;
import static io.levee.Jms.started;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.ReplayCase;
import io.levee.activemq.TopicLogPlugin;
import io.levee.activemq.TopicLogPolicy;
import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.virtual.CompositeQueue;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.usage.MemoryUsage;
import org.junit.jupiter.api.Test;

/** What is kept of the messages that reach a topic, whichever way they come. */
final class TopicLogTest extends ReplayCase {

  @Override
  public void configure(BrokerService toBeStarted) {
    TopicLogPolicy brief = logPolicy("news.short");
    brief.setRetainMessages(2);
    brief.setRetainBytes("64kb");
    plugin.setPolicies(List.of(logPolicy("news.>"), brief));
    CompositeQueue forwarding = compositeQueue("inbox", List.of(new ActiveMQTopic(TOPIC)));
    setVirtual(toBeStarted, forwarding);
  }

  private XAConnection connectXa() throws Exception {
    return started(new ActiveMQXAConnectionFactory(uri()).createXAConnection());
  }

  private static void prepare(XASession branch, int number, String text) throws Exception {
    XAResource resource = branch.getXAResource();
    assertThat(prepareBranch(resource, xid(number), () -> send(branch, TOPIC, text)))
        .isEqualTo(XAResource.XA_OK);
  }

  @Test
  void aDistributedTransactionIsKeptAtItsCommit() throws Exception {
    MessageConsumer consumer = replay(FROM_BEGINNING);
    try (XAConnection managed = connectXa();
        XASession branch = managed.createXASession()) {
      prepare(branch, 1, "committed");
      prepare(branch, 2, "rolled back");
      send("before the commit");
      branch.getXAResource().rollback(xid(2));
      branch.getXAResource().commit(xid(1), false);
    }
    assertThat(receive(consumer, 2)).containsExactly("before the commit", "committed");
    assertThat(receiveAll(consumer)).isEmpty();
  }

  @Test
  void aPreparedTransactionIsKeptWhenItIsCommittedAfterARestart() throws Exception {
    try (XAConnection managed = connectXa();
        XASession branch = managed.createXASession()) {
      prepare(branch, 1, "in doubt");
    }
    restart();
    MessageConsumer consumer = replay(FROM_BEGINNING);
    send("before the commit");
    try (XAConnection managed = connectXa();
        XASession branch = managed.createXASession()) {
      assertThat(branch.getXAResource().recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN))
          .hasSize(1);
      branch.getXAResource().commit(xid(1), false);
    }
    assertThat(receive(consumer, 2)).containsExactly("before the commit", "in doubt");
  }

  @Test
  void oneMessageForSeveralTopicsIsKeptInEach() throws Exception {
    send(session, "news.a,news.b", "both");
    assertThat(history("news.a", 1)).containsExactly("both");
    assertThat(history("news.b", 1)).containsExactly("both");
  }

  @Test
  void whatAnotherDestinationForwardsIsKept() throws Exception {
    try (MessageProducer producer = session.createProducer(session.createQueue("inbox"))) {
      producer.send(session.createTextMessage("forwarded"));
    }
    assertThat(receive(replay(FROM_BEGINNING), 1)).containsExactly("forwarded");
  }

  @Test
  void aMessageThatIsSentAgainForWantOfAnAnswerIsKeptOnce() throws Exception {
    try (MessageProducer producer = session.createProducer(session.createTopic(TOPIC))) {
      TextMessage message = session.createTextMessage("once");
      producer.send(message);
      ActiveMQMessage again = (ActiveMQMessage) ((ActiveMQMessage) message).copy();
      again.setProducerId(again.getMessageId().getProducerId());
      ((ActiveMQConnection) connection).syncSendPacket(again);
    }
    assertThat(receiveAll(replay(FROM_BEGINNING))).containsExactly("once");
  }

  @Test
  void theClosestPolicySaysHowMuchIsKept() throws Exception {
    send(session, "news.short", numbered(1, 5));
    send(session, "news.long", numbered(1, 5));
    assertThat(history("news.short", 2)).containsExactly("4", "5");
    assertThat(history("news.long", 5)).containsExactly(numbered(1, 5));
  }

  private List<String> history(String topic, int count) throws JMSException {
    return receive(session.createConsumer(session.createTopic(topic), FROM_BEGINNING), count);
  }

  @Test
  void aLargeMessageIsKeptWhole() throws Exception {
    String large = "0123456789abcdef".repeat(1 << 17);
    send(large, large, large, large);
    assertThat(receive(replay(FROM_BEGINNING), 4)).containsExactly(large, large, large, large);
  }

  @Test
  void aDurableSubscriptionThatMovesLeavesNothingBehind() throws Exception {
    try (Connection named = connect("?jms.clientID=reader");
        Session own = named.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
      own.createDurableSubscriber(own.createTopic("news.a"), "place").close();
      own.createDurableSubscriber(own.createTopic("news.b"), "place").close();
      send(session, "news.a", "for nobody");
      try (MessageConsumer back = own.createDurableSubscriber(own.createTopic("news.a"), "place")) {
        send(session, "news.a", "for the reader");
        assertThat(receive(back, 1)).containsExactly("for the reader");
      }
    }
  }

  /** The broker goes on with the former subscription, which would settle what it does not want. */
  @Test
  void aDurableSubscriptionWithAnotherSelectorWaitsForWhatItWantsNow() throws Exception {
    try (Connection named = connect("?jms.clientID=reader");
        Session own = named.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
      Topic topic = own.createTopic(TOPIC);
      own.createDurableSubscriber(topic, "colors", "color = 'red'", false).close();
      own.createDurableSubscriber(topic, "colors", "color = 'blue'", false).close();
      TextMessage blue = own.createTextMessage("blue");
      blue.setStringProperty("color", "blue");
      own.createProducer(topic).send(blue);
    }
    restart();
    try (Connection named = connect("?jms.clientID=reader");
        Session own = named.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
      assertThat(
              receive(
                  own.createDurableSubscriber(
                      own.createTopic(TOPIC), "colors", "color = 'blue'", false),
                  1))
          .containsExactly("blue");
    }
  }

  @Test
  void whatIsRefusedForWantOfMemoryIsNotKept() throws Exception {
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    MemoryUsage memory = broker.getSystemUsage().getMemoryUsage();
    memory.increaseUsage(memory.getLimit());
    assertThatThrownBy(() -> send("too much"))
        .isInstanceOf(JMSException.class)
        .hasMessageContaining("Usage Manager memory limit");
    memory.decreaseUsage(memory.getLimit());
    assertThat(receiveAll(replay(FROM_BEGINNING))).isEmpty();
  }

  @Test
  void aFullStoreRefusesWhatWouldBeKept() throws Exception {
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    broker.getSystemUsage().getStoreUsage().setLimit(1);
    assertThatThrownBy(() -> send("too much"))
        .isInstanceOf(JMSException.class)
        .hasMessageContaining("cannot append to log topic news");
    broker.getSystemUsage().getStoreUsage().setLimit(0);
    assertThat(receiveAll(replay(FROM_BEGINNING))).isEmpty();
  }

  @Test
  void withoutALeveeStoreTheBrokerDoesNotStart() {
    BrokerService other = TestBroker.bareService();
    other.setPersistent(false);
    other.setPlugins(new BrokerPlugin[] {new TopicLogPlugin()});
    assertThatThrownBy(other::start)
        .hasMessageContaining("set its persistenceAdapter to io.levee.activemq.LeveePersistence")
        .hasMessageContaining("Remove the plug-in");
  }

  @Test
  void aMessageThatIsLargerThanItsTopicKeepsIsRefusedToItsSender() throws Exception {
    String large = "x".repeat(100_000);
    assertThatThrownBy(() -> send(session, "news.short", large))
        .isInstanceOf(JMSException.class)
        .hasMessageContaining("TOPIC_MESSAGE_TOO_LARGE");
    CountDownLatch told = new CountDownLatch(1);
    Connection hasty = connect("?jms.useAsyncSend=true");
    hasty.setExceptionListener(refusal -> told.countDown());
    Session own = hasty.createSession(false, Session.AUTO_ACKNOWLEDGE);
    own.createProducer(own.createTopic("news.short")).send(own.createTextMessage(large));
    assertThat(told.await(60, TimeUnit.SECONDS)).isTrue();
    send(own, "news.short", "small");
    hasty.close();
    assertThat(history("news.short", 1)).containsExactly("small");
  }

  @Test
  void aPolicyWithoutATopicIsRefused() {
    assertThatThrownBy(() -> plugin.setPolicies(List.of(new TopicLogPolicy())))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("needs a topic, such as news or news.>, but its destination is null");
  }
}
