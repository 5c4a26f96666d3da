package io.levee.activemq.schema;

import static io.levee.activemq.schema.AmqpValues.NULL;
import static io.levee.activemq.schema.AmqpValues.fixed;
import static io.levee.activemq.schema.AmqpValues.read;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.store.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.zip.InflaterInputStream;
import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.util.ByteSequence;

/**
 * The content of a message from an AMQP client, unless the connector has {@code transformer=jms}.
 * It holds the whole message, and is all that an AMQP consumer gets.
 *
 * <p>The JMS headers and properties own every fact that they show, and {@link #update} writes into
 * the encoding those that differ. Every other value keeps its bytes, and so its AMQP type.
 *
 * <p>A <em>raw</em> message has no such headers yet: the connector has {@code transformer=raw}, or
 * a property has a type that JMS lacks. It first adopts those of its encoding.
 */
public final class AmqpEncoding {

  static final String NATIVE = "JMS_AMQP_NATIVE";
  public static final String FORMAT = "JMS_AMQP_MESSAGE_FORMAT";
  static final String CONTENT_TYPE = "JMS_AMQP_ContentType";
  static final String CONTENT_ENCODING = "JMS_AMQP_ContentEncoding";
  static final String ANNOTATION = "JMS_AMQP_MA_";
  public static final String DESTINATION_TYPE = ANNOTATION + "x-opt-jms-dest";
  public static final String REPLY_TO_TYPE = ANNOTATION + "x-opt-jms-reply-to";
  private static final String COPIED = "JMS_AMQP_PROPERTIES";

  /** The sections in their order. Their codes count from 0x70. */
  private static final List<String> SECTIONS =
      List.of(
          ("header:list delivery-annotations:map message-annotations:map properties:list"
                  + " application-properties:map data:binary amqp-sequence:list amqp-value:* footer:map")
              .split(" "));

  private static final int HEADER = 0;
  private static final int DELIVERY_ANNOTATIONS = 1;
  private static final int ANNOTATIONS = 2;
  private static final int FIELDS = 3;
  private static final int PROPERTIES = 4;
  private static final int DATA = 5;
  private static final int VALUE = 7;
  private static final int FOOTER = 8;

  /** How far apart the broker's readings of its clock are when a message arrives. */
  private static final long ARRIVAL_MILLIS = 1000;

  /** Converts a field. What {@code read} makes of null is the field's default. */
  private record Type<T>(Function<ByteBuffer, T> read, Function<T, ByteBuffer> write) {}

  private static final Type<String> STRING = new Type<>(AmqpEncoding::text, AmqpValues::of);
  private static final Type<String> SYMBOL =
      new Type<>(AmqpEncoding::text, it -> AmqpValues.text(AmqpValues.SYMBOL, it));
  private static final Type<String> USER =
      new Type<>(
          it -> it.equals(NULL) ? null : new String(AmqpValues.data(it), UTF_8),
          it -> AmqpValues.of(it.getBytes(UTF_8)));
  private static final Type<String> ID = new Type<>(AmqpValues::readId, AmqpValues::ofId);
  private static final Type<ActiveMQDestination> ADDRESS =
      new Type<>(
          it -> MessageCorrection.destination(text(it)),
          it ->
              AmqpValues.of(
                  it.isQueue() && !it.isTemporary()
                      ? it.getPhysicalName()
                      : it.getQualifiedName()));
  private static final Type<Boolean> FLAG =
      new Type<>(it -> Boolean.TRUE.equals(read(it)), AmqpValues::of);
  private static final Type<Byte> PRIORITY =
      new Type<>(it -> (byte) Math.clamp((byte) number(it, 4), 0, 9), it -> fixed(0x50, 1, it));
  private static final Type<Integer> COUNT =
      new Type<>(it -> (int) number(it, 0), it -> fixed(0x70, 4, it));
  private static final Type<Long> TIME = new Type<>(it -> number(it, 0), it -> fixed(0x83, 8, it));

  private final Message message;
  private final SortedMap<Integer, List<ByteBuffer>> sections = new TreeMap<>();

  /** The lists and maps among them, cut up once. */
  private final Map<Integer, List<ByteBuffer>> elements = new HashMap<>();

  /** Which of these have changed, with their type. */
  private final Map<Integer, Integer> replaced = new HashMap<>();

  private final boolean raw;
  private final boolean adoptsExpiry;
  private Map<String, Object> properties;
  private boolean changed;

