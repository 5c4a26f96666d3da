package io.levee.activemq.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.api.Named.named;

import io.levee.store.Bytes;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.openwire.OpenWireFormat;
import org.apache.activemq.transport.amqp.message.AMQPNativeInboundTransformer;
import org.apache.activemq.transport.amqp.message.AMQPRawInboundTransformer;
import org.apache.activemq.transport.amqp.message.AutoOutboundTransformer;
import org.apache.activemq.transport.amqp.message.EncodedMessage;
import org.apache.activemq.util.ByteSequence;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.Decimal32;
import org.apache.qpid.proton.amqp.Decimal64;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.UnsignedByte;
import org.apache.qpid.proton.amqp.UnsignedInteger;
import org.apache.qpid.proton.amqp.UnsignedLong;
import org.apache.qpid.proton.amqp.UnsignedShort;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.ApplicationProperties;
import org.apache.qpid.proton.amqp.messaging.Data;
import org.apache.qpid.proton.amqp.messaging.DeliveryAnnotations;
import org.apache.qpid.proton.amqp.messaging.Footer;
import org.apache.qpid.proton.amqp.messaging.MessageAnnotations;
import org.apache.qpid.proton.message.Message;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What AMQP has beyond JMS survives. ActiveMQ's transformers and Proton are the oracle. */
final class MessageCorrectionTest {

  enum Stored {
    NATIVE,
    RAW,
    /** The native transformer falls back to the raw one. */
    FALLBACK,
    /** As a network bridge can leave it. */
    COMPRESSED
  }

  private static final MessageCorrection ACCOUNT = setting("account", "right");

  private static MessageCorrection setting(String name, Object value) {
    return new MessageCorrection(Map.of(name, value), Set.of(), Optional.empty());
  }

  private static MessageCorrection body(MessageCorrection.Body body) {
    return new MessageCorrection(Map.of(), Set.of(), Optional.of(body));
  }

  private static Message minimal() {
    Message message = Message.Factory.create();
    message.setDurable(true);
    message.setApplicationProperties(
        new ApplicationProperties(new HashMap<>(Map.of("account", "wrong"))));
    message.setBody(new Data(new Binary("pay 125".getBytes(UTF_8))));
    return message;
  }

  private static Message rich(Stored form) {
    Message message = minimal();
    List<Object> values =
        List.of(
            UnsignedByte.valueOf((byte) 3),
            UnsignedByte.valueOf((byte) 200),
            UnsignedShort.valueOf((short) 3),
            UnsignedShort.valueOf((short) 60_000),
            UnsignedInteger.ZERO,
            UnsignedInteger.valueOf(200),
            UnsignedInteger.valueOf(70_000),
            UnsignedInteger.MAX_VALUE,
            UnsignedLong.ZERO,
            UnsignedLong.valueOf(200),
            UnsignedLong.valueOf(-1),
            Symbol.valueOf("symbol"),
            new Binary(new byte[] {0, 'a', '\\', 127, -1}),
            new Decimal32(5),
            new Decimal64(5),
            'c',
            (byte) -1,
            (short) -1,
            -1,
            70_000,
            -1L,
            1L << 40,
            1.5f,
            Double.NaN,
            true,
            false,
            "😀".repeat(9_000));
    Map<String, Object> properties = message.getApplicationProperties().getValue();
    values.forEach(value -> properties.put("p" + properties.size(), value));
    properties.put("nothing", null);
    if (form == Stored.FALLBACK) {
      properties.putAll(Map.of("uuid", new UUID(1, 2), "time", Date.from(Instant.ofEpochMilli(5))));
    }
    message.setPriority((short) 200);
    message.setTtl(3_600_000);
    message.setMessageId(new UUID(3, 4));
    message.setCorrelationId(new Binary(new byte[] {1, -2}));
    message.setUserId(new byte[] {-1, 'u'});
    message.setAddress("orders");
    message.setReplyTo("answers");
    message.setContentType("application/json");
    message.setGroupId("g");
    message.setGroupSequence(3);
    message.setReplyToGroupId("r");
    message.setDeliveryAnnotations(new DeliveryAnnotations(Map.of(Symbol.valueOf("x-hop"), 1)));
    message.setMessageAnnotations(
        new MessageAnnotations(
            Map.of(
                Symbol.valueOf("x-kind"), Symbol.valueOf("k"),
                Symbol.valueOf("x-trace"), Map.of("span", List.of(1, "a")))));
    message.setFooter(new Footer(Map.of(Symbol.valueOf("x-sum"), new Binary(new byte[] {9}))));
    return message;
  }

