package io.levee.activemq.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.util.ByteSequence;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RawPropertiesTest {

  private final ActiveMQMessage message = new ActiveMQMessage();

  @Test
  void otherPropertiesKeepTheirBytes() throws IOException {
    List<Object> values =
        Arrays.asList(
            "😀 \ud800",
            "x".repeat(40_000),
            null,
            true,
            (byte) 1,
            'c',
            (short) 2,
            3,
            4L,
            5f,
            6d,
            new byte[7],
            Map.of("list", List.of(8, "nine")));
    for (int i = 0; i < values.size(); i++) {
      message.setProperty("p" + i, values.get(i));
    }
    message.beforeMarshall(null);
    byte[] before = bytes();

    RawProperties.set(message, "own", "first");
    RawProperties.set(message, "own", "second");

    assertThat(message.getProperties()).hasSize(values.size() + 1);
    assertThat(message.getProperty("own")).isEqualTo("second");
    assertThat(RawProperties.get(message, "p0")).isEqualTo(values.get(0));
    assertThat(RawProperties.get(message, "p1")).isEqualTo(values.get(1));
    RawProperties.set(message, "own", null);
    assertThat(bytes()).isEqualTo(before);
  }

  @Test
  void anyPropertyIsFoundWhereverActiveMqHasPutIt() throws IOException {
    List<Object> values =
        List.of(
            true, (byte) 1, 'c', (short) 2, 3, 4L, 5f, 6d, new byte[7], Map.of("l", List.of(8)));
    for (int i = 0; i < values.size(); i++) {
      message.setProperty("a" + i, values.get(i));
    }
    message.setProperty("o", "last in the hash table");
    message.beforeMarshall(null);

    assertThat(RawProperties.get(message, "o")).isEqualTo("last in the hash table");
    RawProperties.set(message, "o", null);
    assertThat(message.getProperties()).hasSize(values.size()).doesNotContainKey("o");
  }

  /** An unknown type, a length beyond the end, a negative length, and a missing entry. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "0000000100016163",
        "000000010001610a7fffffff",
        "000000010001610affffff00",
        "00000002"
      })
  void malformedPropertiesAreKept(String hex) throws IOException {
    message.setMarshalledProperties(new ByteSequence(HexFormat.of().parseHex(hex)));
    assertThat(RawProperties.get(message, "own")).isNull();

    RawProperties.set(message, "own", "text");

    assertThat(RawProperties.get(message, "own")).isEqualTo("text");
    RawProperties.set(message, "own", null);
    assertThat(HexFormat.of().formatHex(bytes())).isEqualTo(hex);
  }

  private byte[] bytes() {
    ByteSequence bytes = message.getMarshalledProperties();
    return Arrays.copyOfRange(bytes.data, bytes.offset, bytes.offset + bytes.length);
  }
}
