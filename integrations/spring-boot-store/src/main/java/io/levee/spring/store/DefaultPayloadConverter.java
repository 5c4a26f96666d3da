package io.levee.spring.store;

import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.core.ResolvableType;
import org.springframework.util.function.SingletonSupplier;

/**
 * Bytes, text, and JSON by Jackson 3 or 2. Jackson is loaded only for JSON. JSON is read back
 * before it is accepted, because only the mapper knows what it can read.
 */
final class DefaultPayloadConverter implements PayloadConverter {

  /** So many digits always fit a {@code long}. */
  private static final int MAX_ID_DIGITS = 18;

  private record Mapper(ApplicationMapper json, PayloadClasses classes) {}

  private final Supplier<Optional<Mapper>> mapper;

  DefaultPayloadConverter(OptionalTypes types) {
    mapper =
        SingletonSupplier.of(() ->
            ApplicationMapper.find(types).map(json -> new Mapper(json, new PayloadClasses(json))));
  }

  @Override
  public byte[] write(Object payload) throws IOException {
    return payload instanceof byte[] || payload instanceof String
        ? write(payload, payload.getClass())
        : write(payload, mapper(payload.getClass()).classes().typeOf(payload));
  }

  @Override
  public byte[] write(Object payload, Type declared) throws IOException {
    if (payload instanceof byte[] bytes) {
      return declared.equals(byte[].class) ? bytes : readable(bytes, declared);
    }
    if (payload instanceof String text) {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      return declared.equals(String.class) ? bytes : readable(bytes, declared);
    }
    Mapper mapper = mapper(payload.getClass());
    if (payload instanceof Long && declared.equals(Long.class)) {
      byte[] digits = payload.toString().getBytes(StandardCharsets.US_ASCII);
      if (isId(digits)) {
        return digits;
      }
    }
    UnfitPayloadException refusal;
    try {
      return checked(mapper.json().write(payload, Object.class), payload, declared);
    } catch (UnfitPayloadException e) {
      refusal = e;
    }
    // Jackson writes the type names of elements only if it is told their type.
    for (Type type : List.of(declared, mapper.classes().typeOf(payload))) {
      try {
        return checked(mapper.json().write(payload, type), payload, declared);
      } catch (UnfitPayloadException e) {
        refusal = e;
      } catch (IOException | RuntimeException notOfThatType) {
        refusal.addSuppressed(notOfThatType);
      }
    }
    throw refusal;
  }

  /** Text and bytes are the body as they are, so they may hold the JSON of any type. */
  private byte[] readable(byte[] body, Type declared) throws IOException {
    try {
      Objects.requireNonNull(readerFor(declared).read(body), "It would arrive as null.");
      return body;
    } catch (IOException | RuntimeException e) {
      throw new UnfitPayloadException(
          "Its listener cannot read it as %s. Send that type, or its JSON in UTF-8. The reason: %s"
              .formatted(ResolvableType.forType(declared), e.getMessage()),
          e);
    }
  }

  private byte[] checked(byte[] body, Object payload, Type declared) throws IOException {
    Object arrived;
    try {
      arrived = readerFor(declared).read(body);
    } catch (IOException | RuntimeException e) {
      throw new UnfitPayloadException(
          ("A listener cannot read it as %s. Send that type, give each class a constructor that"
                  + " Jackson can call, and annotate an abstract type with @JsonTypeInfo and"
                  + " @JsonSubTypes. Jackson says: %s")
              .formatted(ResolvableType.forType(declared), e.getMessage()),
          e);
    }
    Optional<String> change = mapper(declared).classes().change(payload, body, arrived, declared);
    if (change.isPresent()) {
      throw new UnfitPayloadException(change.get(), null);
    }
    return body;
  }

  @Override
  public Reader readerFor(Type type) {
    if (type.equals(byte[].class)) {
      return body -> body;
    }
    if (type.equals(String.class)) {
      return body -> StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString();
    }
    Reader json = mapper(type).json().readerFor(type);
    return type.equals(Long.class)
        ? body ->
            isId(body) ? Long.valueOf(new String(body, StandardCharsets.US_ASCII)) : json.read(body)
        : json;
  }

  /** Most payloads are the id of a row, whose JSON needs neither a mapper nor a check. */
  private static boolean isId(byte[] body) {
    boolean digits = body.length > 0 && body.length <= MAX_ID_DIGITS;
    for (int i = 0; digits && i < body.length; i++) {
      digits = body[i] >= '0' && body[i] <= '9';
    }
    return digits;
  }

  private Mapper mapper(Type type) {
    return mapper
        .get()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "A payload of type %s needs Jackson. Add spring-boot-starter-json, or use String or byte[]."
                    .formatted(type.getTypeName())));
  }

  private static final class UnfitPayloadException extends IOException {
    private static final long serialVersionUID = 1;

    UnfitPayloadException(String message, Exception cause) {
      super(message, cause);
    }
  }
}
