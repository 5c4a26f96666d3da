package io.levee.activemq.schema;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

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

  static final String SCHEDULING = "AMQ_SCHEDULED_";

  // What ActiveMQ notes about the body of an AMQP or a STOMP client's message.
  private static final String AMQP_SECTION = "JMS_AMQP_ORIGINAL_ENCODING";
  private static final String AMQP_TYPE = AmqpEncoding.ANNOTATION + "x-opt-jms-msg-type";
  private static final String STOMP_TYPE = "amq-msg-type";
  private static final Short NO_SECTION = 1;
  private static final Short DATA_SECTION = 2;
  private static final Byte OBJECT_TYPE = 1;
  private static final String SERIALIZED = "application/x-java-serialized-object";

  /**
   * Consumers get the broker's value for these, or the broker and {@link MessageCopies} need it.
   */
  private static final Pattern RESERVED =
      Pattern.compile(
          "JMS(MessageID|Destination|Timestamp|Delivery(Mode|Time)|Redelivered|ActiveMQBroker.*)"
              + "|JMSX(DeliveryCount|UserID|ProducerTXID|GroupFirstForConsumer)"
              + "|JMS_AMQP_(NATIVE|HEADER|PROPERTIES|MESSAGE_FORMAT|FirstAcquirer|DA_.*)"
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
      require(!name.startsWith(SCHEDULING), "A stored message ignores " + name);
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
    requireKnownFormat(corrected);
    AmqpEncoding.copyHeaders(corrected);
    if (body.isPresent()) {
      corrected = withBody(corrected, body.get());
    }
    for (String name : remove) {
      setHeader(corrected, name, null);
      RawProperties.set(corrected, name, null);
    }
    for (Map.Entry<String, Object> property : set.entrySet()) {
      String name = property.getKey();
      boolean header = setHeader(corrected, name, property.getValue());
      require(
          header
              || AmqpEncoding.isIn(corrected)
              || RawProperties.canHold(name + property.getValue()),
          "ActiveMQ would garble an emoji or a similar character in the property '" + name + "'");
      RawProperties.set(corrected, name, header ? null : property.getValue());
    }
    align(corrected);
    return corrected;
  }

  /**
   * Refuses a message that {@link #align} must leave as it is. It needs the content only if {@link
   * #hasProtocolNotes}.
   */
  public static void requireKnownFormat(Message message) throws IOException {
    if (AmqpEncoding.isIn(message)
        && RawProperties.has(message, AmqpEncoding.FORMAT)
        && AmqpEncoding.of(message).isEmpty()) {
      throw new IllegalArgumentException(
          "The message has a vendor's own AMQP format, which cannot be changed. Use 'levee move' or 'levee import'.");
    }
  }

  /** Whether {@link #align} may have work, and needs the message's content. */
  public static boolean hasProtocolNotes(Message message) throws IOException {
    if (message.getMarshalledProperties() == null) {
      message.beforeMarshall(null);
    }
    ByteSequence bytes = message.getMarshalledProperties();
    String all =
        bytes == null ? "" : new String(bytes.data, bytes.offset, bytes.length, ISO_8859_1);
    return (all.contains("JMS_AMQP_") || all.contains(STOMP_TYPE)) && RawProperties.isWhole(bytes);
  }

  /**
   * Makes what ActiveMQ keeps for AMQP and STOMP consumers agree with the headers, the properties
   * and the body of {@code message}. Call it after their last change.
   */
  public static void align(Message message) throws IOException {
    if (!hasProtocolNotes(message)) {
      return;
    }
    Optional<AmqpEncoding> encoding = AmqpEncoding.of(message);
    RawProperties.edit(
        message,
        properties ->
            encoding.ifPresentOrElse(
                it -> it.update(properties), () -> alignNotes(message, properties)));
  }

  private static void alignNotes(Message message, Map<String, Object> properties) {
    byte type = message.getDataStructureType();
    if (type != CommandTypes.ACTIVEMQ_BYTES_MESSAGE
        || !properties.containsKey(AmqpEncoding.FORMAT)) {
      properties.remove(AmqpEncoding.NATIVE); // the body has been replaced
    }
    properties.computeIfPresent(
        AmqpEncoding.DESTINATION_TYPE, (_, _) -> AmqpEncoding.typeOf(message.getDestination()));
    properties.computeIfPresent(
        AmqpEncoding.REPLY_TO_TYPE, (_, _) -> AmqpEncoding.typeOf(message.getReplyTo()));
    if (message.getContent() != null && message.getContent().length > 0) {
      properties.remove(AMQP_SECTION, NO_SECTION);
      // An object that is not serialized is stored as text, a map or a stream.
      if (!OBJECT_TYPE.equals(properties.get(AMQP_TYPE))
          || SERIALIZED.equals(properties.get(AmqpEncoding.CONTENT_TYPE))) {
        noteType(type, properties);
      }
    }
    if (properties.containsKey(STOMP_TYPE) && type == CommandTypes.ACTIVEMQ_TEXT_MESSAGE) {
      properties.computeIfPresent("content-length", (_, _) -> textLength(message));
    }
  }

  private static void noteType(byte type, Map<String, Object> properties) {
    byte amqp =
        switch (type) {
          case CommandTypes.ACTIVEMQ_OBJECT_MESSAGE -> OBJECT_TYPE;
          case CommandTypes.ACTIVEMQ_MAP_MESSAGE -> 2;
          case CommandTypes.ACTIVEMQ_STREAM_MESSAGE -> 4;
          case CommandTypes.ACTIVEMQ_TEXT_MESSAGE -> 5;
          default -> 3;
        };
    properties.replace(AMQP_TYPE, amqp);
    if (type != CommandTypes.ACTIVEMQ_OBJECT_MESSAGE) {
      properties.remove(AmqpEncoding.CONTENT_TYPE, SERIALIZED);
    }
  }

  /** Null if the text is missing or unreadable, so that the frame ends by its own means. */
  private static String textLength(Message message) {
    try {
      String text = ((ActiveMQTextMessage) message.copy()).getText();
      return text == null ? null : Integer.toString(text.getBytes(UTF_8).length);
    } catch (JMSException unreadable) {
      return null;
    }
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
    return name == null || name.isBlank()
        ? null
        : ActiveMQDestination.createDestination(name, ActiveMQDestination.QUEUE_TYPE);
  }

  private static long number(String name, String text, long absent, long max) {
    require(
        text == null || (text.matches("[0-9]{1,18}") && Long.parseLong(text) <= max),
        "%s must be a whole number from 0 to %d, not '%s'".formatted(name, max, text));
    return text == null ? absent : Long.parseLong(text);
  }

  /**
   * Other protocols' consumers get an AMQP encoding as it is. So the result is an ordinary message,
   * unless that would lose the type of a property or an annotation.
   */
  private static Message withBody(Message message, Body body) throws IOException {
    byte type =
        body instanceof Text
            ? CommandTypes.ACTIVEMQ_TEXT_MESSAGE
            : CommandTypes.ACTIVEMQ_BYTES_MESSAGE;
    Optional<AmqpEncoding> encoding = AmqpEncoding.of(message);
    Optional<AmqpEncoding> kept = encoding.filter(it -> !it.hasOnlyJmsTypes());
    RawProperties.edit(
        message,
        properties -> {
          noteType(type, properties);
          properties.remove(AmqpEncoding.CONTENT_ENCODING);
          if (kept.isPresent()) {
            kept.get()
                .setBody(
                    switch (body) {
                      case Text(String text) -> text;
                      case Binary(Bytes bytes) -> bytes.toArray();
                    });
            kept.get().update(properties);
          } else {
            properties.remove(AmqpEncoding.NATIVE);
            encoding
                .filter(AmqpEncoding::hasDataBody)
                .ifPresent(_ -> properties.put(AMQP_SECTION, DATA_SECTION));
          }
        });
    if (kept.isPresent()) {
      return message;
    }
    message.setContent(null);
    message.setCompressed(false);
    // ActiveMQ cannot copy headers to another class, but all classes marshal them alike.
    OpenWire openWire = new OpenWire();
    byte[] form = openWire.toBytes(message);
    form[1] = type;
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
