package io.levee.perf.sample;

import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.util.ByteSequence;

/**
 * One producer's messages, the same in every run. Odd sequence numbers are text messages and even
 * ones bytes messages. Bodies are random, so that compression does not shrink the store.
 */
final class MessageSource {

  private static final List<String> REGIONS = List.of("eu", "us", "asia", "africa");
  private static final long FIRST_TIMESTAMP = 1_700_000_000_000L;

  private final ActiveMQDestination destination;
  private final ProducerId producer;
  private final int bodyBytes;
  private final SplittableRandom random;
  private long sequence;

  MessageSource(int number, ActiveMQDestination destination, int bodyBytes) {
    this.destination = destination;
    this.producer = new ProducerId("ID:sample-40000-1700000000000-1:" + (number + 1) + ":1:1");
    this.bodyBytes = bodyBytes;
    this.random = new SplittableRandom(number);
  }

  ActiveMQMessage next() throws IOException, JMSException {
    sequence++;
    ActiveMQMessage message = sequence % 2 == 1 ? text() : bytes();
    message.setMessageId(new MessageId(producer, sequence));
    message.setProducerId(producer);
    message.setDestination(destination);
    message.setPersistent(true);
    message.setPriority((byte) jakarta.jms.Message.DEFAULT_PRIORITY);
    message.setTimestamp(FIRST_TIMESTAMP + sequence);
    message.setBrokerInTime(FIRST_TIMESTAMP + sequence);
    message.setCorrelationId("order-" + sequence);
    message.setProperty("seq", sequence);
    message.setProperty("region", REGIONS.get((int) (sequence % REGIONS.size())));
    return message;
  }

  private ActiveMQMessage text() throws JMSException {
    ActiveMQTextMessage message = new ActiveMQTextMessage();
    String encoded = Base64.getEncoder().encodeToString(randomBytes(bodyBytes / 4 * 3 + 3));
    message.setText(encoded.substring(0, bodyBytes));
    return message;
  }

  private ActiveMQMessage bytes() {
    ActiveMQBytesMessage message = new ActiveMQBytesMessage();
    message.setContent(new ByteSequence(randomBytes(bodyBytes)));
    return message;
  }

  private byte[] randomBytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }
}
