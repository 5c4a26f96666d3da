package io.levee.cli.transfer.format;

import io.levee.activemq.schema.AmqpEncoding;
import io.levee.activemq.schema.MessageCopies;
import io.levee.activemq.schema.RawProperties;
import io.levee.cli.message.JmsMessage;
import io.levee.cli.message.RawBody;
import io.levee.store.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.activemq.command.ActiveMQMessage;

/** Tells a second copy of a message from another message with the same id. */
public final class ContentDigest {

  /** What the sender says. Times, priority and delivery state can differ between two copies. */
  private static final List<String> JMS_CONTENT =
      List.of(
          "correlationId",
          "replyTo",
          "jmsType",
          "groupId",
          "groupSequence",
          "properties",
          "rawProperties",
          "bodyType",
          "blobUrl",
          "body",
          JsonLinesReader.STREAMED);

  /** The properties that can differ between a message and its dead letter or redelivery. */
  private static final Set<String> DELIVERY_NOTES =
      Set.of(
          ActiveMQMessage.DLQ_DELIVERY_FAILURE_CAUSE_PROPERTY,
          "originalExpiration",
          "originalDeliveryMode",
          "redeliveryDelay",
          AmqpEncoding.DESTINATION_TYPE,
          AmqpEncoding.REPLY_TO_TYPE,
          MessageCopies.TRANSFER,
          MessageCopies.EARLIER_ORIGIN,
          JmsFields.ORIGINAL_TIMESTAMP);

  private ContentDigest() {}

  public static Bytes of(JmsMessage message) throws IOException {
    JsonObject record = JmsFields.write(new JsonObject(), withoutDeliveryNotes(message), "");
    record.fields().keySet().retainAll(JMS_CONTENT);
    record.fields().remove("properties", Map.of());
    record.fields().replaceAll((name, value) -> sorted(value));
    return of(record);
  }

  /** For an application's message. */
  public static Bytes of(Bytes header, RawBody body) throws IOException {
    return of(new JsonObject().put("header", header).body(body));
  }

  private static JmsMessage withoutDeliveryNotes(JmsMessage message) throws IOException {
    ActiveMQMessage headers = (ActiveMQMessage) message.headers().copy();
    JmsMessage copy = new JmsMessage(headers, message.content()).withAmqpHeaders();
    // The rest of an AMQP encoding repeats the headers and the properties.
    Optional<Bytes> body =
        AmqpEncoding.isIn(headers) ? AmqpEncoding.body(copy.join()) : Optional.empty();
    if (body.isPresent()) {
      headers.setCompressed(false);
    }
    copy = body.isPresent() ? new JmsMessage(headers, body.map(RawBody::of)) : copy.aligned();
    try {
      RawProperties.edit(headers, properties -> properties.keySet().removeAll(DELIVERY_NOTES));
    } catch (IllegalArgumentException undecodable) {
      return message; // its properties are compared as bytes
    }
    return copy;
  }

  /** The order of properties, and of a map message's entries, has no meaning. */
  private static Object sorted(Object value) {
    return value instanceof Map<?, ?> map ? new TreeMap<Object, Object>(map) : value;
  }

  private static Bytes of(JsonObject record) throws IOException {
    MessageDigest digest = sha256();
    JsonLinesWriter writer =
        new JsonLinesWriter(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    writer.write(record);
    writer.flush();
    return Bytes.wrap(digest.digest());
  }

  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every JDK has SHA-256", e);
    }
  }
}