  private AmqpEncoding(Message message) throws IOException {
    this.message = message;
    raw = isRaw(message);
    adoptsExpiry = raw && !MessageCopies.mayBeDeadLetter(message); // a dead letter's has ended
    for (ByteBuffer section : AmqpValues.split(content(message))) {
      List<ByteBuffer> parts = AmqpValues.split(section.position(1));
      Object descriptor = read(parts.getFirst());
      int index =
          descriptor instanceof Long code
              ? Math.toIntExact(code - 0x70)
              : SECTIONS.indexOf(String.valueOf(descriptor).replaceFirst("^amqp:", ""));
      Objects.checkIndex(index, SECTIONS.size());
      if (index < DATA || index == FOOTER) {
        List<ByteBuffer> all = AmqpValues.elements(parts.get(1));
        all.forEach(AmqpValues::read); // so that nothing fails later
        if (index != HEADER && index != FIELDS && all.size() % 2 != 0) {
          throw new IOException("A map has a key without a value");
        }
        elements.put(index, all);
      }
      sections.computeIfAbsent(index, _ -> new ArrayList<>()).add(parts.get(1));
    }
  }

  /** Empty if the content is no AMQP message, or is not marked as one. */
  static Optional<AmqpEncoding> of(Message message) {
    try {
      return isIn(message) ? Optional.of(new AmqpEncoding(message)) : Optional.empty();
    } catch (IOException | RuntimeException otherBytes) {
      return Optional.empty();
    }
  }

  /** Whether {@code message}, which needs no content for this, is marked as holding one. */
  public static boolean isIn(Message message) throws IOException {
    return message instanceof ActiveMQBytesMessage && RawProperties.has(message, NATIVE);
  }

  /** Whether {@link #copyHeaders} has work. */
  public static boolean isRaw(Message message) throws IOException {
    return isIn(message)
        && !RawProperties.has(message, COPIED)
        && !RawProperties.has(message, "JMS_AMQP_HEADER");
  }

  /** Gives a raw message the headers and properties of its encoding, unless it has set them. */
  public static void copyHeaders(Message message) throws IOException {
    Optional<AmqpEncoding> encoding =
        isRaw(message) && MessageCorrection.hasProtocolNotes(message)
            ? of(message)
            : Optional.empty();
    if (encoding.isPresent()) {
      RawProperties.edit(message, encoding.get()::compare);
    }
  }

  /** The body sections alone, which stay the same when a header or a property changes. */
  public static Optional<Bytes> body(Message message) {
    return of(message).map(it -> Bytes.wrap(encode(it.bodySections())));
  }

  /** Whether an ordinary JMS message could hold everything but the body. */
  boolean hasOnlyJmsTypes() {
    for (int section : List.of(ANNOTATIONS, PROPERTIES, FOOTER)) {
      List<ByteBuffer> entries = elements(section);
      for (int at = 1; at < entries.size(); at += 2) {
        if (!AmqpValues.hasJmsType(entries.get(at))) {
          return false;
        }
      }
    }
    return !sections.containsKey(DELIVERY_ANNOTATIONS);
  }

  boolean hasDataBody() {
    return sections.containsKey(DATA);
  }

  /** Sets a string or a byte array, in the kind of section that the producer used. */
  void setBody(Object body) {
    boolean data = hasDataBody() || (body instanceof byte[] && !sections.containsKey(VALUE));
    bodySections().clear();
    sections.put(
        data ? DATA : VALUE,
        List.of(AmqpValues.of(data && body instanceof String text ? text.getBytes(UTF_8) : body)));
    changed = true;
  }

  private SortedMap<Integer, List<ByteBuffer>> bodySections() {
    return sections.subMap(DATA, FOOTER);
  }

  /** Rewrites the message's content if it differs from its headers or {@code properties}. */
  void update(Map<String, Object> properties) {
    compare(properties);
    if (changed) {
      replaced.forEach((section, code) ->
          sections.put(section, List.of(AmqpValues.compound(code, elements.get(section)))));
      message.setCompressed(false);
      message.setContent(new ByteSequence(encode(sections)));
    }
  }

