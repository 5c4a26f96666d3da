package io.levee.cli.browse;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.levee.cli.console.Plural;
import io.levee.cli.message.BodyType;
import io.levee.cli.message.FoundMessage;
import io.levee.cli.message.JmsMessage;
import io.levee.cli.message.OpenWireValues;
import io.levee.cli.message.RawBody;
import io.levee.store.Bytes;
import io.levee.store.PlainText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.activemq.command.ActiveMQBlobMessage;
import org.apache.activemq.command.Message;
import org.apache.activemq.util.ByteSequence;

/**
 * A message as {@code levee browse} prints it. Null components are left out.
 *
 * @param fields what the store knows about the message
 * @param headers its JMS headers
 * @param bodySize the stored size of the body
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record MessageView(
    String position,
    String id,
    String type,
    String heldBy,
    Map<String, Object> fields,
    Map<String, Object> headers,
    Map<String, Object> properties,
    long bodySize,
    BodyView body) {

  static MessageView of(FoundMessage found, int limit, boolean hex) throws IOException {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (Map.Entry<String, Object> field : found.fields().entrySet()) {
      Object value = field.getValue();
      if (value instanceof Bytes bytes) {
        value = BodyView.bytes(new ByteArrayInputStream(bytes.toArray()), limit, hex);
      }
      fields.put(field.getKey(), value instanceof BodyView ? value : plain(value));
    }
    Message jms = found.jms().map(JmsMessage::headers).orElse(null);
    return new MessageView(
        found.position().toString(),
        found.id().orElse(null),
        jms == null ? "raw" : label(found.bodyType()),
        found.heldBy().map(Object::toString).orElse(null),
        fields,
        jms == null ? null : headers(jms),
        jms == null ? null : properties(jms),
        found.content().map(RawBody::size).orElse(0L),
        BodyView.of(found, limit, hex).orElse(null));
  }

  private static String label(BodyType type) {
    return type == BodyType.NONE ? "message" : type.name().toLowerCase(Locale.ROOT);
  }

  private static Map<String, Object> headers(Message message) {
    Map<String, Object> headers = new LinkedHashMap<>();
    headers.put("JMSDestination", message.getDestination());
    headers.put("JMSDeliveryMode", message.isPersistent() ? "PERSISTENT" : "NON_PERSISTENT");
    headers.put("JMSPriority", message.getPriority());
    headers.put("JMSTimestamp", instant(message.getTimestamp()));
    headers.put("JMSExpiration", instant(message.getExpiration()));
    headers.put("JMSCorrelationID", message.getCorrelationId());
    headers.put("JMSReplyTo", message.getReplyTo());
    headers.put("JMSType", message.getType());
    headers.put("JMSRedelivered", message.isRedelivered());
    headers.put("JMSXDeliveryCount", message.getRedeliveryCounter() + 1);
    headers.put("JMSXGroupID", message.getGroupID());
    headers.put("JMSXGroupSeq", message.getGroupID() == null ? null : message.getGroupSequence());
    headers.put("JMSXUserID", message.getUserID());
    headers.put("originalDestination", message.getOriginalDestination());
    headers.put("compressed", message.isCompressed() ? Boolean.TRUE : null);
    if (message instanceof ActiveMQBlobMessage blob) {
      headers.put("remoteBlobUrl", blob.getRemoteBlobUrl());
      headers.put("mimeType", blob.getMimeType());
    }
    headers.values().removeIf(Objects::isNull);
    headers.replaceAll((name, value) -> plain(value));
    return headers;
  }

  private static Instant instant(long millis) {
    return millis == 0 ? null : Instant.ofEpochMilli(millis);
  }

  private static Object plain(Object value) {
    return value instanceof Number || value instanceof Boolean ? value : value.toString();
  }

  static Map<String, Object> properties(Message message) {
    ByteSequence stored = message.getMarshalledProperties();
    try {
      return stored == null ? Map.of() : PrintableValues.whole(OpenWireValues.open(stored));
    } catch (IOException e) {
      return Map.of("(error)", "the properties cannot be decoded: " + e);
    }
  }

  boolean hasTruncatedBody() {
    return body != null && body.truncated();
  }

  void print(PrintWriter out) {
    String name = id == null ? "" : id + "  ";
    out.println(
        PlainText.of("%s  %s%s, %s".formatted(position, name, type, Plural.of(bodySize, "byte"))));
    if (heldBy != null) {
      line(out, "held by XA branch", heldBy);
    }
    fields.forEach((key, value) -> line(out, key, value));
    if (headers != null) {
      headers.forEach((key, value) -> line(out, key, value));
      properties.forEach((key, value) -> line(out, "property " + key, value));
    }
    if (body != null) {
      line(out, "body", body);
    }
    out.println();
  }

  private static void line(PrintWriter out, String name, Object value) {
    if (value instanceof BodyView view) {
      String notes =
          (view.format().equals("hex") ? " (hex)" : "")
              + (view.truncated() ? " (truncated)" : "")
              + (view.error() == null ? "" : " (" + view.error() + ")");
      line(out, name + notes, view.value());
    } else {
      out.println(PlainText.of("  " + name + ": " + value));
    }
  }
}
