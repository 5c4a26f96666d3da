package io.levee.spring.store;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.databind.json.JsonMapper;

/** Bytes, text, and JSON by Jackson 3 or 2. Jackson is loaded only for JSON. */
final class DefaultPayloadConverter implements PayloadConverter {

  private static final String JACKSON_3 = "tools.jackson.databind.json.JsonMapper";
  private static final String JACKSON_2 = "com.fasterxml.jackson.databind.ObjectMapper";

  private final Supplier<Optional<PayloadConverter>> json;

  DefaultPayloadConverter(OptionalTypes types) {
    json =
        SingletonSupplier.of(
            () ->
                types
                    .bean(JACKSON_3)
                    .map(mapper -> Jackson3.of(mapper))
                    .or(() -> types.bean(JACKSON_2).map(mapper -> Jackson2.of(mapper)))
                    .or(() -> types.find(JACKSON_3).map(present -> Jackson3.withDefaults()))
                    .or(() -> types.find(JACKSON_2).map(present -> Jackson2.withDefaults())));
  }

  @Override
  public byte[] write(Object payload) throws IOException {
    if (payload instanceof byte[] bytes) {
      return bytes;
    }
    return payload instanceof String text
        ? text.getBytes(StandardCharsets.UTF_8)
        : json(payload.getClass()).write(payload);
  }

  @Override
  public Reader readerFor(Type type) {
    if (type.equals(byte[].class)) {
      return body -> body;
    }
    if (type.equals(String.class)) {
      return body -> StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString();
    }
    return json(type).readerFor(type);
  }

  private PayloadConverter json(Type type) {
    return json.get()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "A payload of type %s needs Jackson. Add spring-boot-starter-json, or use String or byte[]."
                        .formatted(type.getTypeName())));
  }

  private record Jackson3(JsonMapper mapper) implements PayloadConverter {
    static PayloadConverter of(Object mapper) {
      return new Jackson3((JsonMapper) mapper);
    }

    static PayloadConverter withDefaults() {
      return of(JsonMapper.builder().findAndAddModules().build());
    }

    @Override
    public byte[] write(Object payload) {
      return mapper.writeValueAsBytes(payload);
    }

    @Override
    public Reader readerFor(Type type) {
      return mapper
              .readerFor(mapper.constructType(type))
              .with(tools.jackson.databind.DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          ::readValue;
    }
  }

  private record Jackson2(ObjectMapper mapper) implements PayloadConverter {
    static PayloadConverter of(Object mapper) {
      return new Jackson2((ObjectMapper) mapper);
    }

    static PayloadConverter withDefaults() {
      return of(new ObjectMapper().findAndRegisterModules());
    }

    @Override
    public byte[] write(Object payload) throws IOException {
      return mapper.writeValueAsBytes(payload);
    }

    @Override
    public Reader readerFor(Type type) {
      return mapper
              .readerFor(mapper.constructType(type))
              .with(com.fasterxml.jackson.databind.DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          ::readValue;
    }
  }
}
