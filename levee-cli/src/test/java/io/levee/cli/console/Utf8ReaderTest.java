package io.levee.cli.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class Utf8ReaderTest {

  private final StringWriter read = new StringWriter();

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 10_000})
  void decodesCharactersAcrossBuffers(int repeats) throws IOException {
    String text = "aé😀".repeat(repeats);
    new Utf8Reader(new ByteArrayInputStream(text.getBytes(UTF_8))).transferTo(read);
    assertThat(read).hasToString(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"über", "Ã"})
  void returnsEverythingBeforeAMalformedByte(String latin1) {
    byte[] bytes = ("one\n" + latin1).getBytes(ISO_8859_1);
    assertThatThrownBy(() -> new Utf8Reader(new ByteArrayInputStream(bytes)).transferTo(read))
        .isInstanceOf(CharacterCodingException.class);
    assertThat(read).hasToString("one\n");
  }
}
