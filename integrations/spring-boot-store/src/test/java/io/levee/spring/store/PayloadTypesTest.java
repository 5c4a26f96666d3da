package io.levee.spring.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.Serializable;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.sql.Timestamp;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.core.ParameterizedTypeReference;
import tools.jackson.databind.json.JsonMapper;

/** A payload arrives as it was sent, or is refused. The mappers are set up as by Spring Boot. */
@ParameterizedClass(name = "Jackson {0}")
@ValueSource(ints = {2, 3})
final class PayloadTypesTest {

  interface Audited {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Card.class, name = "card"),
    @JsonSubTypes.Type(value = Wire.class, name = "wire")
  })
  sealed interface Payment {}

  record Card(String last4) implements Audited, Payment {}

  record Wire(String iban) implements Audited, Payment {}

  record Envelope<T>(String id, T content) {}

  record Batch<T>(Map<String, List<T>> groups) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({@JsonSubTypes.Type(Done.class), @JsonSubTypes.Type(Failed.class)})
  sealed interface Result<T> {}

  record Done<V>(V value) implements Result<V> {}

  record Failed<V>(String reason) implements Result<V> {}

  sealed interface Shape {}

  record Circle(int radius) implements Shape {}

  record Square(int side) implements Shape {}

  static class Mail {
    public String to = "a@example.org";
  }

  static final class Invoice extends Mail {
    public int amount = 7;
  }

  static final class NoCreator {
    public final int sum;

    NoCreator(int a, int b) {
      sum = a + b;
    }
  }

  record Outbox(Mail mail) {}

  record Line(long product, int quantity) {}

  enum Size {
    SMALL {
      @Override
      public String toString() {
        return "s";
      }
    },
    LARGE
  }

  private static final Card CARD = new Card("1234");
  private static final Wire WIRE = new Wire("XX00");
  private static final UUID ID = new UUID(1, 2);

  private final Object mapper;
  private final PayloadConverter converter;

  PayloadTypesTest(int jackson) {
    mapper =
        jackson == 3
            ? JsonMapper.builder().build()
            : new ObjectMapper()
                .findAndRegisterModules()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    beans.registerSingleton("mapper", mapper);
    converter = new DefaultPayloadConverter(new OptionalTypes(beans));
  }

  @Test
  void containersOfAnnotatedTypesArrive() throws IOException {
    arrives(List.of(CARD, WIRE), new ParameterizedTypeReference<List<Payment>>() {});
    arrives(List.of(CARD), new ParameterizedTypeReference<List<? extends Payment>>() {});
    arrives(List.of(CARD), new ParameterizedTypeReference<List<Card>>() {});
    arrives(List.of(), new ParameterizedTypeReference<List<Payment>>() {});
    arrives(Arrays.asList(null, WIRE), new ParameterizedTypeReference<List<Payment>>() {});
    arrives(Set.of(CARD, WIRE), new ParameterizedTypeReference<Set<Payment>>() {});
    arrives(new Payment[] {CARD, WIRE}, new ParameterizedTypeReference<Payment[]>() {});
    arrives(Map.of(1L, CARD, 2L, WIRE), new ParameterizedTypeReference<Map<Long, Payment>>() {});
    arrives(Optional.of(CARD), new ParameterizedTypeReference<Optional<Payment>>() {});
    arrives(Optional.empty(), new ParameterizedTypeReference<Optional<Payment>>() {});
    arrives(
        Map.of(Size.SMALL, List.of(Optional.of(CARD)), Size.LARGE, List.of(Optional.of(WIRE))),
        new ParameterizedTypeReference<Map<Size, List<Optional<Payment>>>>() {});
  }

  @Test
  void genericRecordsArrive() throws IOException {
    arrives(new Envelope<>("a", CARD), new ParameterizedTypeReference<Envelope<Payment>>() {});
    arrives(new Envelope<>("a", 5L), new ParameterizedTypeReference<Envelope<Long>>() {});
    arrives(
        new Envelope<>("a", List.of(new Line(1, 2))),
        new ParameterizedTypeReference<Envelope<List<Line>>>() {});
    arrives(
        new Batch<>(Map.of("a", List.of(CARD, WIRE))),
        new ParameterizedTypeReference<Batch<Payment>>() {});
    arrives(new Done<>(new Line(1, 2)), new ParameterizedTypeReference<Result<Line>>() {});
    arrives(
        List.of(new Done<>(CARD), new Failed<>("no"), new Done<>(WIRE)),
        new ParameterizedTypeReference<List<Result<Payment>>>() {});
  }

  @Test
  void plainValuesArrive() throws IOException {
    record Ping() {}
    record Sku(@JsonValue String code) {}
    for (Object value :
        List.of(5L, true, ID, Size.LARGE, new Line(1, 2), new Ping(), new Sku("x"))) {
      arrives(value, ParameterizedTypeReference.forType(value.getClass()));
    }
    arrives(Size.SMALL, new ParameterizedTypeReference<Size>() {});
    arrives(CARD, new ParameterizedTypeReference<Payment>() {});
    arrives(new Circle(1), new ParameterizedTypeReference<Circle>() {});
    arrives(Map.of("a", List.of(1, "b", true)), new ParameterizedTypeReference<Object>() {});
  }

  @Test
  void aSubclassThatWouldArriveAsItsBaseClassIsRefused() throws IOException {
    String change = "Invoice at '%s' would arrive as a " + Mail.class.getName();

    refused(new Invoice(), new ParameterizedTypeReference<Mail>() {}, change.formatted("payload"));
    refused(
        List.of(new Mail(), new Invoice()),
        new ParameterizedTypeReference<List<Mail>>() {},
        change.formatted("payload[]"));
    refused(
        Set.of(new Outbox(new Mail()), new Outbox(new Invoice())),
        new ParameterizedTypeReference<Set<Outbox>>() {},
        change.formatted("payload[].mail"));
    refused(
        new Envelope<>("a", new Invoice()),
        new ParameterizedTypeReference<Envelope<Mail>>() {},
        change.formatted("payload.content"));
    assertThat(received(new Invoice(), Invoice.class)).hasFieldOrPropertyWithValue("amount", 7);
    assertThat(received(new Mail() {}, Mail.class)).isExactlyInstanceOf(Mail.class);
  }

  @Test
  void whatCannotBeReadBackIsRefused() {
    String remedy = "annotate an abstract type with @JsonTypeInfo";

    refused(new NoCreator(1, 2), new ParameterizedTypeReference<NoCreator>() {}, remedy);
    refused(
        List.of(new Circle(1), new Square(2)),
        new ParameterizedTypeReference<List<Shape>>() {},
        remedy);
    // Jackson drops the type arguments of a polymorphic root.
    refused(new Done<>(CARD), new ParameterizedTypeReference<Result<Payment>>() {}, "type id");
    refusedByListener(new Circle(1), Shape.class, remedy);
    refusedByListener(5_000_000_000L, Integer.class, "cannot read it as java.lang.Integer");
    refusedByListener(new Line(1, 2), Long.class, "cannot read it as java.lang.Long");
    refusedByListener(Optional.empty(), Line.class, "would arrive as null");
  }

  static final class Hidden {
    private final long id = System.nanoTime();

    @Override
    public String toString() {
      return "hidden " + id;
    }
  }

  @Test
  void aClassOfWhichNothingIsWrittenIsRefused() {
    assertThatThrownBy(() -> converter.write(new Hidden(), Hidden.class))
        .hasMessageMatching("(?s).*(none of its fields|no properties discovered).*");
  }

  @Test
  void whereTheTypeIsObjectOnlyJsonValuesAreAccepted() throws IOException {
    record Event(Object detail) {}
    Type map = new ParameterizedTypeReference<Map<String, Object>>() {}.getType();

    refusedByListener(new Line(1, 2), Object.class, "would arrive as a java.util.Map");
    refusedByListener(CARD, Object.class, "would arrive as a java.util.Map");
    refusedByListener(ID, Object.class, "would arrive as a java.lang.String");
    refusedByListener(ID, Serializable.class, "would arrive as a java.lang.String");
    refusedByListener(List.of(new Line(1, 2)), List.class, "at 'payload[]'");
    refusedByListener(Map.of(1L, "a"), Map.class, "at 'payload.keySet()[]'");
    refusedByListener(new Envelope<>("a", CARD), Envelope.class, "at 'payload.content'");
    refusedByListener(Map.of("a", new BigDecimal("0.12345678901234567891")), map, "Double");
    refused(
        new Event(new Line(1, 2)), new ParameterizedTypeReference<Event>() {}, "'payload.detail'");
    refused(
        Map.of("a", CARD, "b", 1), ParameterizedTypeReference.forType(map), "'payload.values()[]'");
    assertThat(received(Map.of("n", 5L, "price", new BigDecimal("19.90"), "id", ID), map))
        .isEqualTo(Map.of("n", 5, "price", 19.9, "id", ID.toString()));
  }

  @Test
  void aListenerMayAskForAnotherType() throws IOException {
    record Sent(int product, int quantity, String note) {}
    Line line = new Line(1, 2);

    assertThat(received(5, long.class)).isEqualTo(5L);
    assertThat(received(Map.of("product", 1, "quantity", 2), Line.class)).isEqualTo(line);
    assertThat(received(new Sent(1, 2, "x"), Line.class)).isEqualTo(line);
    assertThat(received(line, Map.class)).isEqualTo(Map.of("product", 1, "quantity", 2));
    assertThat(received(List.of(5), new ParameterizedTypeReference<Set<Long>>() {}.getType()))
        .isEqualTo(Set.of(5L));
    assertThat(
            received(
                List.of(new Sent(1, 2, "x")),
                new ParameterizedTypeReference<List<Line>>() {}.getType()))
        .isEqualTo(List.of(line));
    assertThat(received(ID, String.class)).isEqualTo("\"" + ID + "\"");
    assertThat(received(line, byte[].class))
        .isEqualTo("{\"product\":1,\"quantity\":2}".getBytes(UTF_8));
  }

  @Test
  void textAndBytesAreTheBodyWhateverTheListenerTakes() throws IOException {
    String json = "{\"product\":1,\"quantity\":2}";

    assertThat(received(json, Line.class)).isEqualTo(new Line(1, 2));
    assertThat(received(json.getBytes(UTF_8), Line.class)).isEqualTo(new Line(1, 2));
    assertThat(received("5", Long.class)).isEqualTo(5L);
  }

  @Test
  void textAndBytesThatTheListenerCannotReadAreRefused() {
    refusedByListener("hello", Line.class, "cannot read it as " + Line.class.getName());
    refusedByListener("hello".getBytes(UTF_8), Long.class, "cannot read it as java.lang.Long");
    refusedByListener("null", Line.class, "would arrive as null");
    refusedByListener(new byte[] {-1}, String.class, "cannot read it as java.lang.String");
  }

  static final class Owner {
    public UUID key = UUID.randomUUID();
    public String name;
    public List<String> pets = List.of();
  }

  @Test
  void aPayloadOfWhichNothingArrivesIsRefused() {
    record Ping() {}
    Line line = new Line(1, 2);

    refusedByListener(line, Owner.class, "Nothing of the " + Line.class.getName());
    refusedByListener(line, Outbox.class, "has none of its properties");
    refusedByListener(new Ping(), Owner.class, "has none of its properties");
    refusedByListener(Map.of("product", 1), Owner.class, "has none of its properties");
    refusedByListener(
        List.of(line),
        new ParameterizedTypeReference<List<Owner>>() {}.getType(),
        "at 'payload[]' would arrive, because");
  }

  static final class Extras {
    private final Map<String, Object> all = new HashMap<>();

    @JsonAnySetter
    void put(String name, Object value) {
      all.put(name, value);
    }
  }

  @Test
  void aPayloadOfWhichAnythingArrivesIsAccepted() throws IOException {
    record Named(String name, int age) {}
    record Aliased(@JsonAlias("quantity") int count) {}
    record Renamed(@JsonProperty("quantity") int count) {}
    Line zero = new Line(1, 0);

    assertThat(received(new Named("Ann", 3), Owner.class))
        .hasFieldOrPropertyWithValue("name", "Ann");
    assertThat(received(new Named(null, 3), Owner.class)).isInstanceOf(Owner.class);
    assertThat(received(Map.of(), Owner.class)).isInstanceOf(Owner.class);
    assertThat(received(zero, Aliased.class)).isEqualTo(new Aliased(0));
    assertThat(received(zero, Renamed.class)).isEqualTo(new Renamed(0));
    assertThat(((Extras) received(zero, Extras.class)).all).containsEntry("product", 1);
  }

  static final class Order {
    @JsonManagedReference public List<Item> items;
    @JsonIgnore public Mail draft = new Mail();
    @JsonIgnore public String secret;
    public Date placed;

    public CharSequence getHint() {
      return secret.substring(0, 1);
    }
  }

  static final class Item {
    @JsonBackReference public Order order;
    public int quantity = 3;
  }

  @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
  static final class Ring {
    public Ring next = this;
  }

  @Test
  void whatTheMapperLeavesOutOrConvertsOnPurposeIsAccepted() throws IOException {
    Ring ring = (Ring) received(new Ring(), Ring.class);
    assertThat(ring.next).isSameAs(ring);

    Object tree =
        mapper instanceof JsonMapper three
            ? three.createObjectNode().put("n", 5L)
            : ((ObjectMapper) mapper).createObjectNode().put("n", 5L);
    assertThat(received(tree, tree.getClass())).hasToString("{\"n\":5}");
    assertThat(converter.write(tree)).asString(UTF_8).isEqualTo("{\"n\":5}");

    Order order = new Order();
    order.items = List.of(new Item());
    order.draft = new Invoice();
    order.secret = "s";
    order.placed = new Timestamp(1_000);
    Order copy = (Order) received(order, Order.class);
    assertThat(copy.items.get(0).order).isSameAs(copy);
    assertThat(copy.placed).hasTime(1_000);
  }

  /** What the manual says on changing a payload's class while jobs wait. */
  @Test
  void waitingJobsSurviveTheChangesThatTheManualAllows() throws IOException {
    record Added(long product, int quantity, Integer discount) {}
    record Removed(long product) {}
    record Renamed(long product, @JsonAlias("quantity") int count) {}
    record RenamedWithoutAlias(long product, Integer count) {}
    record Retyped(long product, List<String> quantity) {}
    byte[] waiting = converter.write(new Line(1, 2), Line.class);

    assertThat(converter.readerFor(Added.class).read(waiting)).isEqualTo(new Added(1, 2, null));
    assertThat(converter.readerFor(Removed.class).read(waiting)).isEqualTo(new Removed(1));
    assertThat(converter.readerFor(Renamed.class).read(waiting)).isEqualTo(new Renamed(1, 2));
    assertThat(converter.readerFor(RenamedWithoutAlias.class).read(waiting))
        .isEqualTo(new RenamedWithoutAlias(1, null));
    assertThatThrownBy(() -> converter.readerFor(Retyped.class).read(waiting))
        .hasMessageContaining("quantity");
    assertThat(converter.readerFor(Line.class).read(converter.write(new Added(1, 2, 3))))
        .as("a new job on an old instance")
        .isEqualTo(new Line(1, 2));
    assertThat(converter.readerFor(Method.class).read(converter.write(CARD)))
        .as("a renamed subtype that keeps its type name")
        .isEqualTo(new CreditCard("1234"));
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(value = CreditCard.class, name = "card"))
  sealed interface Method {}

  record CreditCard(String last4) implements Method {}

  private Object received(Object payload, Type declared) throws IOException {
    return converter.readerFor(declared).read(converter.write(payload, declared));
  }

  /** From an instance with the listener, and from one without. */
  private void arrives(Object payload, ParameterizedTypeReference<?> listener) throws IOException {
    assertThat(received(payload, listener.getType())).isEqualTo(payload);
    assertThat(converter.readerFor(listener.getType()).read(converter.write(payload)))
        .isEqualTo(payload);
  }

  private void refused(Object payload, ParameterizedTypeReference<?> listener, String reason) {
    refusedByListener(payload, listener.getType(), reason);
    assertThatThrownBy(() -> converter.write(payload)).hasMessageContaining(reason);
  }

  private void refusedByListener(Object payload, Type declared, String reason) {
    assertThatThrownBy(() -> converter.write(payload, declared)).hasMessageContaining(reason);
  }
}
