package io.levee.installed;

import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULED_DELAY;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULED_PERIOD;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULED_REPEAT;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULER_ACTION;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULER_ACTION_BROWSE;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULER_MANAGEMENT_DESTINATION;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.file.Path;
import java.time.Duration;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.XATransactionId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The zips on the oldest and the newest ActiveMQ, with logins and one store. */
@Tag("slow")
final class ActiveMqUpgradeTest {

  private static final String USER = "shop";
  private static final String PASSWORD = "secret";
  private static final Queue ORDERS = new ActiveMQQueue("orders");
  private static final Queue INVOICES = new ActiveMQQueue("invoices");
  private static final Topic NEWS = new ActiveMQTopic("news");
  private static final Topic TICKS = new ActiveMQTopic("ticks");

  @Test
  void aStoreKilledUnderActiveMq5OpensWholeUnderTheNewest(@TempDir Path directory)
      throws Exception {
    Configuration configuration =
        Configuration.released().onFreeLocalPorts().withLogin(USER, PASSWORD);
    Installation five = Installation.make(directory, ActiveMq.FIVE);
    five.addLevee(Zip.BROKER_ACTIVEMQ5);
    five.configure(configuration);
    try (InstalledBroker broker = InstalledBroker.start(five)) {
      assertThat(broker.console()).contains("Apache ActiveMQ 5.19.");
      try (XAConnection connection = connect(broker)) {
        fill(connection.createXASession());
      }
      broker.kill();
    }
    Terminal terminal = five.terminal();
    assertThat(terminal.output("levee browse levee orders")).contains("order 3");

    Installation newest = five.upgradeTo(ActiveMq.NEWEST);
    newest.addLevee();
    newest.configure(configuration);
    try (InstalledBroker broker = InstalledBroker.start(newest);
        XAConnection connection = connect(broker)) {
      assertThat(broker.console()).contains("Apache ActiveMQ 6.4.", "last stop: not clean");
      XASession session = connection.createXASession();
      assertMessagesAndBranch(session);
      assertScheduledMessages(session);
    }
  }

  private static void fill(XASession session) throws Exception {
    session.createDurableSubscriber(NEWS, "reader").close();
    send(session, NEWS, "news 1", "news 2");
    send(session, ORDERS, "order 1", "order 2", "order 3");

    Message tomorrow = session.createTextMessage("tomorrow");
    tomorrow.setLongProperty(AMQ_SCHEDULED_DELAY, Duration.ofDays(1).toMillis());
    session.createProducer(ORDERS).send(tomorrow);
    // It repeats, so it is due after the upgrade however long that takes.
    Message tick = session.createTextMessage("tick");
    tick.setLongProperty(AMQ_SCHEDULED_PERIOD, 200);
    tick.setIntProperty(AMQ_SCHEDULED_REPEAT, 1000);
    session.createProducer(TICKS).send(tick);

    XAResource resource = session.getXAResource();
    resource.start(branch(), XAResource.TMNOFLAGS);
    assertThat(receive(session.createConsumer(ORDERS))).isEqualTo("order 1");
    send(session, INVOICES, "invoice 1");
    resource.end(branch(), XAResource.TMSUCCESS);
    resource.prepare(branch());
  }

  private static void assertMessagesAndBranch(XASession session) throws Exception {
    assertHolds(session, NEWS, "news 1", "news 2");
    assertHolds(session, ORDERS, "order 2", "order 3");
    assertHolds(session, INVOICES);

    XAResource resource = session.getXAResource();
    assertThat(resource.recover(XAResource.TMSTARTRSCAN)).containsExactly(branch());
    resource.commit(branch(), false);
    assertHolds(session, INVOICES, "invoice 1");
    assertHolds(session, ORDERS);
  }

  private static void assertScheduledMessages(Session session) throws JMSException {
    assertThat(receive(session.createConsumer(TICKS))).isEqualTo("tick");

    Message request = session.createMessage();
    request.setStringProperty(AMQ_SCHEDULER_ACTION, AMQ_SCHEDULER_ACTION_BROWSE);
    request.setJMSReplyTo(session.createTemporaryQueue());
    MessageConsumer jobs = session.createConsumer(request.getJMSReplyTo());
    session.createProducer(new ActiveMQTopic(AMQ_SCHEDULER_MANAGEMENT_DESTINATION)).send(request);
    String job;
    do {
      job = receive(jobs);
    } while (job.equals("tick"));
    assertThat(job).isEqualTo("tomorrow");
  }

  /** Consumes exactly {@code texts}. A new last message shows the end without a timeout. */
  private static void assertHolds(Session session, Destination destination, String... texts)
      throws JMSException {
    send(session, destination, "end");
    try (MessageConsumer consumer =
        destination instanceof Topic topic
            ? session.createDurableSubscriber(topic, "reader")
            : session.createConsumer(destination)) {
      for (String text : texts) {
        assertThat(receive(consumer)).isEqualTo(text);
      }
      assertThat(receive(consumer)).isEqualTo("end");
    }
  }

  private static XAConnection connect(InstalledBroker broker) throws Exception {
    // xaAckMode lets an XA session work outside a branch.
    ActiveMQXAConnectionFactory factory =
        new ActiveMQXAConnectionFactory(broker.url() + "?jms.xaAckMode=1");
    XAConnection connection = factory.createXAConnection(USER, PASSWORD);
    connection.setClientID(USER);
    connection.start();
    return connection;
  }

  private static void send(Session session, Destination destination, String... texts)
      throws JMSException {
    for (String text : texts) {
      session.createProducer(destination).send(session.createTextMessage(text));
    }
  }

  private static String receive(MessageConsumer consumer) throws JMSException {
    TextMessage message = (TextMessage) consumer.receive(Duration.ofMinutes(1).toMillis());
    assertThat(message).as("the next message").isNotNull();
    return message.getText();
  }

  private static Xid branch() {
    XATransactionId id = new XATransactionId();
    id.setFormatId(1);
    id.setGlobalTransactionId(new byte[] {1});
    id.setBranchQualifier(new byte[] {1});
    return id;
  }
}
