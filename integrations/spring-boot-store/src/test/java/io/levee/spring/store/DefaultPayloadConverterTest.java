package io.levee.spring.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.core.ParameterizedTypeReference;
import tools.jackson.databind.json.JsonMapper;

final class DefaultPayloadConverterTest {

  record Line(int unitPrice) {}

  private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
  private final PayloadConverter converter = new DefaultPayloadConverter(new OptionalTypes(beans));

  static List<Object> mappers() {
    return List.of(
        new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE),
        JsonMapper.builder()
            .propertyNamingStrategy(tools.jackson.databind.PropertyNamingStrategies.SNAKE_CASE)
            .build());
  }

  @ParameterizedTest
  @MethodSource("mappers")
  void theApplicationsMapperConvertsGenericTypes(Object mapper) throws IOException {
    beans.registerSingleton("mapper", mapper);
    Type lines = new ParameterizedTypeReference<List<Line>>() {}.getType();

    byte[] body = converter.write(List.of(new Line(3)));

    assertThat(body).asString(StandardCharsets.UTF_8).isEqualTo("[{\"unit_price\":3}]");
    assertThat(converter.readerFor(lines).read(body)).isEqualTo(List.of(new Line(3)));
    assertThatThrownBy(() -> converter.readerFor(Long.class).read(converter.write("3 4")))
        .hasMessageContaining("Trailing token");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 7, 999_999_999_999_999_999L, Long.MAX_VALUE, -1, Long.MIN_VALUE})
  void aLongIsItsJsonNumber(long id) throws IOException {
    PayloadConverter.Reader reader = converter.readerFor(Long.class);

    byte[] body = converter.write(id, Long.class);

    assertThat(body).asString(StandardCharsets.UTF_8).isEqualTo(Long.toString(id));
    assertThat(reader.read(body)).isEqualTo(id);
    assertThat(reader.read(converter.write("\"" + id + "\"\n"))).isEqualTo(id);
    assertThatThrownBy(() -> converter.write("9223372036854775808", Long.class))
        .hasMessageContaining("out of range");
  }

  @Test
  void onlyJsonNeedsJackson() throws IOException {
    beans.setBeanClassLoader(new FilteredClassLoader("tools.jackson", "com.fasterxml"));
    byte[] binary = {-1, 0};

    assertThat(converter.readerFor(String.class).read(converter.write("Äpfel"))).isEqualTo("Äpfel");
    assertThat(converter.readerFor(byte[].class).read(converter.write(binary))).isEqualTo(binary);
    assertThatThrownBy(() -> converter.readerFor(String.class).read(binary))
        .isInstanceOf(CharacterCodingException.class);
    assertThatThrownBy(() -> converter.readerFor(Line.class))
        .hasMessageContaining("spring-boot-starter-json");
  }
}
