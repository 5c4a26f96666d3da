package io.levee.cli.transfer.format;

import io.levee.activemq.schema.RawProperties;
import io.levee.cli.message.BodyType;
import io.levee.cli.message.JmsMessage;
import io.levee.cli.message.RawBody;
import io.levee.store.Bytes;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.activemq.command.ActiveMQBlobMessage;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.DataStructure;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.util.ByteSequence;

/** Converts a JMS message to and from the fields of a record. */
public final class JmsFields {

  /** The property in which a message with a new id keeps its former one. */
  public static final String ORIGINAL_ID = "levee_original_id";

  /** The property in which a resent message keeps its former timestamp. */
  public static final String ORIGINAL_TIMESTAMP = "levee_original_timestamp";

  private final ProducerId importer =
      new ProducerId("ID:levee-import-" + UUID.randomUUID() + ":1:1");
  private final long nowMillis = System.currentTimeMillis();
  private long sequence;

  /**
   * Adds the fields of {@code jms} that differ from their defaults.
   *
   * @param holder the destination that the record names
   */
  public static JsonObject write(JsonObject out, JmsMessage jms, String holder) throws IOException {
    ActiveMQMessage message = jms.withAmqpHeaders().headers();
    MessageId id = message.getMessageId();
    String destination = JmsNames.of(message.getDestination());
    out.put("id", id.toProducerKey())
        .put("textId", id.getTextView())
        .put("timestamp", message.getTimestamp())
        .number("expiration", message.getExpiration())
        .put("priority", message.getPriority())
        .put("persistent", message.isPersistent() ? null : false)
        .put("correlationId", message.getCorrelationId())
        .put("replyTo", JmsNames.of(message.getReplyTo()))
        .put("jmsType", message.getType())
        .put("jmsDestination", destination.equals(holder) ? null : destination)
        .put("originalDestination", JmsNames.of(message.getOriginalDestination()))
        .put("groupId", message.getGroupID())
        .number("groupSequence", message.getGroupSequence())
        .number("redeliveryCount", message.getRedeliveryCounter())
        .put("userId", message.getUserID());
    writeBrokerFields(out, message);
    writeProperties(out, message.getMarshalledProperties());
    writeBody(out, jms);
    return out;
  }

  private static void writeBrokerFields(JsonObject out, ActiveMQMessage message)
      throws IOException {
    ProducerId producer = message.getProducerId();
    if (!message.getMessageId().getProducerId().equals(producer)) {
      out.put("producerId", producer == null ? "" : producer.toString());
    }
    out.put("transactionId", JmsNames.of(message.getTransactionId()))
        .put("originalTransactionId", JmsNames.of(message.getOriginalTransactionId()))
        .put("brokerSequence", message.getMessageId().getBrokerSequenceId())
        .number("brokerInTime", message.getBrokerInTime())
        .number("brokerOutTime", message.getBrokerOutTime())
        .number("arrival", message.getArrival())
        .put("brokerPath", JmsNames.of(message.getBrokerPath()))
        .put("cluster", JmsNames.of(message.getCluster()))
        .flag("groupFirstForConsumer", message.isJMSXGroupFirstForConsumer())
        .flag("receivedByBridge", message.isRecievedByDFBridge())
        .flag("droppable", message.isDroppable())
        .put("targetConsumerId", JmsNames.marshal(message.getTargetConsumerId()))
        .put("dataStructure", JmsNames.marshal(message.getDataStructure()));
  }

  private static void writeProperties(JsonObject out, ByteSequence marshalled) {
    if (marshalled != null) {
      byte[] bytes =
          Arrays.copyOfRange(
              marshalled.getData(),
              marshalled.getOffset(),
              marshalled.getOffset() + marshalled.getLength());
      TypedValues.bodyToJson(BodyType.MAP, bytes, false)
          .ifPresentOrElse(
              json -> out.put("properties", json), () -> out.put("rawProperties", bytes));
    }
  }

  private static void writeBody(JsonObject out, JmsMessage jms) throws IOException {
    ActiveMQMessage message = jms.headers();
    BodyType type = BodyType.of(message);
    out.put("bodyType", type).flag("compressed", message.isCompressed());
    if (message instanceof ActiveMQBlobMessage blob) {
      out.put("blobUrl", blob.getRemoteBlobUrl())
          .put("blobMimeType", blob.getMimeType())
          .flag("blobDeletedByBroker", blob.isDeletedByBroker());
    }
    if (jms.content().isPresent()) {
      RawBody content = jms.content().get();
      Optional<Object> body =
          content.size() > RawBody.INLINE_BYTES
              ? Optional.empty()
              : TypedValues.bodyToJson(type, content.readAll(), message.isCompressed());
      body.ifPresentOrElse(
          json -> out.put("body", json), () -> out.put(JsonLinesReader.STREAMED, content));
    }
  }

