package io.levee.faults.cluster.snapshot;

import io.levee.faults.cluster.BrokerCluster;
import io.levee.faults.cluster.BrokerProcess;
import io.levee.faults.cluster.CampaignFailure;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.apache.activemq.ActiveMQConnectionFactory;

/**
 * A queue of numbered messages whose random bodies follow from their numbers. Each call talks to
 * one broker, and fails if that broker does not stay the leader.
 */
final class Backlog {

  static final int BODY_BYTES = 1_024;

  private static final String QUEUE = "backlog";
  private static final int PER_TRANSACTION = 500;

  private long head;
  private long tail;

  long size() {
    return tail - head;
  }

  /** Fills a single store, and makes it the store of {@code node}. */
  void seed(BrokerProcess node, long count, Path directory)
      throws IOException, InterruptedException, JMSException {
    try (BrokerCluster single = BrokerCluster.in(directory).unreplicated().defaultJvm().build()) {
      BrokerProcess broker = single.start();
      append(broker, count, () -> {});
      broker.stop();
      Files.createDirectories(node.directory());
      Files.move(broker.directory().resolve("store"), node.directory().resolve("store"));
    }
  }

  /** Sends {@code count} messages, and calls {@code afterCommit} after each transaction. */
  void append(BrokerProcess broker, long count, Runnable afterCommit) throws JMSException {
    try (Connection connection = connect(broker)) {
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      MessageProducer producer = session.createProducer(session.createQueue(QUEUE));
      for (long sent = 1; sent <= count; sent++) {
        BytesMessage message = session.createBytesMessage();
        message.writeLong(tail);
        message.writeBytes(body(tail++));
        producer.send(message);
        if (sent % PER_TRANSACTION == 0 || sent == count) {
          session.commit();
          afterCommit.run();
        }
      }
    }
  }

  /** Consumes the oldest {@code count} messages, and checks their order and every byte. */
  void consume(BrokerProcess broker, long count) throws JMSException {
    try (Connection connection = connect(broker)) {
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      MessageConsumer consumer = session.createConsumer(session.createQueue(QUEUE));
      for (long received = 1; received <= count; received++) {
        check((BytesMessage) consumer.receive(BrokerCluster.TIMEOUT.toMillis()), head++);
        if (received % PER_TRANSACTION == 0 || received == count) {
          session.commit();
        }
      }
    }
  }

  private static void check(BytesMessage message, long expected) throws JMSException {
    if (message == null) {
      throw new CampaignFailure("Message " + expected + " of the backlog was not dispatched");
    }
    long number = message.readLong();
    if (number != expected) {
      throw new CampaignFailure("Expected message " + expected + " of the backlog, got " + number);
    }
    byte[] body = new byte[(int) message.getBodyLength() - Long.BYTES];
    message.readBytes(body);
    if (!Arrays.equals(body, body(number))) {
      throw new CampaignFailure("Message " + number + " of the backlog has another body");
    }
  }

  private static byte[] body(long number) {
    byte[] body = new byte[BODY_BYTES - Long.BYTES];
    new SplittableRandom(number).nextBytes(body);
    return body;
  }

  private static Connection connect(BrokerProcess broker) throws JMSException {
    Connection connection = new ActiveMQConnectionFactory(broker.url()).createConnection();
    connection.start();
    return connection;
  }
}
