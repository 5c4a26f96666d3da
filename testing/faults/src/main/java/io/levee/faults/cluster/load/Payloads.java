package io.levee.faults.cluster.load;

import io.levee.faults.harness.Fault;
import io.levee.faults.history.Finding;
import io.levee.faults.history.Item;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** Converts between JMS messages and {@link Item}s. A body follows from producer and sequence. */
final class Payloads {
  private static final String PRODUCER = "producer";
  private static final String SEQUENCE = "sequence";

  /** More than one Raft entry holds. */
  private static final int HUGE_BYTES = 1_200_000;

  private Payloads() {}

  static Message create(Session session, String producer, long sequence) throws JMSException {
    BytesMessage message = session.createBytesMessage();
    message.setStringProperty(PRODUCER, producer);
    message.setLongProperty(SEQUENCE, sequence);
    message.writeBytes(body(producer, sequence));
    return message;
  }

  /** The deliveries that a message to {@code target} must cause. */
  static List<Item> items(Target target, String producer, long sequence) {
    return Arrays.stream(Route.values())
        .filter(route -> route.target() == target)
        .map(route -> new Item(route.name(), producer, sequence))
        .toList();
  }

  /** Throws if the body is not the one that was sent. */
  static Item read(Route route, Message message) throws JMSException {
    Item item =
        new Item(
            route.name(), message.getStringProperty(PRODUCER), message.getLongProperty(SEQUENCE));
    if (!Arrays.equals(message.getBody(byte[].class), body(item.producer(), item.sequence()))) {
      throw Finding.ALTERED.failure("The body of " + item + " differs from the one that was sent");
    }
    return item;
  }

  private static byte[] body(String producer, long sequence) {
    SplittableRandom random = new SplittableRandom(((long) producer.hashCode() << 32) + sequence);
    int draw = random.nextInt(2_000);
    int size = draw == 0 ? HUGE_BYTES : draw < 10 ? 100_000 : random.nextInt(1_000);
    if (producer.startsWith(Fault.label(Producer.Kind.LARGE_MESSAGES))) {
      size = (int) Math.pow(10, random.nextDouble(7, 8));
    }
    byte[] body = new byte[1 + size];
    random.nextBytes(body);
    return body;
  }
}