  /** Reads a message for {@code holder}. One without an id gets a new one. */
  public JmsMessage read(Fields in, ActiveMQDestination holder) throws IOException {
    Optional<RawBody> raw = in.rawBody();
    Optional<Value> body = in.optional("body");
    BodyType type =
        in.optional("bodyType")
            .map(value -> value.constant(BodyType.class))
            .or(() -> body.map(JmsFields::typeOf))
            .orElse(raw.isPresent() ? BodyType.BYTES : BodyType.NONE);
    ActiveMQMessage message = type.newMessage();
    readId(in, message);
    message.setTimestamp(in.optional("timestamp").map(Value::time).orElse(nowMillis));
    message.setExpiration(in.time("expiration"));
    message.setPriority(
        in.has("priority")
            ? (byte) in.integer("priority", 0, 9)
            : (byte) ActiveMQMessage.DEFAULT_PRIORITY);
    message.setPersistent(in.optional("persistent").map(Value::flag).orElse(true));
    message.setCorrelationId(in.text("correlationId"));
    message.setReplyTo(in.optional("replyTo").map(JmsNames::destination).orElse(null));
    message.setType(in.text("jmsType"));
    message.setDestination(in.optional("jmsDestination").map(JmsNames::destination).orElse(holder));
    in.optional("originalDestination")
        .map(JmsNames::destination)
        .ifPresent(message::setOriginalDestination);
    message.setGroupID(in.text("groupId"));
    message.setGroupSequence(in.integer("groupSequence", Integer.MIN_VALUE, Integer.MAX_VALUE));
    message.setRedeliveryCounter(
        in.integer("redeliveryCount", Integer.MIN_VALUE, Integer.MAX_VALUE));
    message.setUserID(in.text("userId"));
    readBrokerFields(in, message);
    readProperties(in, message);
    if (message.getGroupID() == null) { // a JMS client sets it as a property, and reads the header
      message.setGroupID(RawProperties.get(message, "JMSXGroupID"));
    }
    message.setCompressed(in.flag("compressed"));
    if (message instanceof ActiveMQBlobMessage blob) {
      blob.setRemoteBlobUrl(in.text("blobUrl"));
      blob.setMimeType(in.text("blobMimeType"));
      blob.setDeletedByBroker(in.flag("blobDeletedByBroker"));
    }
    return new JmsMessage(
            message,
            body.isEmpty()
                ? raw
                : Optional.of(
                    RawBody.of(
                        Bytes.wrap(
                            TypedValues.bodyFromJson(type, body.get(), message.isCompressed())))))
        .withAmqpHeaders();
  }

  private static BodyType typeOf(Value body) {
    if (body.json() instanceof Map) {
      return BodyType.MAP;
    }
    return body.json() instanceof List ? BodyType.STREAM : BodyType.TEXT;
  }

  private void readId(Fields in, ActiveMQMessage message) {
    sequence++;
    MessageId id =
        in.optional("id").map(JmsNames::message).orElseGet(() -> new MessageId(importer, sequence));
    id.setTextView(in.text("textId"));
    // The broker finds the last message that a closing consumer received by this number.
    id.setBrokerSequenceId(
        in.optional("brokerSequence")
            .map(value -> value.integer(Long.MIN_VALUE, Long.MAX_VALUE))
            .orElse(sequence));
    message.setMessageId(id);
    message.setProducerId(id.getProducerId());
    in.optional("producerId")
        .ifPresent(value ->
            message.setProducerId(value.text().isEmpty() ? null : JmsNames.producer(value)));
  }

  /** Gives the message that was read last a new id, and keeps its old one as a property. */
  public void renewId(ActiveMQMessage message) throws IOException {
    renewId(message, new MessageId(importer, sequence));
  }

  /** The same with a chosen {@code id}. */
  public static void renewId(ActiveMQMessage message, MessageId id) throws IOException {
    String original = message.getJMSMessageID();
    RawProperties.edit(message, properties -> properties.put(ORIGINAL_ID, original));
    id.setBrokerSequenceId(message.getMessageId().getBrokerSequenceId());
    message.setMessageId(id);
  }

  private static void readBrokerFields(Fields in, ActiveMQMessage message) {
    in.optional("transactionId").map(JmsNames::transaction).ifPresent(message::setTransactionId);
    in.optional("originalTransactionId")
        .map(JmsNames::transaction)
        .ifPresent(message::setOriginalTransactionId);
    message.setBrokerInTime(in.time("brokerInTime"));
    message.setBrokerOutTime(in.time("brokerOutTime"));
    message.setArrival(in.time("arrival"));
    in.optional("brokerPath").map(JmsNames::brokers).ifPresent(message::setBrokerPath);
    in.optional("cluster").map(JmsNames::brokers).ifPresent(message::setCluster);
    message.setJMSXGroupFirstForConsumer(in.flag("groupFirstForConsumer"));
    message.setRecievedByDFBridge(in.flag("receivedByBridge"));
    message.setDroppable(in.flag("droppable"));
    in.optional("targetConsumerId")
        .ifPresent(
            value -> message.setTargetConsumerId(JmsNames.unmarshal(value, ConsumerId.class)));
    in.optional("dataStructure")
        .ifPresent(
            value -> message.setDataStructure(JmsNames.unmarshal(value, DataStructure.class)));
  }

  private static void readProperties(Fields in, ActiveMQMessage message) throws IOException {
    if (in.has("properties") && in.has("rawProperties")) {
      throw new IllegalArgumentException(
          "A record cannot have both \"properties\" and \"rawProperties\".");
    }
    in.optional("rawProperties")
        .ifPresent(raw -> message.setMarshalledProperties(new ByteSequence(raw.base64())));
    Optional<Value> properties = in.optional("properties");
    if (properties.isPresent()) {
      message.setMarshalledProperties(
          new ByteSequence(TypedValues.bodyFromJson(BodyType.MAP, properties.get(), false)));
    }
  }
}
