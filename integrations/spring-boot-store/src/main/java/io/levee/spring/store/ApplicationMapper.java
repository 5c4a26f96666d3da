package io.levee.spring.store;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.reflect.Member;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsonFormatVisitors.JsonFormatVisitorWrapper;
import tools.jackson.databind.jsonFormatVisitors.JsonObjectFormatVisitor;

/** The application's mapper, of Jackson 3 or 2. */
interface ApplicationMapper {

  /** Prefers a bean to a mapper with the defaults. Empty without Jackson. */
  static Optional<ApplicationMapper> find(OptionalTypes types) {
    String jackson3 = "tools.jackson.databind.json.JsonMapper";
    String jackson2 = "com.fasterxml.jackson.databind.ObjectMapper";
    return types
        .bean(jackson3)
        .map(mapper -> Jackson3.of(mapper))
        .or(() -> types.bean(jackson2).map(mapper -> Jackson2.of(mapper)))
        .or(() -> types.find(jackson3).map(present -> Jackson3.withDefaults()))
        .or(() -> types.find(jackson2).map(present -> Jackson2.withDefaults()));
  }

  /** Writes {@code value} as a {@code type}, or by its class if that is {@code Object}. */
  byte[] write(Object value, Type type) throws IOException;

  PayloadConverter.Reader readerFor(Type type);

  /** Returns the getters and fields that are written. None if the type has its own serializer. */
  List<Member> properties(Class<?> type) throws IOException;

  record Jackson3(JsonMapper mapper) implements ApplicationMapper {
    static ApplicationMapper of(Object mapper) {
      return new Jackson3((JsonMapper) mapper);
    }

    static ApplicationMapper withDefaults() {
      return of(JsonMapper.builder().findAndAddModules().build());
    }

    @Override
    public byte[] write(Object value, Type type) {
      return type.equals(Object.class)
          ? mapper.writeValueAsBytes(value)
          : mapper.writerFor(mapper.constructType(type)).writeValueAsBytes(value);
    }

    @Override
    public PayloadConverter.Reader readerFor(Type type) {
      return mapper
              .readerFor(mapper.constructType(type))
              .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          ::readValue;
    }

    @Override
    public List<Member> properties(Class<?> type) {
      List<Member> members = new ArrayList<>();
      mapper.acceptJsonFormatVisitor(
          type,
          new JsonFormatVisitorWrapper.Base() {
            @Override
            public JsonObjectFormatVisitor expectObjectFormat(JavaType bean) {
              return new JsonObjectFormatVisitor.Base(getContext()) {
                @Override
                public void property(BeanProperty property) {
                  optionalProperty(property);
                }

                @Override
                public void optionalProperty(BeanProperty property) {
                  members.add(property.getMember().getMember());
                }
              };
            }
          });
      return members;
    }
  }

  record Jackson2(ObjectMapper mapper) implements ApplicationMapper {
    static ApplicationMapper of(Object mapper) {
      return new Jackson2((ObjectMapper) mapper);
    }

    static ApplicationMapper withDefaults() {
      return of(new ObjectMapper().findAndRegisterModules());
    }

    @Override
    public byte[] write(Object value, Type type) throws IOException {
      return type.equals(Object.class)
          ? mapper.writeValueAsBytes(value)
          : mapper.writerFor(mapper.constructType(type)).writeValueAsBytes(value);
    }

    @Override
    public PayloadConverter.Reader readerFor(Type type) {
      return mapper
              .readerFor(mapper.constructType(type))
              .with(com.fasterxml.jackson.databind.DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          ::readValue;
    }

    @Override
    public List<Member> properties(Class<?> type) throws IOException {
      List<Member> members = new ArrayList<>();
      mapper.acceptJsonFormatVisitor(
          type,
          new com.fasterxml.jackson.databind.jsonFormatVisitors.JsonFormatVisitorWrapper.Base() {
            @Override
            public com.fasterxml.jackson.databind.jsonFormatVisitors.JsonObjectFormatVisitor
                expectObjectFormat(com.fasterxml.jackson.databind.JavaType bean) {
              return new com.fasterxml
                  .jackson
                  .databind
                  .jsonFormatVisitors
                  .JsonObjectFormatVisitor
                  .Base(getProvider()) {
                @Override
                public void property(com.fasterxml.jackson.databind.BeanProperty property) {
                  optionalProperty(property);
                }

                @Override
                public void optionalProperty(com.fasterxml.jackson.databind.BeanProperty property) {
                  members.add(property.getMember().getMember());
                }
              };
            }
          });
      return members;
    }
  }
}