  private void compare(Map<String, Object> shown) {
    properties = shown;
    Message jms = message;
    long arrival = jms.getBrokerInTime() != 0 ? jms.getBrokerInTime() : jms.getTimestamp();
    field(HEADER, 0, FLAG, jms.isPersistent(), jms::setPersistent);
    field(HEADER, 1, PRIORITY, jms.getPriority(), jms::setPriority);
    if (jms.getRedeliveryCounter() == 0) { // the broker writes any other count when it dispatches
      set(HEADER, 4, COUNT, 0);
    }
    field(FIELDS, 1, USER, jms.getUserID(), jms::setUserID);
    if (get(FIELDS, 2, ADDRESS) != null && set(FIELDS, 2, ADDRESS, jms.getDestination())) {
      properties.put(DESTINATION_TYPE, typeOf(jms.getDestination()));
    }
    field(FIELDS, 3, STRING, jms.getType(), jms::setType);
    if (field(FIELDS, 4, ADDRESS, jms.getReplyTo(), jms::setReplyTo)) {
      properties.compute(REPLY_TO_TYPE, (_, _) -> typeOf(jms.getReplyTo()));
    }
    field(FIELDS, 5, ID, jms.getCorrelationId(), jms::setCorrelationId);
    property(6, SYMBOL, CONTENT_TYPE);
    property(7, SYMBOL, CONTENT_ENCODING);
    field(FIELDS, 10, STRING, jms.getGroupID(), jms::setGroupID);
    field(FIELDS, 11, COUNT, jms.getGroupSequence(), jms::setGroupSequence);
    property(12, STRING, "JMS_AMQP_ReplyToGroupID");
    expiry(arrival);
    entries(ANNOTATIONS, ANNOTATION);
    entries(PROPERTIES, "");
    entries(FOOTER, "JMS_AMQP_FT_");
    // Where the producer gave no time or ID, the broker's own are no change.
    if (raw && get(FIELDS, 9, TIME) != 0) {
      jms.setTimestamp(get(FIELDS, 9, TIME));
    } else if (changed || get(FIELDS, 9, TIME) != 0 || !isNear(arrival, jms.getTimestamp())) {
      set(FIELDS, 9, TIME, jms.getTimestamp());
    }
    id();
    if (raw) {
      properties.put(COPIED, true);
    }
  }

  private void id() {
    MessageId id = message.getMessageId();
    String encoded = get(FIELDS, 0, ID);
    if (id.getTextView() != null) {
      set(FIELDS, 0, ID, id.getTextView());
    } else if (MessageCopies.isTagged(id)) {
      return; // consumers get the producer's ID of a copy
    } else if (raw && encoded != null) {
      message.setMessageId(MessageCopies.withText(id, encoded));
    } else if (changed || encoded != null) {
      set(FIELDS, 0, ID, id.toProducerKey());
    }
  }

  /** A consumer drops a message by either of its two expiry fields. */
  private void expiry(long arrival) {
    long absolute = get(FIELDS, 8, TIME);
    long ttl = Integer.toUnsignedLong(get(HEADER, 2, COUNT));
    long encoded = absolute != 0 || ttl == 0 ? absolute : arrival + ttl;
    long shown = message.getExpiration();
    if (adoptsExpiry && shown == 0) {
      message.setExpiration(encoded);
    } else if ((absolute == 0 && ttl != 0) ? !isNear(encoded, shown) : encoded != shown) {
      long left = shown - message.getTimestamp();
      set(FIELDS, 8, TIME, shown);
      set(HEADER, 2, COUNT, shown != 0 && left > 0 && left < 1L << 32 ? (int) left : 0);
    }
  }

  private static boolean isNear(long millis, long other) {
    return Math.abs(millis - other) < ARRIVAL_MILLIS;
  }

  /** The properties whose names have {@code prefix} are the entries of a map section. */
  private void entries(int section, String prefix) {
    List<ByteBuffer> encoded = elements(section);
    List<ByteBuffer> result = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (int at = 0; at < encoded.size(); at += 2) {
      String name = prefix + AmqpValues.name(read(encoded.get(at)));
      Object value = read(encoded.get(at + 1));
      names.add(name);
      if (raw && !name.startsWith(MessageCorrection.SCHEDULING)) {
        properties.putIfAbsent(name, value);
      }
      Object shown = properties.getOrDefault(name, header(name));
      if (isSame(value, shown)) {
        result.addAll(encoded.subList(at, at + 2));
      } else if (shown != null || properties.containsKey(name)) {
        result.addAll(List.of(encoded.get(at), AmqpValues.of(shown)));
      }
    }
    properties.forEach((name, value) -> {
      boolean belongs =
          prefix.isEmpty()
              ? !name.startsWith("JMS_AMQP_") && !name.startsWith(MessageCorrection.SCHEDULING)
              : name.startsWith(prefix);
      if (belongs && !names.contains(name)) {
        int key = prefix.isEmpty() ? AmqpValues.STRING : AmqpValues.SYMBOL;
        result.add(AmqpValues.text(key, name.substring(prefix.length())));
        result.add(AmqpValues.of(value));
      }
    });
    if (!result.equals(encoded)) {
      replace(section, AmqpValues.MAP, result);
    }
  }

