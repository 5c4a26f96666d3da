package io.levee.compatibility.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.system.TestCluster;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnection;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.XATransactionId;
import org.apache.activemq.util.ServiceSupport;

/**
 * Work that one leader stores and a later one completes: scheduled messages and prepared XA
 * branches. Its {@code failover:} connections last through all changes.
 */
final class DeferredWork implements AutoCloseable {

  private static final ActiveMQQueue SCHEDULED = new ActiveMQQueue("scheduled");
  private static final ActiveMQQueue BRANCHES = new ActiveMQQueue("branches");
  private static final ActiveMQQueue FILLER = new ActiveMQQueue("filler");
  private static final List<Long> DELAYS_MILLIS = List.of(100L, 2_000L, 4_000L);
  private static final String END = "end";

  private final ActiveMQConnection connection;
  private final ActiveMQXAConnection xaConnection;
  private final Session session;
  private final MessageProducer producer;
  private final Map<String, XASession> prepared = new LinkedHashMap<>();
  private final List<String> committed = new ArrayList<>();
  private final List<List<String>> scheduled = new ArrayList<>();

  DeferredWork(String url) throws JMSException {
    connection = (ActiveMQConnection) new ActiveMQConnectionFactory(url).createConnection();
    xaConnection = (ActiveMQXAConnection) new ActiveMQXAConnectionFactory(url).createXAConnection();
    connection.start();
    session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
    producer = session.createProducer(null);
  }

  static XATransactionId xid(String name) {
    XATransactionId xid = new XATransactionId();
    xid.setFormatId(1);
    xid.setGlobalTransactionId(name.getBytes(UTF_8));
    xid.setBranchQualifier(new byte[] {1});
    return xid;
  }

  void schedule(String name) throws JMSException {
    List<String> texts = new ArrayList<>();
    for (long delay : DELAYS_MILLIS) {
      TextMessage message = session.createTextMessage(name + " after " + delay);
      message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, delay);
      producer.send(SCHEDULED, message);
      texts.add(message.getText());
    }
    scheduled.add(texts);
  }

  /** Prepares a branch that sends {@code name}. */
  void prepare(String name) throws JMSException, XAException {
    XASession branch = xaConnection.createXASession();
    XAResource resource = branch.getXAResource();
    resource.start(xid(name), XAResource.TMNOFLAGS);
    branch.createProducer(BRANCHES).send(branch.createTextMessage(name));
    resource.end(xid(name), XAResource.TMSUCCESS);
    assertThat(resource.prepare(xid(name))).isEqualTo(XAResource.XA_OK);
    prepared.put(name, branch);
  }

  /** Checks that the leader has exactly the prepared branches, and commits one. */
  void commit(String name) throws XAException {
    XAResource resource = prepared.get(name).getXAResource();
    assertThat(resource.recover(XAResource.TMSTARTRSCAN))
        .extracting(Xid::getGlobalTransactionId)
        .map(id -> new String(id, UTF_8))
        .containsExactlyInAnyOrderElementsOf(prepared.keySet());
    resource.commit(xid(name), false);
    prepared.remove(name);
    committed.add(name);
  }

  /** Stores 3 MiB, which is more than the Raft log retains. */
  void fillLog() throws JMSException {
    for (int i = 0; i < 24; i++) {
      BytesMessage message = session.createBytesMessage();
      message.writeBytes(new byte[128 << 10]);
      producer.send(FILLER, message);
    }
  }

  void assertEachArrivedOnceAndInOrder() throws JMSException {
    assertThat(drain(BRANCHES, committed.size())).isEqualTo(committed);
    List<String> all = scheduled.stream().flatMap(List::stream).toList();
    List<String> fired = drain(SCHEDULED, all.size());
    assertThat(fired).containsExactlyInAnyOrderElementsOf(all);
    scheduled.forEach(texts -> assertThat(fired).containsSubsequence(texts));
  }

  /** Waits for {@code expected} messages, and adds all others that the queue has by then. */
  private List<String> drain(ActiveMQQueue queue, int expected) throws JMSException {
    List<String> texts = new ArrayList<>();
    try (MessageConsumer consumer = session.createConsumer(queue)) {
      while (!texts.contains(END)) {
        if (texts.size() == expected) {
          producer.send(queue, session.createTextMessage(END));
        }
        TextMessage message = (TextMessage) consumer.receive(TestCluster.TIMEOUT.toMillis());
        assertThat(message).as("the message in %s after %s", queue, texts).isNotNull();
        texts.add(message.getText());
      }
    }
    return texts.subList(0, texts.size() - 1);
  }

  /** Drops the connections. A regular close would wait for a broker. */
  @Override
  public void close() {
    ServiceSupport.dispose(connection.getTransport());
    ServiceSupport.dispose(xaConnection.getTransport());
  }
}