  private static byte[] encode(Message message) {
    byte[] bytes = new byte[1 << 18];
    return Arrays.copyOf(bytes, message.encode(bytes, 0, bytes.length));
  }

  /** As the broker's AMQP receiver stores it. */
  private static ActiveMQMessage store(byte[] bytes, long format, Stored form) throws Exception {
    ActiveMQMessage message =
        (form == Stored.RAW ? new AMQPRawInboundTransformer() : new AMQPNativeInboundTransformer())
            .transform(new EncodedMessage(format, bytes, 0, bytes.length));
    MessageId id = new MessageId("ID:host-1-1:1:1:1:7");
    if (message.getMessageId() != null) {
      id.setTextView(message.getMessageId().getTextView());
    }
    message.setMessageId(id);
    message.setDestination(new ActiveMQQueue("orders"));
    message.setBrokerInTime(message.getTimestamp());
    message.onSend();
    if (form == Stored.COMPRESSED) {
      message.compress();
    }
    message.beforeMarshall(null);
    message.clearUnMarshalledState();
    return message;
  }

  private static ActiveMQMessage store(Message message, Stored form) throws Exception {
    return store(encode(message), 0, form);
  }

  private static Message deliver(org.apache.activemq.command.Message stored) throws Exception {
    ActiveMQMessage copy = (ActiveMQMessage) stored.copy();
    copy.setReadOnlyBody(true);
    return new AutoOutboundTransformer().transform(copy).decode();
  }

  private static void assertSameSections(Message got, Message sent) {
    assertThat(got.getApplicationProperties().getValue())
        .isEqualTo(sent.getApplicationProperties().getValue());
    assertThat(got.getMessageAnnotations().getValue())
        .isEqualTo(sent.getMessageAnnotations().getValue());
    assertThat(got.getDeliveryAnnotations()).hasToString(sent.getDeliveryAnnotations().toString());
    assertThat(got.getFooter()).hasToString(sent.getFooter().toString());
    assertThat(got.getHeader()).hasToString(sent.getHeader().toString());
    got.setCreationTime(0); // the broker's, as browse shows it
    sent.setCreationTime(0);
    assertThat(got.getProperties()).hasToString(sent.getProperties().toString());
    assertThat(got.getBody()).hasToString(sent.getBody().toString());
  }

