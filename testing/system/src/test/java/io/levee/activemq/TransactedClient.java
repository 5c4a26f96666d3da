package io.levee.activemq;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.Branches;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.util.SplittableRandom;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.command.ActiveMQDestination;

/** A client with one local or XA transaction at a time. */
public final class TransactedClient implements AutoCloseable {

  public enum Kind {
    LOCAL,
    XA_ONE_PHASE,
    XA_TWO_PHASE
  }

  public final ActiveMQConnection connection;
  public final Session session;
  private final Kind kind;
  private int number;

  public TransactedClient(String url, Kind kind) throws JMSException {
    this.kind = kind;
    ActiveMQConnectionFactory factory =
        kind == Kind.LOCAL
            ? new ActiveMQConnectionFactory(url)
            : new ActiveMQXAConnectionFactory(url);
    factory.setWatchTopicAdvisories(false);
    connection = (ActiveMQConnection) factory.createConnection();
    connection.start();
    session = connection.createSession(true, Session.SESSION_TRANSACTED);
  }

  XAResource resource() {
    return ((XASession) session).getXAResource();
  }

  Xid xid() {
    return Branches.xid(number);
  }

  public void begin() throws XAException {
    number++;
    if (kind != Kind.LOCAL) {
      resource().start(xid(), XAResource.TMNOFLAGS);
    }
  }

  public void prepare() throws XAException {
    resource().end(xid(), XAResource.TMSUCCESS);
    resource().prepare(xid());
  }

  public void commit() throws JMSException, XAException {
    switch (kind) {
      case LOCAL -> session.commit();
      case XA_ONE_PHASE -> {
        resource().end(xid(), XAResource.TMSUCCESS);
        resource().commit(xid(), true);
      }
      case XA_TWO_PHASE -> {
        prepare();
        commitPrepared();
      }
    }
  }

  public void commitPrepared() throws XAException {
    resource().commit(xid(), false);
  }

  public void rollback() throws JMSException, XAException {
    if (kind == Kind.LOCAL) {
      session.rollback();
    } else {
      resource().end(xid(), XAResource.TMSUCCESS);
      resource().rollback(xid());
    }
  }

  /** Sends numbered messages, and returns when the broker has processed them. */
  public void send(ActiveMQDestination to, int count, int bodyBytes, int propertyBytes)
      throws JMSException {
    send(to, count, bodyBytes, propertyBytes, 0);
  }

  /** The same with a delay, unless that is 0. */
  public void send(
      ActiveMQDestination to, int count, int bodyBytes, int propertyBytes, long delayMillis)
      throws JMSException {
    MessageProducer producer = session.createProducer(to);
    for (int n = 0; n < count; n++) {
      BytesMessage message = session.createBytesMessage();
      message.writeBytes(body(n, bodyBytes));
      message.setStringProperty("text", n + "x".repeat(propertyBytes));
      if (delayMillis > 0) {
        message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, delayMillis);
      }
      producer.send(message);
    }
    session.createProducer(to).close(); // a round trip
  }

  /** Asserts that {@code consumer} receives what {@link #send} sent, in order. */
  public static void expect(MessageConsumer consumer, int count, int bodyBytes, int propertyBytes)
      throws JMSException {
    for (int n = 0; n < count; n++) {
      BytesMessage message = (BytesMessage) consumer.receive(60_000);
      assertThat(message.getStringProperty("text")).isEqualTo(n + "x".repeat(propertyBytes));
      byte[] body = new byte[(int) message.getBodyLength()];
      message.readBytes(body);
      assertThat(body).isEqualTo(body(n, bodyBytes));
    }
  }

  private static byte[] body(int n, int bytes) {
    byte[] body = new byte[bytes];
    new SplittableRandom(n).nextBytes(body);
    return body;
  }

  @Override
  public void close() throws JMSException {
    connection.close();
  }
}
