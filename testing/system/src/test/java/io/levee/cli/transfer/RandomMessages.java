package io.levee.cli.transfer;

import jakarta.jms.BytesMessage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQSession;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.util.ByteSequence;

/** Seeded JMS messages of every type, and a description of all that a consumer receives. */
final class RandomMessages {

  private static final String UNITS =
      "abz 09\"\\/\n\r\t\0\u001b\u007f\u0085\u00e9\u20ac\u2028\ufeff\ufffd\ud83d\ude00";

  private final Random random;
  private int number;

  RandomMessages(long seed) {
    random = new Random(seed);
  }

  /** Sends messages whose property {@code n} counts up, and returns their ids. */
  List<String> send(Session session, ActiveMQDestination to, int count) throws JMSException {
    ActiveMQConnection connection = ((ActiveMQSession) session).getConnection();
    List<String> ids = new ArrayList<>();
    try (MessageProducer producer = session.createProducer(to)) {
      for (int i = 0; i < count; i++) {
        connection.setUseCompression(random.nextInt(3) == 0);
        Message message = body(session);
        headers(message);
        producer.send(
            message,
            DeliveryMode.PERSISTENT,
            random.nextInt(10),
            random.nextBoolean() ? 0 : 86_400_000);
        ids.add(message.getJMSMessageID());
      }
    }
    connection.setUseCompression(false);
    return ids;
  }

  private Message body(Session session) throws JMSException {
    return switch (random.nextInt(6)) {
      case 0 -> session.createTextMessage(random.nextInt(8) == 0 ? null : text());
      case 1 -> {
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(bytes(random.nextInt(10) == 0 ? 9_000 : 40));
        yield message;
      }
      case 2 -> {
        MapMessage message = session.createMapMessage();
        for (int i = random.nextInt(6); i > 0; i--) {
          message.setObject(random.nextInt(9) == 0 ? "k" + text() : "k" + i, value(11));
        }
        yield message;
      }
      case 3 -> {
        StreamMessage message = session.createStreamMessage();
        for (int i = random.nextInt(6); i > 0; i--) {
          message.writeObject(value(11));
        }
        yield message;
      }
      case 4 -> session.createObjectMessage(new Tripwire(random.nextLong()));
      default -> session.createMessage();
    };
  }

  private void headers(Message message) throws JMSException {
    message.setIntProperty("n", ++number);
    for (int i = random.nextInt(5); i > 0; i--) {
      message.setObjectProperty("p" + i, value(9));
    }
    if (random.nextBoolean()) {
      message.setObjectProperty("nested", Map.of("list", List.of(1L, "two")));
      message.setJMSCorrelationID(text());
      message.setJMSType(text());
      message.setJMSReplyTo(
          random.nextBoolean()
              ? new ActiveMQQueue("a,topic://b")
              : new org.apache.activemq.command.ActiveMQTempTopic("ID:c:1"));
      message.setStringProperty("JMSXGroupID", "g" + random.nextInt(3));
      message.setIntProperty("JMSXGroupSeq", 1 + random.nextInt(9));
    }
  }

  private Object value(int kinds) {
    return switch (random.nextInt(kinds)) {
      case 0 -> random.nextBoolean();
      case 1 -> (byte) random.nextInt();
      case 2 -> (short) random.nextInt();
      case 3 -> random.nextInt();
      case 4 -> random.nextLong() >> random.nextInt(64);
      case 5 -> Float.intBitsToFloat(random.nextInt());
      case 6 ->
          List.of(
                  Double.NaN,
                  -0.0,
                  Double.NEGATIVE_INFINITY,
                  1.0,
                  Double.longBitsToDouble(random.nextLong()))
              .get(random.nextInt(5));
      case 7 -> text();
      case 8 -> null;
      case 9 -> bytes(9);
      default -> UNITS.charAt(random.nextInt(UNITS.length()));
    };
  }

  private String text() {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(12); i > 0; i--) {
      text.append(UNITS.charAt(random.nextInt(UNITS.length())));
    }
    return text.toString();
  }

  private byte[] bytes(int bound) {
    byte[] bytes = new byte[random.nextInt(bound)];
    random.nextBytes(bytes);
    return bytes;
  }

  /** The stored bytes of content and properties, and every header that survives a redelivery. */
  static String describe(Message received) {
    ActiveMQMessage message = (ActiveMQMessage) received;
    return Arrays.asList(
            message.getJMSMessageID(),
            message.getClass(),
            message.getDestination(),
            message.getTimestamp(),
            message.getExpiration(),
            message.getPriority(),
            message.isPersistent(),
            message.getCorrelationId(),
            message.getType(),
            message.getReplyTo(),
            message.getGroupID(),
            message.getGroupSequence(),
            message.getOriginalDestination(),
            message.getProducerId(),
            message.getTransactionId(),
            message.getMessageId().getBrokerSequenceId(),
            message.getBrokerInTime(),
            message.isCompressed(),
            hex(message.getMarshalledProperties()),
            hex(message.getContent()))
        .toString();
  }

  private static String hex(ByteSequence bytes) {
    return bytes == null
        ? "none"
        : HexFormat.of()
            .formatHex(bytes.getData(), bytes.getOffset(), bytes.getOffset() + bytes.getLength());
  }

  /** Fails the test if a tool deserialises it. */
  private record Tripwire(long value) implements Serializable {
    private Object readResolve() {
      throw new AssertionError("An object message was deserialised");
    }
  }
}
