package io.levee.activemq.schema;

import io.levee.store.Bytes;
import jakarta.jms.JMSException;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.command.CommandTypes;
import org.apache.activemq.command.Message;
import org.apache.activemq.util.ByteSequence;

/**
 * A change of a message's properties and body that reaches the consumers of every protocol.
 *
 * @param set strings, booleans and numbers by name. As in a selector, the names JMSCorrelationID,
 *     JMSType, JMSReplyTo, JMSPriority, JMSExpiration, JMSXGroupID and JMSXGroupSeq mean headers.
 * @param remove the names to remove; a header gets its default
 * @param body the new body, which also decides the type of the message
 */
public record MessageCorrection(Map<String, Object> set, Set<String> remove, Optional<Body> body) {

  /** The body of a text message or of a bytes message. */
  public sealed interface Body {}

  public record Text(String text) implements Body {}

  public record Binary(Bytes bytes) implements Body {}

  /**
   * Consumers get the broker's value for these, or the broker and {@link MessageCopies} need it.
   */
  private static final Pattern RESERVED =
      Pattern.compile(
          "JMS(MessageID|Destination|Timestamp|Delivery(Mode|Time)|Redelivered|ActiveMQBroker.*)"
              + "|JMSX(DeliveryCount|UserID|ProducerTXID|GroupFirstForConsumer)"
              + "|JMS_AMQP_(NATIVE|HEADER|PROPERTIES|MESSAGE_FORMAT|DA_.*)"
              + "|levee_(copy_of|subscription|transfer|earlier_origin)|");

  /**
   * Checks what does not depend on the message.
   *
   * @throws IllegalArgumentException if a name is reserved, or a header cannot have its value
   */
  public MessageCorrection {
    set = Collections.unmodifiableMap(new LinkedHashMap<>(set));
    remove = Set.copyOf(remove);
    for (String name : remove) {
      require(!RESERVED.matcher(name).matches(), "The broker owns the property '" + name + "'");
      require(!set.containsKey(name), "The property '" + name + "' is both set and removed");
    }
    set.forEach((name, value) -> {
      require(!RESERVED.matcher(name).matches(), "The broker owns the property '" + name + "'");
      require(!name.startsWith("AMQ_SCHEDULED_"), "A stored message ignores " + name);
      setHeader(new ActiveMQMessage(), name, value);
    });
  }

  /**
   * Returns a corrected copy of {@code message}, which must have its content. The ID and the
   * destination stay the same.
   *
   * @throws IllegalArgumentException if a consumer would not get the change
   */
  public Message applyTo(Message message) throws IOException {
    Message corrected = message.copy();
    for (String name : remove) {
      put(corrected, name, null);
    }
    for (Map.Entry<String, Object> property : set.entrySet()) {
      put(corrected, property.getKey(), property.getValue());
    }
    return body.isPresent() ? withBody(corrected, body.get()) : corrected;
  }

  /** Sets a header or a property; null removes it. */
  static void put(Message message, String name, Object value) throws IOException {
    RawProperties.set(message, name, setHeader(message, name, value) ? null : value);
  }

  private static boolean setHeader(Message message, String name, Object value) {
    String text = value == null ? null : value.toString();
    switch (name) {
      case "JMSCorrelationID" -> message.setCorrelationId(text);
      case "JMSType" -> message.setType(text);
      case "JMSXGroupID" -> message.setGroupID(text);
      case "JMSReplyTo" -> message.setReplyTo(destination(text));
      case "JMSPriority" -> message.setPriority((byte) number(name, text, 4, 9));
      case "JMSExpiration" -> message.setExpiration(number(name, text, 0, Long.MAX_VALUE));
      case "JMSXGroupSeq" ->
          message.setGroupSequence((int) number(name, text, 0, Integer.MAX_VALUE));
      default -> {
        return false;
      }
    }
    return true;
  }

  static ActiveMQDestination destination(String name) {
    return name == null
        ? null
        : ActiveMQDestination.createDestination(name, ActiveMQDestination.QUEUE_TYPE);
  }

  private static long number(String name, String text, long absent, long max) {
    require(
        text == null || (text.matches("[0-9]{1,18}") && Long.parseLong(text) <= max),
        "%s must be a whole number from 0 to %d, not '%s'".formatted(name, max, text));
    return text == null ? absent : Long.parseLong(text);
  }

  private static Message withBody(Message message, Body body) throws IOException {
    message.beforeMarshall(null);
    message.setContent(null);
    message.setCompressed(false);
    // ActiveMQ cannot copy headers to another class, but all classes marshal them alike.
    OpenWire openWire = new OpenWire();
    byte[] form = openWire.toBytes(message);
    form[1] =
        body instanceof Text
            ? CommandTypes.ACTIVEMQ_TEXT_MESSAGE
            : CommandTypes.ACTIVEMQ_BYTES_MESSAGE;
    Message result =
        (Message)
            openWire.read(
                form[0], new DataInputStream(new ByteArrayInputStream(form, 1, form.length - 1)));
    result.setMessageId(message.getMessageId());
    try {
      switch (body) {
        case Text(String text) -> ((ActiveMQTextMessage) result).setText(text);
        case Binary(Bytes bytes) -> result.setContent(new ByteSequence(bytes.toArray()));
      }
    } catch (JMSException e) {
      throw new IOException("Cannot set the text of " + message.getMessageId(), e);
    }
    result.beforeMarshall(null);
    return result;
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem + ". Leave that change out.");
    }
  }
}