  /** ActiveMQ copies a property with the name of a header into that header. */
  private Object header(String name) {
    return switch (name) {
      case "JMSXGroupID" -> message.getGroupID();
      case "JMSXGroupSeq" -> message.getGroupSequence();
      case "JMSCorrelationID" -> message.getCorrelationId();
      case "JMSType" -> message.getType();
      default -> null;
    };
  }

  /** When the broker adds a property, it garbles the others' emoji. That is no correction. */
  private static boolean isSame(Object encoded, Object shown) {
    if (encoded instanceof String text && shown instanceof String copy && copy.contains("\ufffd")) {
      return copy.replace("\ufffd", "").equals(text.replaceAll("[^\\x01-\\ufffc]", ""));
    }
    return Objects.equals(encoded, shown);
  }

  private void property(int index, Type<String> type, String name) {
    String shown = Objects.toString(properties.get(name), null);
    field(FIELDS, index, type, shown, it -> properties.compute(name, (_, _) -> it));
  }

  /** Returns whether the encoding has changed. */
  private <T> boolean field(int section, int index, Type<T> type, T shown, Consumer<T> adopt) {
    if (raw && Objects.equals(shown, type.read.apply(NULL))) {
      adopt.accept(get(section, index, type));
      return false;
    }
    return set(section, index, type, shown);
  }

  /** A value that no JMS header can hold counts as absent, and so keeps its bytes. */
  private <T> T get(int section, int index, Type<T> type) {
    List<ByteBuffer> fields = elements(section); // a list may leave out the nulls at its end
    try {
      T value = type.read.apply(index < fields.size() ? fields.get(index) : NULL);
      return String.valueOf(value).length() > AmqpValues.MAX_CHARS ? type.read.apply(NULL) : value;
    } catch (IllegalArgumentException noAddressOrUser) {
      return type.read.apply(NULL);
    }
  }

  private <T> boolean set(int section, int index, Type<T> type, T value) {
    if (Objects.equals(get(section, index, type), value)) {
      return false;
    }
    List<ByteBuffer> fields = elements(section);
    while (fields.size() <= index) {
      fields.add(NULL);
    }
    fields.set(
        index, Objects.equals(value, type.read.apply(NULL)) ? NULL : type.write.apply(value));
    replace(section, AmqpValues.LIST, fields);
    return true;
  }

  private List<ByteBuffer> elements(int section) {
    return elements.computeIfAbsent(section, _ -> new ArrayList<>());
  }

  private void replace(int section, int code, List<ByteBuffer> all) {
    elements.put(section, all);
    replaced.put(section, code);
    changed = true;
  }

  /** How JMS clients for AMQP tell a queue from a topic. */
  static Byte typeOf(ActiveMQDestination address) {
    return address == null
        ? null
        : (byte) ((address.isTopic() ? 1 : 0) + (address.isTemporary() ? 2 : 0));
  }

  private static String text(ByteBuffer value) {
    return Objects.toString(read(value), null);
  }

  private static long number(ByteBuffer value, long absent) {
    return read(value) instanceof Number number ? number.longValue() : absent;
  }

  private static ByteBuffer content(Message message) throws IOException {
    ByteSequence stored =
        Objects.requireNonNullElse(message.getContent(), new ByteSequence(new byte[0]));
    ByteBuffer bytes = ByteBuffer.wrap(stored.data, stored.offset, stored.length).slice();
    if (!message.isCompressed()) {
      return bytes;
    }
    try (InputStream in =
        new InflaterInputStream(
            new ByteArrayInputStream(stored.data, stored.offset + 4, stored.length - 4))) {
      return ByteBuffer.wrap(in.readNBytes(bytes.getInt()));
    }
  }

  private static byte[] encode(Map<Integer, List<ByteBuffer>> sections) {
    List<ByteBuffer> parts = new ArrayList<>();
    sections.forEach((index, values) ->
        values.forEach(it -> parts.addAll(List.of(fixed(0, 2, 0x5370 + index), it))));
    return AmqpValues.join(parts).array();
  }
}