  @ParameterizedTest
  @EnumSource
  void anUnchangedMessageKeepsItsBytes(Stored form) throws Exception {
    for (Message sent : List.of(minimal(), rich(form))) {
      ActiveMQMessage stored = store(sent, form);
      ByteSequence before = stored.getContent();

      MessageCorrection.align(stored);
      MessageCorrection.align(stored);

      assertThat(stored.getContent()).isSameAs(before);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aCorrectionKeepsTheTypesOfAllOtherValues(Stored form) throws Exception {
    Message sent = rich(form);
    ActiveMQMessage stored = store(sent, form);
    Map<String, Object> set =
        Map.of(
            "account",
            7L,
            "a",
            (byte) -2,
            "b",
            (short) -2,
            "c",
            -2,
            "d",
            2f,
            "e",
            2d,
            "f",
            true,
            "g",
            "😀");

    Message got =
        deliver(new MessageCorrection(set, Set.of("p1"), Optional.empty()).applyTo(stored));

    assertSameSections(deliver(stored), rich(form));
    sent.getApplicationProperties().getValue().putAll(set);
    sent.getApplicationProperties().getValue().remove("p1");
    assertSameSections(got, sent);
  }

  @ParameterizedTest
  @EnumSource
  void aNewBodyKeepsThemToo(Stored form) throws Exception {
    Message sent = rich(form);

    Message got = deliver(body(new MessageCorrection.Text("pay 5")).applyTo(store(sent, form)));

    sent.setBody(new Data(new Binary("pay 5".getBytes(UTF_8))));
    assertSameSections(got, sent);
  }

  @Test
  void aNewBodyStaysInItsKindOfSectionAndIsNotTakenForCompressed() throws Exception {
    Message sent = minimal();
    sent.setContentEncoding("gzip");

    var corrected = body(new MessageCorrection.Text("pay 5")).applyTo(store(sent, Stored.NATIVE));

    assertThat(((ActiveMQTextMessage) corrected).getText()).isEqualTo("pay 5");
    assertThat(((Data) deliver(corrected).getBody()).getValue()).hasToString("pay 5");
    assertThat(deliver(corrected).getContentEncoding()).isNull();
  }

  @Test
  void anEmojiThatTheBrokerHasGarbledInTheCopyStaysWhole() throws Exception {
    Message sent = minimal();
    sent.getApplicationProperties().getValue().put("mood", "so 😀");
    ActiveMQMessage stored = store(sent, Stored.NATIVE);
    stored.setProperty("added", 1);

    assertThat(deliver(ACCOUNT.applyTo(stored)).getApplicationProperties().getValue())
        .isEqualTo(Map.of("mood", "so 😀", "added", 1, "account", "right"));
  }

  static Stream<Object[]> ids() {
    return Stream.of(
        new Object[] {"AMQP_UUID:00000000-0000-0001-0000-000000000002", new UUID(1, 2)},
        new Object[] {"AMQP_ULONG:18446744073709551615", UnsignedLong.valueOf(-1)},
        new Object[] {"AMQP_BINARY:01FE", new Binary(new byte[] {1, -2})},
        new Object[] {"AMQP_STRING:AMQP_ULONG:1", "AMQP_ULONG:1"},
        new Object[] {"AMQP_ULONG:x", "AMQP_ULONG:x"},
        new Object[] {"order:1", "order:1"});
  }

  @ParameterizedTest
  @MethodSource("ids")
  void aCorrelationIdGetsTheTypeThatItNames(String text, Object id) throws Exception {
    var corrected = setting("JMSCorrelationID", text).applyTo(store(minimal(), Stored.NATIVE));

    assertThat(deliver(corrected).getCorrelationId()).isEqualTo(id);
  }

  @ParameterizedTest
  @EnumSource
  void aTimeToLiveEndsWithTheExpiration(Stored form) throws Exception {
    var endless = new MessageCorrection(Map.of(), Set.of("JMSExpiration"), Optional.empty());

    Message got = deliver(endless.applyTo(store(rich(form), form)));

    assertThat(List.of(got.getTtl(), got.getExpiryTime())).containsOnly(0L);
  }

  @Test
  void bytesInPlaceOfTheEncodingArriveAsTheBody() throws Exception {
    ActiveMQMessage stored = store(minimal(), Stored.NATIVE);
    stored.setContent(new ByteSequence("pay 5".getBytes(UTF_8)));

    MessageCorrection.align(stored);

    assertThat(((Data) deliver(stored).getBody()).getValue()).hasToString("pay 5");
  }

  @Test
  void aDamagedEncodingStaysMovable() throws Exception {
    Message sent = rich(Stored.FALLBACK);
    sent.getApplicationProperties().getValue().values().removeIf(String.class::isInstance);
    sent.setBody(new AmqpValue("pay"));
    byte[] whole = encode(sent);
    Random random = new Random(1);
    for (int round = 0; round < 3_000; round++) {
      byte[] bytes = whole.clone();
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
      ActiveMQMessage stored = store(bytes, 0, Stored.RAW);

      MessageCorrection.align(stored);

      assertThat(stored.getContent().length).as("round %d", round).isPositive();
    }
  }

  static Stream<Named<Consumer<Message>>> beyondActiveMq() {
    String huge = "é".repeat(70_000);
    return Stream.of(
        named("reply-to", it -> it.setReplyTo("queue://")),
        named("reply-to's options", it -> it.setReplyTo("answers?a=%")),
        named("to", it -> it.setAddress("topic://")),
        named("subject", it -> it.setSubject(huge)),
        named("ID", it -> it.setMessageId(huge)),
        named("name", it -> it.getApplicationProperties().getValue().put(huge, 1)),
        named("inner name", it -> annotate(it, Map.of(huge, 1))));
  }

  private static void annotate(Message message, Object value) {
    message.setMessageAnnotations(new MessageAnnotations(Map.of(Symbol.valueOf("x-a"), value)));
  }

  private static Object nested(int depth) {
    return depth == 0 ? 1 : List.of(nested(depth - 1));
  }

  @ParameterizedTest
  @MethodSource("beyondActiveMq")
  void aValueThatActiveMqCannotHoldStaysInTheEncoding(Consumer<Message> change) throws Exception {
    Message sent = minimal();
    change.accept(sent);
    OpenWireFormat wire = new OpenWireFormat();

    var corrected = ACCOUNT.applyTo(store(sent, Stored.RAW));
    var stored = (ActiveMQMessage) wire.unmarshal(wire.marshal(corrected));
    MessageCorrection.align(stored);

    assertThat(stored.getProperty("account")).isEqualTo("right");
    Message got = deliver(stored);
    sent.getApplicationProperties().getValue().put("account", "right");
    assertThat(got.getApplicationProperties().getValue())
        .isEqualTo(sent.getApplicationProperties().getValue());
    assertThat(got.getReplyTo()).isEqualTo(sent.getReplyTo());
    assertThat(got.getSubject()).isEqualTo(sent.getSubject());
    assertThat(String.valueOf(got.getMessageAnnotations()))
        .isEqualTo(String.valueOf(sent.getMessageAnnotations()));
    assertThat(got.getBody()).hasToString(sent.getBody().toString());
  }

  @Test
  void aDeeplyNestedValueKeepsItsBytes() throws Exception {
    Message sent = minimal();
    annotate(sent, nested(300));
    ActiveMQMessage stored = store(sent, Stored.RAW);
    ByteSequence before = stored.getContent();

    MessageCorrection.align(stored);
    MessageCorrection.align(stored);

    assertThat(stored.getContent()).isSameAs(before);
    assertThat(stored.getProperty("account")).isEqualTo("wrong");
  }

  @Test
  void aVendorsFormatIsMovedAsItIsAndNotCorrected() throws Exception {
    ActiveMQMessage stored = store(new byte[] {1, 2, 3}, 0x1234, Stored.NATIVE);

    MessageCorrection.align(stored);

    assertThat(stored.getBooleanProperty("JMS_AMQP_NATIVE")).isTrue();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ACCOUNT.applyTo(stored))
        .withMessageContaining("AMQP format");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "JMSMessageID",
        "JMSXUserID",
        "JMS_AMQP_NATIVE",
        "levee_copy_of",
        "AMQ_SCHEDULED_DELAY",
        "JMSPriority"
      })
  void aChangeThatNoConsumerWouldGetIsRefused(String name) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> setting(name, 10))
        .withMessageContaining(name);
  }

  @Test
  void anEmojiThatOpenWireWouldGarbleIsRefusedInAPropertyOnly() throws IOException {
    ActiveMQBytesMessage message = new ActiveMQBytesMessage();
    message.setMessageId(new MessageId("ID:host-1-1:1:1:1:7"));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> setting("mood", "😀").applyTo(message))
        .withMessageContaining("'mood'");
    assertThat(
            body(new MessageCorrection.Binary(Bytes.utf8("😀"))).applyTo(message).getContent().data)
        .isEqualTo("😀".getBytes(UTF_8));
  }
}
