package io.levee.conformance.differential;

import jakarta.jms.BytesMessage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.CRC32;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;

/** A message to send. Its number determines its type, its properties and its body. */
record Payload(int number, int priority, int size, boolean persistent) {

  /** Their values contain connection ids or times, so only their presence is compared. */
  private static final Set<String> VOLATILE =
      Set.of("scheduledJobId", "originalExpiration", "AMQ_SCHEDULED_DELAY");

  Message create(Session session) throws JMSException {
    Message message = withBody(session);
    message.setIntProperty("n", number);
    message.setJMSCorrelationID("c" + number);
    if (number % 7 == 0) {
      message.setStringProperty("JMSXGroupID", "g" + number % 2);
      message.setJMSReplyTo(new ActiveMQQueue("replies"));
      message.setJMSType("grüße");
    }
    return message;
  }

  int deliveryMode() {
    return persistent ? DeliveryMode.PERSISTENT : DeliveryMode.NON_PERSISTENT;
  }

  private Message withBody(Session session) throws JMSException {
    byte[] body = new byte[size];
    new Random(number).nextBytes(body);
    if (number % 3 == 0) {
      return session.createTextMessage(
          size == 0 ? null : new String(body, StandardCharsets.ISO_8859_1));
    }
    if (number % 3 == 1) {
      BytesMessage bytes = session.createBytesMessage();
      bytes.writeBytes(body);
      return bytes;
    }
    MapMessage map = session.createMapMessage();
    map.setBytes("body", body);
    return map;
  }

  /** Everything about a received message that does not depend on the clock or a connection id. */
  static String describe(ActiveMQMessage message) throws JMSException, IOException {
    Map<String, Object> fields = new TreeMap<>(message.getProperties());
    VOLATILE.forEach(name -> fields.replace(name, "set"));
    fields.computeIfPresent(
        "dlqDeliveryFailureCause",
        (name, cause) -> cause.toString().replaceAll("^\\S+ ([A-Za-z ]*).*", "$1"));
    fields.keySet().removeIf(name -> name.startsWith("levee_")); // a position or an origin
    fields.put("correlation", message.getJMSCorrelationID());
    fields.put("group", message.getGroupID());
    fields.put("replyTo", message.getJMSReplyTo());
    fields.put("type", message.getJMSType());
    fields.put("original", message.getOriginalDestination());
    fields.values().removeIf(Objects::isNull);
    Object number = fields.remove("n");
    return message.getDestination()
        + " #"
        + number
        + " p"
        + message.getJMSPriority()
        + (message.isPersistent() ? "" : " non-persistent")
        + (message.getJMSExpiration() == 0 ? "" : " expires")
        + (message.getJMSRedelivered() ? " redelivered=" + message.getRedeliveryCounter() : "")
        + " "
        + digest(message)
        + " "
        + fields;
  }

  private static String digest(Message message) throws JMSException {
    byte[] body;
    if (message instanceof TextMessage text) {
      body = String.valueOf(text.getText()).getBytes(StandardCharsets.UTF_8);
    } else if (message instanceof BytesMessage bytes) {
      body = new byte[(int) bytes.getBodyLength()];
      bytes.readBytes(body);
    } else {
      body = ((MapMessage) message).getBytes("body");
    }
    CRC32 crc = new CRC32();
    crc.update(body);
    return body.length + "B/" + Long.toHexString(crc.getValue());
  }

  @Override
  public String toString() {
    return "#"
        + number
        + " p"
        + priority
        + " "
        + size
        + "B"
        + (persistent ? "" : " non-persistent");
  }
}
