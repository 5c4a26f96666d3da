package io.levee.activemq.limit;

import static io.levee.Jms.nextMessage;
import static io.levee.Tasks.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.FaultCase;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.usage.MemoryUsage;

/**
 * Backlogs of several times the broker's memory. A send that finds the memory full fails, so every
 * send also checks that there is room.
 */
abstract class MemoryCase extends FaultCase {

  static final int MEMORY_BYTES = 2 << 20;

  /** With the broker's overhead, 1 % of the memory. */
  static final int BODY_BYTES = 19 << 10;

  static final ActiveMQQueue DEAD_LETTERS = new ActiveMQQueue("ActiveMQ.DLQ");

  final PolicyEntry policy = new PolicyEntry();
  Session sender;

  MemoryCase() {
    policy.setExpireMessagesPeriod(0); // the scan would hide a missing wake-up
  }

  void startBroker() throws Exception {
    broker.getSystemUsage().getMemoryUsage().setLimit(MEMORY_BYTES);
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    broker.setAdvisorySupport(false);
    broker.setDestinationPolicy(new PolicyMap());
    broker.getDestinationPolicy().setDefaultEntry(policy);
    start();
    sender = connect("sender").createSession(Session.SESSION_TRANSACTED);
  }

  void reachTheMark() throws JMSException {
    ActiveMQQueue abandoned = new ActiveMQQueue("abandoned");
    ActiveMQQueue held = new ActiveMQQueue("held");
    publish(abandoned, 0, 80);
    connectLocally("holder").createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(held);
    publish(held, 0, 3);
    assertThat(memoryPercent()).isBetween(70, 72);
  }

  void restart() throws Exception {
    disconnect();
    stop();
    startBroker();
  }

  Connection connect(String name) throws JMSException {
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(address());
    factory.setAlwaysSyncSend(true);
    factory.setClientID(name);
    return open(factory);
  }

  /** A client in the broker's heap, where its messages stay until it acknowledges them. */
  Connection connectLocally(String name) throws JMSException {
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(broker.getVmConnectorURI());
    factory.setAlwaysSyncSend(true);
    factory.setClientID(name);
    return open(factory);
  }

  /** Takes memory that the broker cannot free, as non-persistent messages would. */
  void occupy(int percent) {
    MemoryUsage usage = broker.getSystemUsage().getMemoryUsage();
    if (percent > 0) {
      usage.increaseUsage(MEMORY_BYTES / 100L * percent + percent);
    } else {
      usage.decreaseUsage(MEMORY_BYTES / 100L * -percent - percent);
    }
  }

  long inFlight(ActiveMQQueue queue) throws Exception {
    return region(queue).getDestinationStatistics().getInflight().getCount();
  }

  static List<ActiveMQQueue> queues(int count) {
    return IntStream.range(0, count).mapToObj(i -> new ActiveMQQueue("q" + i)).toList();
  }

  void publish(Destination destination, int from, int to) throws JMSException {
    for (int number = from; number < to; number++) {
      send(destination, number, 0);
      if (number % 2 == 1 || number == to - 1) {
        sender.commit();
      }
    }
  }

  void send(Destination destination, int number, long timeToLive) throws JMSException {
    try (MessageProducer producer = sender.createProducer(destination)) {
      producer.send(message(sender, number), DeliveryMode.PERSISTENT, 4, timeToLive);
    }
  }

  static BytesMessage message(Session session, int number) throws JMSException {
    BytesMessage message = session.createBytesMessage();
    message.writeInt(number);
    message.writeBytes(new byte[BODY_BYTES]);
    return message;
  }

  /** A message that can be added to the store without the broker. */
  ActiveMQBytesMessage storable(ActiveMQDestination destination, int number) throws JMSException {
    ActiveMQBytesMessage message = (ActiveMQBytesMessage) message(sender, number);
    message.setMessageId(new MessageId("ID:crashed:1:1:1", number));
    message.setProducerId(message.getMessageId().getProducerId());
    message.setDestination(destination);
    message.setPersistent(true);
    message.storeContent();
    return message;
  }

  static int receive(MessageConsumer consumer) throws JMSException {
    return ((BytesMessage) nextMessage(consumer)).readInt();
  }

  static void expect(MessageConsumer consumer, int from, int to) throws JMSException {
    for (int number = from; number < to; number++) {
      assertThat(receive(consumer)).isEqualTo(number);
    }
  }

  void assertDelivers(ActiveMQQueue queue, int from, int to) throws Exception {
    inSession(session -> expect(session.createConsumer(queue), from, to));
  }

  void assertFlows() throws Exception {
    inSession(session -> {
      MessageConsumer consumer = session.createConsumer(QUEUE);
      for (int number = 0; number < 10; number += 2) {
        publish(QUEUE, number, number + 2);
        expect(consumer, number, number + 2);
      }
    });
  }

  /** A duplicate or a dead letter would still be stored. */
  void assertNothingIsLeft() throws Exception {
    for (var destination : broker.getBroker().getDestinationMap().values()) {
      until(() -> destination.getMessageStore().getMessageCount() == 0);
      assertThat(destination.getDestinationStatistics().getDuplicateFromStore().getCount())
          .isZero();
    }
    until(() -> broker.getSystemUsage().getMemoryUsage().getUsage() == 0);
  }

  int memoryPercent() {
    return broker.getSystemUsage().getMemoryUsage().getPercentUsage();
  }

  Queue region(ActiveMQQueue queue) throws Exception {
    return (Queue) broker.getDestination(queue);
  }
}
