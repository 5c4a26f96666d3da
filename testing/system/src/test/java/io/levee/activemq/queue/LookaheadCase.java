package io.levee.activemq.queue;

import static io.levee.Tasks.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.system.Setups;
import io.levee.system.TestBroker;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;

/** A broker with a small page and little memory, and clients of one queue. */
abstract class LookaheadCase {

  static final ActiveMQQueue QUEUE = new ActiveMQQueue("work");
  static final String WANTED = "JMSType = 'wanted'";
  static final int PAGE = 10;
  static final int BACKLOG = 100;

  /** Changes a message or its producer before the send. */
  interface Detail {
    void apply(int number, Message message, MessageProducer producer) throws JMSException;
  }

  @TempDir Path directory;
  @AutoClose TestBroker broker;
  int bodyBytes = 100;

  void start(Consumer<PolicyEntry> more) throws Exception {
    broker =
        TestBroker.levee(directory)
            .with(service -> {
              service.getSystemUsage().getMemoryUsage().setLimit(2 << 20);
              PolicyEntry policy = Setups.defaultPolicy(service);
              policy.setMaxPageSize(PAGE);
              policy.setExpireMessagesPeriod(0); // the scan would hide a missing wake-up
              more.accept(policy);
            });
    broker.start();
  }

  void start() throws Exception {
    start(_ -> {});
  }

  Queue queue() throws Exception {
    return (Queue) broker.service().getDestination(QUEUE);
  }

  Session session(int prefetch, int mode) throws JMSException {
    return broker.connect("jms.prefetchPolicy.all=" + prefetch).createSession(mode);
  }

  MessageConsumer consumer(int prefetch, String selector) throws JMSException {
    return session(prefetch, Session.AUTO_ACKNOWLEDGE).createConsumer(QUEUE, selector);
  }

  void send(String type, int from, int to) throws JMSException {
    send(type, from, to, (_, _, _) -> {});
  }

  void send(String type, int from, int to, Detail detail) throws JMSException {
    try (Connection connection = broker.connect("")) {
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      MessageProducer producer = session.createProducer(QUEUE);
      producer.setDeliveryMode(DeliveryMode.PERSISTENT);
      int batch = 200_000 / (bodyBytes + 1024);
      for (int number = from; number < to; number++) {
        Message message = message(session, type, number);
        detail.apply(number, message, producer);
        producer.send(message);
        if (number % batch == 0 || number == to - 1) {
          session.commit();
        }
      }
    }
  }

  Message message(Session session, String type, int number) throws JMSException {
    BytesMessage message = session.createBytesMessage();
    message.writeBytes(new byte[bodyBytes]);
    message.setJMSType(type);
    message.setIntProperty("number", number);
    return message;
  }

  int receive(MessageConsumer consumer) throws JMSException {
    Message message = consumer.receive(TestBroker.LIMIT.toMillis());
    assertThat(message).isNotNull();
    if (message instanceof BytesMessage bytes) {
      assertThat(bytes.getBodyLength()).isEqualTo(bodyBytes);
    }
    return message.getIntProperty("number");
  }

  void expect(MessageConsumer consumer, int from, int to) throws JMSException {
    for (int number = from; number < to; number++) {
      assertThat(receive(consumer)).isEqualTo(number);
    }
  }

  void expectAndClose(MessageConsumer consumer, int from, int to) throws Exception {
    expect(consumer, from, to);
    consumer.close();
    awaitClose();
  }

  /** A client's close has no reply, so a consumer on another connection could overtake it. */
  void awaitClose() {
    until(() -> queue().getConsumers().isEmpty());
  }

  /** Drains the queue, after which each of its counts must be zero. */
  void assertOnlyLeft(int from, int to) throws Exception {
    Queue queue = queue();
    until(() -> queue.getPendingMessageCount() == to - from);
    expect(consumer(10, null), from, to);
    until(() -> queue.getPendingMessageCount() == 0);
    until(() -> queue.getMemoryUsage().getUsage() == 0);
    assertThat(queue.getMessageStore().getMessageCount()).isZero();
    assertThat(queue.getMessages().size()).isZero();
    assertThat(queue.getDestinationStatistics().getDuplicateFromStore().getCount()).isZero();
  }
}
